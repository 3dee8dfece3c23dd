/** What one Raft group needs of the disk. It has a log of its own, or its part of a log that the groups of a node share. */
import type { Persist } from '../../protocols/consensus/effects.js';
import type { LogEntry, LogIndex } from '../../protocols/consensus/types.js';
import type { LogPosition } from './log/log-checks.js';
import type { RecoveredLog } from './log/open-log.js';

export interface GroupLog {
  /**
   * Makes hard state and entries durable as one unit, then calls `done`, in the order of the appends. Entries at or below the
   * last index replace the log from there. Throws if the append would break the log's rules: this is a bug in the caller, and
   * nothing was written.
   */
  append(persist: Persist, done: () => void): void;
  /**
   * Drops the whole log and continues after `position`, in order with the appends: for an installed snapshot that the log does
   * not match. The snapshot must already be durable.
   */
  reset(position: LogPosition, done: () => void): void;
  /** Gives up the entries up to `index`, which a durable snapshot must hold. The hard state is kept. */
  truncatePrefix(index: LogIndex): void;
  /**
   * Continues in a new segment, so that the older ones can be deleted once a snapshot covers them. Calls `done` when
   * everything appended before is durable. On a full disk, the log stays in its segment.
   */
  beginSegment(done: () => void): void;
  /** The size of the log on disk, without the room for later entries. */
  readonly bytes: number;
  /** Durable entries that are not released, both inclusive. Throws DamagedLogError or DiskFailureError. */
  read(from: LogIndex, to: LogIndex): readonly LogEntry[];
  /** The disk has no room for another segment: pending appends are still written, but no new ones should be added. */
  readonly isShortOfRoom: boolean;
  /** Updates `isShortOfRoom` now, and detects a disk that fails, without waiting for the next write. */
  checkDisk(): void;
  /** Resolves once all appends are durable, or the disk failed. */
  close(): Promise<void>;
}

export interface OpenedGroupLog {
  readonly wal: GroupLog;
  readonly recovered: RecoveredLog;
}

export interface GroupStorage {
  /** Has the record of a loss: see `loss.ts`. */
  readonly folder: string;
  readonly snapshotsFolder: string;
  /** `snapshot` is the newest durable one. Throws DamagedLogError or DiskFailureError. */
  openLog(snapshot: LogPosition | null): Promise<OpenedGroupLog>;
}
