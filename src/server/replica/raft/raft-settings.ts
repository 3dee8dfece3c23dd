/** Settings of a Raft replica: its place in the cluster, timing and limits. */
import type { Configuration, NodeId } from '../../../protocols/consensus/types.js';
import type { RaftOptions } from '../../../protocols/raft/options.js';

/** Timing in ticks, and limits, of the Raft core. */
type RaftTuning = Pick<
  RaftOptions,
  | 'electionTimeoutTicksMin'
  | 'electionTimeoutTicksMax'
  | 'heartbeatTicks'
  | 'messageBytesMax'
  | 'inflightMessagesMax'
  | 'inflightBytesMax'
  | 'uncommittedBytesMax'
  | 'snapshotChunkBytesMax'
  | 'logMemoryBytesMax'
>;

export interface RaftReplicaSettings {
  readonly id: NodeId;
  /**
   * The configuration of a new cluster. Later, the log defines the members, and this only their addresses.
   */
  readonly bootstrap: Configuration;
  /** The other voters are lost for good, and this node continues without them: see `sole-voter.ts`. */
  readonly isSoleSurvivor?: boolean;
  /** Contains the folders `log` and `snapshots`. */
  readonly dataFolder: string;
  readonly raft: RaftTuning;
  /** Milliseconds between two ticks of the core. */
  readonly tickMs: number;
  /** How long a client waits before it gets CLUSTERDOWN or UNKNOWNOUTCOME. */
  readonly requestTimeoutMs: number;
  /** Take a snapshot after this many bytes of log since the last one. */
  readonly snapshotLogBytes: number;
  /** While the data takes more memory than this, writes that add to it are rejected. Default: no limit. */
  readonly dataBytesMax?: number;
  /** Size of each log file; defaults to that of the `wal` module. */
  readonly segmentBytes?: number;
}
