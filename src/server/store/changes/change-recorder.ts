/** Collects the changes of one log entry while it is applied. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { SingleCommand } from '../command.js';
import { isDue, type KeyRecord } from '../keyspace/key-record.js';
import type { Change } from './change.js';

export class ChangeRecorder {
  readonly changes: Change[] = [];
  private cause: SingleCommand | null = null;
  private nowMs = 0;

  /** The following changes are those of this command. */
  running(command: SingleCommand, nowMs: number): void {
    this.cause = command;
    this.nowMs = nowMs;
  }

  add(change: Change): void {
    this.changes.push(change);
  }

  /** A command is about to replace `old`, which may have expired without being removed. Null is no record. */
  replacing(database: number, key: BinaryString, old: KeyRecord | null, record: KeyRecord | null): void {
    const { cause } = this;
    const hasExpired = old !== null && isDue(old.expiresAtMs, this.nowMs);
    const isNew = old === null || hasExpired;
    if (hasExpired) this.add({ kind: 'expire', database, key });
    if (record !== null) this.add({ kind: 'put', database, key, record, isNew, cause });
    else if (!isNew) this.add({ kind: 'delete', database, key, cause });
  }
}
