/** Settings of a Raft replica: its place in the cluster, timing and limits. */
import type { Configuration, GroupId } from '../../../../protocols/consensus/types.js';
import type { RaftOptions } from '../../../../protocols/raft/options.js';
import type { ScriptShard } from '../../../store/commands/scripts/script-slots.js';
import type { CommonSettings } from '../../contract/common-settings.js';

export interface RaftReplicaSettings extends CommonSettings {
  /**
   * The configuration of a new cluster. Later, the log defines the members, and this only their addresses.
   */
  readonly bootstrap: Configuration;
  /** Timing in ticks, and limits, of the core. */
  readonly raft: Omit<RaftOptions, 'id' | 'groupId' | 'incarnation' | 'random' | `read${string}`>;
  /** Default: the metadata group. */
  readonly groupId?: GroupId;
  /** Present if the group is a shard. */
  readonly shard?: ScriptShard;
  /** The recent changes that are kept for watchers. Default: `HISTORY_BYTES_MAX`. */
  readonly historyBytesMax?: number;
}
