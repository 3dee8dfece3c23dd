/**
 * Nodes report at different times, so a follower's report may be newer than its leader's. Every entry that
 * the follower has from the leader's term is in the leader's log as well.
 */
import { isPresent, type NodeState, raftReport } from './cluster-state.js';
import { runAt } from './lag.js';
import type { RaftReport } from './observation.js';

/** The nodes, with the leader's log extended to its known length. */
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
