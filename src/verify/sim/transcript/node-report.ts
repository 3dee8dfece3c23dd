/** The status report of a simulated node, as a real node would send it. */

import type { ObservedPaxos, ObservedRaft } from '../../../contracts/report/node-report.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { SimulatedLink } from '../world/network.js';
import type { SimulatedNode } from '../world/simulated-node.js';

export type SimulatedReport = ObservedRaft | ObservedPaxos;

/**
 * Null while the node cannot answer: it is down, paused, or still reading its disk. Faults are reported by
 * the run.
 */
export function reportOf(
  { id, isPaused, replica }: SimulatedNode,
  nodes: readonly NodeId[],
  linkTo: (peer: NodeId) => SimulatedLink,
): SimulatedReport | null {
  if (replica === null || isPaused) return null;
  const peers = nodes
    .filter((peer) => peer !== id)
    .map((peer) => {
      const { connected, condition: sending } = linkTo(peer);
      // Faults belong to the network, not to a node: the sender reports each of them once.
      return { id: peer, connected, sending, receiving: 'ok' as const };
    });
  return {
    ...replica.engine.status(),
    peers,
    faults: [],
    uptimeMs: null,
    rssBytes: null,
    longestPauseMs: null,
  };
}
