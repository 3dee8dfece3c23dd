/** A guided tour: watches the cluster, says what to do next, and stops at decisive moments. */

import { wrapWords } from '../../../base/text/text-width.js';
import { type ClusterState, faultsOf, isDown } from '../../dashboard/model/cluster-state.js';
import type { Caption } from '../../dashboard/source.js';
import type { DashboardStore } from '../../dashboard/store.js';
import type { Remedies } from './instructions.js';

/** The width to which a tour wraps its paragraphs. */
export const TOUR_COLUMNS = 60;

interface TourScript<Progress> {
  readonly start: Progress;
  after(progress: Progress, state: ClusterState): Progress;
  /**
   * What to say if the step from `before` to `after` is worth looking back on: the screen then stops there. One string per
   * line; null if it is not.
   */
  moment?(before: Progress, after: Progress, state: ClusterState): readonly string[] | null;
  /** What the step waits for, such as `leader`; null if it waits for the viewer. */
  awaits?(progress: Progress): string | null;
  readonly remedies: Remedies;
  /** Takes a key that the dashboard has no use for. */
  press?(key: string, progress: Progress): void;
  /** One string per line. */
  say(progress: Progress, state: ClusterState): readonly string[];
}

/** An election at the slow tempo takes up to 12 s. */
const PATIENCE_MS = 20_000;
const ERROR_LINES_MAX = 3;

/**
 * Empty while all is well. `sinceMs`: when the step began. `awaited`: what the step waits for, or null if it waits for the
 * viewer. Writes are expected to fail during such a wait, so only its length counts.
 */
function setbackLines(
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

export class Tour<Progress extends { readonly step: string }> implements Caption {
  private progress: Progress;
  /** Null before the first observation. */
  private stepBeganMs: number | null = null;
  private lines: readonly string[];
  private moment: readonly string[] | null = null;
  private readonly listeners = new Set<() => void>();
  private stopFollowing = (): void => undefined;

  constructor(
    private readonly store: DashboardStore,
    private readonly script: TourScript<Progress>,
  ) {
    this.progress = script.start;
    this.lines = script.say(this.progress, store.current());
  }

  readonly current = (): readonly string[] => this.lines;

  readonly subscribe = (listener: () => void): (() => void) => {
    if (this.listeners.size === 0) this.stopFollowing = this.store.subscribe(() => this.follow());
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
      if (this.listeners.size === 0) this.stopFollowing();
    };
  };

  press(key: string): void {
    this.script.press?.(key, this.progress);
  }

  takeMoment(): readonly string[] | null {
    const { moment } = this;
    this.moment = null;
    return moment;
  }

  private follow(): void {
    const state = this.store.current();
    const before = this.progress;
    this.progress = this.script.after(before, state);
    this.moment = this.script.moment?.(before, this.progress, state) ?? this.moment;
    if (this.stepBeganMs === null || this.progress.step !== before.step) this.stepBeganMs = state.nowMs;
    const awaited = this.script.awaits?.(this.progress) ?? null;
    const lines = [
      ...this.script.say(this.progress, state),
      ...setbackLines(state, this.stepBeganMs, awaited, this.script.remedies),
    ];
    if (lines.join() === this.lines.join() && this.moment === null) return;
    this.lines = lines;
    for (const listener of this.listeners) listener();
  }
}
