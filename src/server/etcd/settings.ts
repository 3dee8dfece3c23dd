/** What a gateway is started with. */

import type { Configuration, NodeId } from '../../protocols/consensus/types.js';
import type { ClusterPin, EtcdAccess } from './client/access.js';
import type { GatewayIdentity } from './gateways/gateway-entry.js';
import type { PrefixUser } from './gateways/prefix-owner.js';
import type { PartSettings } from './parts/part-layout.js';

export interface EtcdSettings {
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
  /** Whether the process behind the entry of a gateway is known to be gone. Left out, only the end of the entry shows that. */
  readonly hasEnded?: (gateway: GatewayIdentity) => boolean;
  /** Left out, or without `identity`, it does not ask who owns the prefix. */
  readonly prefixUser?: PrefixUser;
  /** Whether all gateways of the prefix run on this machine, as they do if conclave has started etcd. */
  readonly hasOneClock?: boolean;
  /** Left out: `PART_SETTINGS`. */
  readonly parts?: PartSettings | undefined;
  /** Only for an etcd that conclave has started. The history of any other belongs to its operator. */
  readonly quotaBytes?: number | undefined;
}
