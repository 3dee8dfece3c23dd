/** What a guided tour adds when its step has failed: what happened, and what the viewer can do. */
import { wrapWords } from '../../../base/text/text-width.js';
import { type ClusterState, faultsOf, isDown } from '../../dashboard/model/cluster-state.js';
import type { Remedies } from './instructions.js';
import { TOUR_COLUMNS } from './script.js';

/** An election at the slow tempo takes up to 12 s. */
const PATIENCE_MS = 20_000;
const ERROR_LINES_MAX = 3;

/**
 * Empty while all is well. `sinceMs`: when the step began. `awaited`: what the step waits for, or null if it waits for the
 * viewer. Writes are expected to fail during such a wait, so only its length counts.
 */
export function setbackLines(
  state: ClusterState,
  sinceMs: number,
  awaited: string | null,
  remedies: Remedies,
): readonly string[] {
  if (awaited !== null) {
    if (state.nowMs - sinceMs < PATIENCE_MS) return [];
    const advice = remedyFor(state, remedies) ?? 'Keep waiting, or press 4 to see what the nodes report.';
    return [`Still no ${awaited} after ${PATIENCE_MS / 1000} s.`, ...wrapWords(advice, TOUR_COLUMNS)];
  }
  const last = state.timeline.entries.findLast(({ kind }) => kind === 'action' || kind === 'attempt');
  if (last?.tone !== 'trouble' || last.timeMs < sinceMs) return [];
  const error = wrapWords(`That failed: ${last.toText(last).replace(/\s+/g, ' ')}`, TOUR_COLUMNS);
  const advice = remedyFor(state, remedies) ?? 'Try the step again. View 4 shows what the nodes report.';
  return [...error.slice(0, ERROR_LINES_MAX), ...wrapWords(advice, TOUR_COLUMNS)];
}

/** A node that is down comes last, because the tours ask for one to be killed. */
function remedyFor({ nodes }: ClusterState, remedies: Remedies): string | null {
  if (nodes.some((node) => faultsOf(node).length > 0)) return `A fault is in force. ${remedies.heal}`;
  const paused = nodes.find(({ process }) => process === 'paused');
  if (paused !== undefined) return `${paused.id} is paused. ${remedies.resume(paused.id)}`;
  const down = nodes.find(isDown);
  return down === undefined ? null : `${down.id} is down. ${remedies.start(down.id)}`;
}
