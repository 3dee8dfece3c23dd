/** Transfers leadership when a leader shuts down cleanly. */
import { isVoter } from '../../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { Host } from '../../contract/host.js';
import { waitUntil } from '../../contract/node-replica.js';
import type { RaftEngine } from './raft-engine.js';

/**
 * Transfers leadership to the best follower, or gives up after `timeoutMs`. If all nodes stop at once, no
 * follower stays connected, so this returns without waiting.
 */
export async function handOverLeadership(
  core: RaftCore,
  engine: Pick<RaftEngine, 'transferLeadership'>,
  host: Host,
  isConnected: (peer: NodeId) => boolean,
  timeoutMs: number,
): Promise<void> {
  const successor = bestSuccessor(core, isConnected);
  if (successor === null) return;
  let ended = false;
  engine.transferLeadership(successor, () => {
    ended = true;
  });
  await waitUntil(() => ended || !isConnected(successor), timeoutMs, host);
}

/**
 * The connected, active voter with the longest log; null if this node is not the leader or has no such
 * follower.
 */
function bestSuccessor(core: RaftCore, isConnected: (peer: NodeId) => boolean): NodeId | null {
  if (core.role !== 'leader') return null;
  const active = core
    .followers()
    .filter(({ id, recentlyActive }) => recentlyActive && isConnected(id) && isVoter(core.configuration, id));
  active.sort((a, b) => b.matchIndex - a.matchIndex);
  return active[0]?.id ?? null;
}
