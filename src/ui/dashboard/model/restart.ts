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

/** Explains, once per restart, why the ballots of a Paxos node jump. */
export function restartNews(node: NodeState, timeMs: number): readonly Account[] {
  const { id, skippedFrom } = node;
  const counter = paxosReport(node)?.ballotCounter ?? 0;
  if (skippedFrom === null || counter <= skippedFrom) return [];
  const text = `${id} moves its counter from ${skippedFrom} to ${counter}, so no ballot repeats`;
  return [noted('restarted', id, timeMs, 'quiet', text)];
}

/** Whether the node restarted between two reports. In a simulation, an event reports restarts instead. */
export function isAnotherRun(before: NodeRun | null, after: NodeRun): boolean {
  if (before === null) return false;
  const isAnotherProcess = before.pid !== null && after.pid !== null && before.pid !== after.pid;
  const isYounger = before.uptimeMs !== null && after.uptimeMs !== null && after.uptimeMs < before.uptimeMs;
  return isAnotherProcess || isYounger;
}
