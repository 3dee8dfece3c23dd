/** The answer to `SNAPSHOT`. */
import { type Described, number } from './fields.js';

export const SNAPSHOT_FIELDS = {
  /** The last log entry that the snapshot covers. With shards, one of the log that the node's groups share. */
  index: number,
  /** The size of the log on disk, before the snapshot and after the log that it covers was deleted. */
  logBytesBefore: number,
  logBytesAfter: number,
};

export type SnapshotReport = Described<typeof SNAPSHOT_FIELDS>;
