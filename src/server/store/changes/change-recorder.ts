/** Writes the changes of each log entry to the history while it is applied, and collects them for listeners. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { SingleCommand } from '../command.js';
import type { ByteRange } from '../keyspace/key-bytes.js';
import { isCollection, isDue, type KeyRecord } from '../keyspace/key-record.js';
import { DATABASE_COUNT } from '../keyspace/keyspace.js';
import type { Change, Recorder } from './change.js';
import type { ChangeRing } from './change-ring.js';

export class ChangeRecorder implements Recorder {
  /** Null if no one listens. */
  changes: Change[] | null = null;
  expiredKeys = 0;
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
    if (change.kind === 'expire') this.expiredKeys += 1;
    const key = 'key' in change ? change.key : '';
    const isString = change.kind === 'put' && !isCollection(change.record.encoding);
    history.add(change.kind, change.database, key, isString ? change.record.string : null);
    if (change.kind === 'swap' && change.other !== change.database)
      history.add('swap', change.other, '', null);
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

  replacing(database: number, key: BinaryString, old: KeyRecord | null, record: KeyRecord | null): void {
    const { cause } = this;
    const hasExpired = old !== null && isDue(old.expiresAtMs, this.nowMs);
    const isNew = old === null || hasExpired;
    if (hasExpired) this.add({ kind: 'expire', database, key });
    if (record !== null) this.add({ kind: 'put', database, key, record, isNew, cause });
    else if (!isNew) this.add({ kind: 'delete', database, key, cause });
  }
}
