/**
 * Persists the durable state of a Paxos core. The records of each turn are one log entry; when the log has
 * grown, a snapshot of all registers replaces it.
 */

import type { ErrorReply } from '../../../../base/resp/reply.js';
import type { SnapshotReport } from '../../../../contracts/report/snapshot-report.js';
import { newConfiguration } from '../../../../protocols/consensus/configuration.js';
import { invariant } from '../../../../protocols/consensus/invariant.js';
import {
  EntryKind,
  LogEntry,
  type LogIndex,
  type SnapshotMetadata,
} from '../../../../protocols/consensus/types.js';
import type { PersistRecords } from '../../../../protocols/paxos/effects.js';
import type { DurableState } from '../../../../protocols/paxos/records.js';
import { isOutOfRoom } from '../../../wal/errors.js';
import { snapshotFailed } from '../../contract/error-replies.js';
import type { Host } from '../../contract/host.js';
import { inSlices } from '../../shared/data-folder.js';
import type { RecoveredRegisters } from './recover-registers.js';
import { encodeRecords } from './register-codec.js';
import { type FrozenState, freezeRegisters } from './register-snapshot.js';

/** The term of every entry, because Paxos has no terms. */
export const REGISTERS_TERM = 1;

type SnapshotAnswer = (taken: SnapshotReport | ErrorReply) => void;

interface Snapshot {
  readonly index: LogIndex;
  readonly state: FrozenState;
}

export class RegisterLog {
  /** Index of the newest entry, durable or not. */
  lastIndex: LogIndex;
  private bytesSinceSnapshot = 0;
  private lastSnapshotBytes = 0;
  private isTaking = false;
  /** Clients that wait for a snapshot. */
  private waiting: SnapshotAnswer[] = [];

  constructor(
    private readonly recovered: RecoveredRegisters,
    private readonly host: Host,
    private readonly snapshotLogBytes: number,
  ) {
    this.lastIndex = recovered.lastIndex;
  }

  /**
   * Makes the records durable, then calls `done`. `state` must be exactly the result of these records and all
   * appended before.
   */
  append({ records, sequence }: PersistRecords, state: DurableState, done: () => void): void {
    this.lastIndex += 1;
    const entry = new LogEntry(this.lastIndex, REGISTERS_TERM, EntryKind.Registers, encodeRecords(records));
    this.bytesSinceSnapshot += entry.dataBytes;
    const isDue = this.bytesSinceSnapshot >= Math.max(this.snapshotLogBytes, this.lastSnapshotBytes);
    const snapshot = isDue && !this.isTaking ? this.freeze(state) : null;
    this.recovered.wal.append({ sequence, hardState: null, entries: [entry] }, () => {
      done();
      // Only now, because the log must not end before the snapshot does.
      if (snapshot !== null) this.write(snapshot).catch((error: unknown) => this.host.failed(error));
    });
  }

  /** The snapshot is taken by the next `takeRequested`. */
  requestSnapshot(answer: SnapshotAnswer): void {
    this.waiting.push(answer);
  }

  get isSnapshotRequested(): boolean {
    return this.waiting.length > 0 && !this.isTaking;
  }

  /** `state` must be exactly the result of all records appended so far. */
  takeRequested(state: DurableState): void {
    if (!this.isSnapshotRequested) return;
    const { waiting } = this;
    const { wal } = this.recovered;
    const logBytesBefore = wal.bytes;
    const snapshot = this.freeze(state);
    this.waiting = [];
    wal.beginSegment(() => {
      this.write(snapshot).then(
        (isWritten) => {
          const taken = { index: snapshot.index, logBytesBefore, logBytesAfter: wal.bytes };
          for (const answer of waiting) answer(isWritten ? taken : snapshotFailed());
        },
        (error: unknown) => this.host.failed(error),
      );
    });
  }

  private freeze(state: DurableState): Snapshot {
    invariant(!this.isTaking, 'a snapshot begins during another one');
    this.isTaking = true;
    this.bytesSinceSnapshot = 0;
    return { index: this.lastIndex, state: freezeRegisters(state, this.recovered.registers) };
  }

  /** Returns whether a snapshot of this index is on disk. */
  private async write(frozen: Snapshot): Promise<boolean> {
    const { wal, snapshots } = this.recovered;
    const { log, record } = this.host;
    let bytes = 0;
    const chunks = inSlices(frozen.state.slices, this.host, (chunkBytes) => {
      bytes += chunkBytes;
    });
    const configuration = newConfiguration([]);
    const metadata: SnapshotMetadata = { index: frozen.index, term: REGISTERS_TERM, configuration };
    try {
      const isNew = await snapshots.write(metadata, chunks);
      if (!isNew && (snapshots.latest()?.index ?? 0) < frozen.index) return false;
    } catch (error) {
      if (!isOutOfRoom(error)) throw error;
      // The log is kept; the next snapshot is due once it has grown by the same amount again.
      log.warn({}, 'disk full: could not take a snapshot');
      return false;
    } finally {
      frozen.state.end();
      this.isTaking = false;
    }
    wal.truncatePrefix(frozen.index);
    this.lastSnapshotBytes = bytes;
    record({ type: 'snapshotTaken', term: null, index: frozen.index, bytes });
    log.info({ index: frozen.index, bytes }, 'took a snapshot');
    return true;
  }
}
