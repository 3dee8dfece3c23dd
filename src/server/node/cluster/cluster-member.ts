/** How a process reaches the rest of its cluster: over connections to its peers, or as a gateway to etcd. */

import type { NodeId } from '../../../protocols/consensus/types.js';
import type { NodeInformation } from '../../redis/context/server-context.js';
import type { NodeReplica } from '../../replica/contract/node-replica.js';
import type { Sightings } from '../../replica/contract/sightings.js';
import type { ClusterHost } from '../runtime.js';

/** An open replica, with its way to the others. */
export interface ClusterMember {
  readonly replica: NodeReplica;
  readonly sightings: Sightings;
  readonly information: Pick<
    NodeInformation,
    'clusterVersion' | 'links' | 'peers' | 'subscribersOf' | 'traffic'
  >;
  /** Lets messages in. `removed` is called whenever this node hears that it is no member any more. */
  listen(removed: () => void): Promise<void>;
  /** Starts the replica. */
  start(): void;
  isConnected(peer: NodeId): boolean;
  /** Stops the replica and all that it needs. `stopping`: the other nodes that stop now. */
  close(stopping: readonly NodeId[]): Promise<void>;
}

export type OpenReplica = (host: ClusterHost) => Promise<NodeReplica>;
