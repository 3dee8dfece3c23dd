/** A range of slots and its nodes, which is what Redis Cluster calls a shard. */
import type { SlotRange } from '../../../../contracts/shards/slots.js';
import type { MemberAddress } from '../../../../protocols/consensus/types.js';

export interface SlotGroup {
  readonly slots: SlotRange;
  readonly master: MemberAddress;
  /** None of them is the master of any group. */
  readonly replicas: readonly MemberAddress[];
  /** The term. */
  readonly epoch: number;
  /** The commit index; 0 if this node does not know it. */
  readonly offset: number;
  /** Whether this node expects its commands to succeed. */
  readonly isUp: boolean;
}
