/** Updates the state of a node after a restart, and explains the effects in the timeline. */
import { formatCount } from '../../../base/text/count.js';
import { type NodeRun, type NodeState, paxosReport } from './cluster-state.js';
import { withEarlierRun } from './paxos-totals.js';
import { restartProposals } from './proposal-history.js';
import { noted } from './timeline/notes.js';
import type { Account } from './timeline/timeline-entry.js';

/** Saves the counters of the run that has ended. Only Paxos nodes have such counters. */
export function restarted(node: NodeState): NodeState {
  const ended = paxosReport(node);
  if (ended === null) return node;
  return {
    ...node,
    earlier: withEarlierRun(node.earlier, ended),
    proposals: restartProposals(node.proposals),
    skippedFrom: ended.ballotCounter,
  };
}

/** Explains, once per restart, why the counters of a Paxos node fall and its ballots jump. */
export function restartNews(node: NodeState, timeMs: number): readonly Account[] {
  const { id, earlier, skippedFrom } = node;
  const report = paxosReport(node);
  if (report === null || earlier === null || skippedFrom === null) return [];
  const note = (text: string): Account => noted('restarted', id, timeMs, 'quiet', text);
  const counted = note(
    `${id} restarted its counters at 0; totals keep the ${formatCount(earlier.chosen, 'operation')} chosen before`,
  );
  const { ballotCounter } = report;
  if (ballotCounter <= skippedFrom) return [counted];
  const skipped = `${id} skipped the ballots it had reserved, from ${skippedFrom} to ${ballotCounter}`;
  return [counted, note(skipped)];
}

/** Whether the node restarted between two reports. In a simulation, an event reports restarts instead. */
export function isAnotherRun(before: NodeRun | null, after: NodeRun): boolean {
  if (before === null) return false;
  const isAnotherProcess = before.pid !== null && after.pid !== null && before.pid !== after.pid;
  const isYounger = before.uptimeMs !== null && after.uptimeMs !== null && after.uptimeMs < before.uptimeMs;
  return isAnotherProcess || isYounger;
}
