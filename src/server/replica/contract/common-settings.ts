/** The settings of a replica that do not depend on its protocol. */
import type { NodeId } from '../../../protocols/consensus/types.js';

export interface CommonSettings {
  readonly id: NodeId;
  /** The other voters are lost for good, and this node continues without them: see `sole-voter.ts`. */
  readonly isSoleSurvivor?: boolean;
  /** The data folders of the other intact nodes, from which a sole survivor takes what is newer than its own. */
  readonly intactFolders?: readonly string[];
  /** Contains the folders `log` and `snapshots`. */
  readonly dataFolder: string;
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
