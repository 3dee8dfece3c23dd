/** The order in which a node leaves, on every engine. Each step has a bound, so a node that should stop always does. */

import { Deadline } from '../../base/system/poll.js';
import type { NodeConfiguration } from '../../contracts/configuration/configuration.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import type { NodeReplica } from '../replica/contract/node-replica.js';
import type { ClientServer } from './clients/connections/client-server.js';
import type { EtcdProcess } from './etcd/etcd-process.js';
import { withGatewaysHeld } from './etcd/hold-gateways.js';
import type { PeerTransport } from './peers/peer-transport.js';
import { awaitOtherDrains } from './process/stopping-together.js';

interface ServingNode {
  readonly clients: ClientServer;
  readonly replica: NodeReplica;
  readonly transport: PeerTransport;
  readonly etcd: EtcdProcess | null;
  readonly folder: string;
  /** See `awaitOtherDrains`. */
  readonly isAnnounced: boolean;
}

export async function stopServing(node: ServingNode, configuration: NodeConfiguration): Promise<void> {
  const { electionTimeoutMs, members, nodeId, password } = configuration;
  const { clients, etcd, folder, isAnnounced, replica, transport } = node;
  const deadline = new Deadline(DRAIN_TIMES.totalMs);
  clients.stopListening();
  await clients.drain();
  const stopping = await awaitOtherDrains(folder, isAnnounced, deadline);
  replica.engine.stopTakingWork();
  await replica.handOver((peer) => transport.connected(peer) && !stopping.includes(peer), electionTimeoutMs);
  await clients.close();
  replica.stop();
  await transport.close();
  await replica.close();
  // A member of etcd hands over by itself when it stops.
  const staying = members.filter(({ id }) => id !== nodeId && !stopping.includes(id));
  if (etcd !== null)
    await withGatewaysHeld(staying, password, (release) => etcd.stop(electionTimeoutMs, release));
  await clients.awaitReaders(deadline);
}
