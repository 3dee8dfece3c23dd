/**
 * The order in which a node leaves, on every engine. Each step has a bound, so a node that should stop always does.
 *
 * The node drains first, while it still has its place in the cluster. conclave's own clients keep their connections until after the hand-over,
 * so that they see it. Their commands on keys get `DRAINING` meanwhile, and go to another node.
 *
 * The sockets outlast the replica, because a reset would discard the replies that a client has not read (`unread-replies.ts`). The bound for
 * stopping the replica is the manager's, which kills a node that takes too long.
 */

import type { Scheduler } from '../../base/host/scheduler.js';
import { type TimeLimit, timeLimitOf } from '../../base/host/waiting.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import type { NodeReplica } from '../replica/contract/node-replica.js';
import type { ClientServer } from './connections/client-server.js';

export interface ServingNode {
  readonly clients: ClientServer;
  readonly replica: Pick<NodeReplica, 'engine' | 'handOver'>;
  readonly scheduler: Scheduler;
  readonly electionTimeoutMs: number;
  isConnected(peer: NodeId): boolean;
  /** Nodes that stop together still need each other. It resolves with those, once they have drained too. */
  awaitOtherDrains(limit: TimeLimit): Promise<readonly NodeId[]>;
  /** Stops the replica and all that it needs. */
  close(stopping: readonly NodeId[]): Promise<void>;
}

export async function stopServing(node: ServingNode): Promise<void> {
  const { clients, electionTimeoutMs, replica, scheduler } = node;
  const limit = timeLimitOf(scheduler, DRAIN_TIMES.totalMs);
  clients.stopListening();
  await clients.drain();
  const stopping = await node.awaitOtherDrains(limit);
  replica.engine.stopTakingWork();
  await replica.handOver((peer) => node.isConnected(peer) && !stopping.includes(peer), electionTimeoutMs);
  await clients.close();
  await node.close(stopping);
  await clients.awaitReaders(limit);
}
