/** How far a node is behind its leader, computed from both logs as they are shown, so that number and lanes agree. */

import { isLedReport } from '../../../contracts/report/engines.js';
import {
  type ClusterState,
  isPresent,
  isUnknown,
  leaderOf,
  ledReport,
  type NodeState,
  raftReport,
} from './cluster-state.js';
import { runAt } from './log-lanes.js';
import type { RaftReport } from './observation.js';

/** How many of the leader's entries the node lacks. Null without a leader or a current report. */
export function lagOf(state: ClusterState, node: NodeState): number | null {
  const leader = leaderOf(state);
  const report = ledReport(node);
  if (leader === null || !isPresent(leader) || !isLedReport(leader.report)) return null;
  if (report === null || !isPresent(node)) return null;
  if (isUnknown(leader, 'lastLogIndex') || isUnknown(node, 'lastLogIndex')) return null;
  if (leader.report.engine === 'raft' && report.engine === 'raft') {
    return leader.report.lastLogIndex - agreedIndex(leader.report, report);
  }
  return Math.max(0, leader.report.commitIndex - report.commitIndex);
}

/**
 * The last index through which two logs are identical. Committed entries always are, and so is everything
 * before an entry with the same index and term (Raft dissertation, section 3.6.1, log matching).
 */
function agreedIndex(one: RaftReport, other: RaftReport): number {
  const committed = Math.min(one.commitIndex, other.commitIndex);
  let index = Math.min(one.lastLogIndex, other.lastLogIndex);
  while (index > committed) {
    const [run, otherRun] = [runAt(one, index), runAt(other, index)];
    if (run === undefined || otherRun === undefined) break;
    if (run.term === otherRun.term) return index;
    index = Math.max(run.firstIndex, otherRun.firstIndex) - 1;
  }
  return committed;
}

/**
 * The nodes, with the leader's log extended to its known length. Nodes report at different times, so a follower's report may be newer
 * than its leader's. Every entry that the follower has from the leader's term is in the leader's log as well.
 */
export function withKnownLogs(nodes: readonly NodeState[]): readonly NodeState[] {
  return nodes.map((node) => {
    const report = raftReport(node);
    if (report?.role !== 'leader' || !isPresent(node)) return node;
    const ends = nodes.map((other) => endFrom(node.id, report.term, other));
    const lastLogIndex = Math.max(report.lastLogIndex, ...ends);
    if (lastLogIndex === report.lastLogIndex) return node;
    const lengthened: RaftReport = { ...report, lastLogIndex };
    return { ...node, report: lengthened };
  });
}

/** The last index of the node's log if its last entry is from that leader's term, otherwise 0. */
function endFrom(leader: string, term: number, node: NodeState): number {
  const report = raftReport(node);
  if (report === null || !isPresent(node) || report.leader !== leader) return 0;
  return runAt(report, report.lastLogIndex)?.term === term ? report.lastLogIndex : 0;
}
