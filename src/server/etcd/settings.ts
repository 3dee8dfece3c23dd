/** What a gateway is started with. */

import type { Configuration, NodeId } from '../../protocols/consensus/types.js';
import type { ClusterPin, EtcdAccess } from './client/access.js';
import type { GatewayIdentity } from './gateways/gateway-entry.js';
import type { LayoutSettings } from './parts/large-collections.js';

export interface EtcdSettings extends LayoutSettings {
  readonly id: NodeId;
  /** The gateways of the cluster. */
  readonly configuration: Configuration;
  readonly requestTimeoutMs: number;
  /** The election timeout of the members. Left out, or below etcd's default, it counts as that default. */
  readonly electionTimeoutMs?: number;
  readonly access: EtcdAccess;
  readonly pin: ClusterPin;
  /** What the other gateways of the prefix see of this one. Left out, it has no entry and lists none. */
  readonly identity?: GatewayIdentity;
  /** Only for an etcd that conclave has started. The history of any other belongs to its operator. */
  readonly quotaBytes?: number | undefined;
}
