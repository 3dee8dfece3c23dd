/** Settings of a Paxos replica: its place in the cluster, timing and limits. */
import type { Configuration, NodeId } from '../../../protocols/consensus/types.js';
import type { PaxosOptions } from '../../../protocols/paxos/options.js';

export interface PaxosReplicaSettings {
  readonly id: NodeId;
  /** The one with which the cluster was created, and the current addresses of all members. */
  readonly configuration: Configuration;
  /** The other voters are lost for good, and this node continues without them: see `sole-voter.ts`. */
  readonly isSoleSurvivor?: boolean;
  /** The data folders of stopped voters, from which a sole survivor takes what is newer than its own. */
  readonly intactFolders?: readonly string[];
  /** Contains the folders `log` and `snapshots`. */
  readonly dataFolder: string;
  /** Timing in ticks, and limits, of the core. */
  readonly paxos: Omit<PaxosOptions, 'id' | 'groupId' | 'configuration' | 'random' | 'isRecovering'>;
  /** Milliseconds between two ticks of the core. */
  readonly tickMs: number;
  /** How long a client waits for a majority before it gets an error. */
  readonly requestTimeoutMs: number;
  /** Take a snapshot after this many bytes of log since the last one. */
  readonly snapshotLogBytes: number;
  /** While the data takes more memory than this, writes that add to it are rejected. Default: no limit. */
  readonly dataBytesMax?: number;
  /** Size of each log file; defaults to that of the `wal` module. */
  readonly segmentBytes?: number;
}
