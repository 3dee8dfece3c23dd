/** Writes the changes of each log entry to the history while it is applied, and collects them for listeners. */

import type { BinaryString } from '../../../base/resp/reply.js';
import type { SingleCommand } from '../command.js';
import { ownExpiry, SweptRecord } from '../commands/hashes/field-times.js';
import type { ByteRange } from '../keyspace/key-bytes.js';
import { isCollection, isDue, type KeyRecord, type StringContent } from '../keyspace/key-record.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import type { Change, Recorder } from './change.js';
import type { ChangeRing } from './change-ring.js';

export class ChangeRecorder implements Recorder {
  /** Null if no one listens. */
  changes: Change[] | null = null;
  expiredKeys = 0;
  /** How often a hash has lost fields that were due, or has ended with them. */
  sweeps = 0;
  private cause: SingleCommand | null = null;
  private nowMs = 0;

  constructor(private readonly history: ChangeRing) {}

  /** The following changes are those of this command. */
  running(command: SingleCommand, nowMs: number): void {
    this.cause = command;
    this.nowMs = nowMs;
  }

  add(change: Change): void {
    const { history } = this;
    this.changes?.push(change);
    if (!('database' in change) || change.database >= DATABASE_COUNT) return;
    if (change.kind === 'expire') this[change.isByFields ? 'sweeps' : 'expiredKeys'] += 1;
    const key = 'key' in change ? change.key : '';
    history.add(change.kind, change.database, key, change.kind === 'put' ? keptValue(change.record) : null);
    if (change.kind === 'swap' && change.other !== change.database)
      history.add('swap', change.other, '', null);
  }

  expired(database: number, key: BinaryString, record: KeyRecord): void {
    const isByFields = ownExpiry(record) !== record.expiresAtMs;
    this.add(isByFields ? { kind: 'expire', database, key, isByFields } : { kind: 'expire', database, key });
  }

  addBytes(database: number, key: ByteRange, value: ByteRange): boolean {
    if (this.changes === null) this.history.addPut(database, key, value);
    return this.changes === null;
  }

  /** Ends the entry. Returns its changes, if someone listens. */
  take(): readonly Change[] | null {
    const { changes } = this;
    this.changes = null;
    this.cause = null;
    return changes;
  }

  /** Only for the databases of clients. */
  replacing(database: number, key: BinaryString, old: KeyRecord | null, record: KeyRecord | null): void {
    if (record instanceof SweptRecord) {
      this.sweeps += 1;
      this.add({ kind: 'put', database, key, record, isNew: false, cause: null });
      return;
    }
    const { cause, nowMs } = this;
    const hasExpired = old !== null && isDue(old.expiresAtMs, nowMs);
    const isNew = old === null || hasExpired;
    if (hasExpired) this.expired(database, key, old);
    if (record !== null) {
      // Unlike `add`, this makes no object for the most frequent change unless someone listens.
      this.changes?.push({ kind: 'put', database, key, record, isNew, cause, nowMs });
      this.history.add('put', database, key, keptValue(record));
    } else if (!isNew) this.add({ kind: 'delete', database, key, cause, nowMs });
  }
}

/** The history has no contents of collections. */
function keptValue(record: KeyRecord): StringContent | null {
  return isCollection(record.encoding) ? null : record.string;
}
