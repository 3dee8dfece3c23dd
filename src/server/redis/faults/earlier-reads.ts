/** What the keys held at the reads that a fault with the effect `stale-read` has let pass on this node. */
import { createHash } from 'node:crypto';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { RecordReply } from '../../store/commands/internal-reads.js';
import { typeName } from '../../store/keyspace/key-record.js';

const BYTES_MAX = 32 * 1024 * 1024;
/** The approximate memory of a key besides its name and its value. */
const KEY_BYTES = 512;

export interface KeySnapshot {
  readonly atMs: number;
  readonly database: number;
  readonly records: ReadonlyMap<BinaryString, RecordReply>;
}

export class EarlierReads {
  /** Oldest first. Equal snapshots share one entry, so that a client that polls does not push out the others. */
  private readonly snapshots = new Map<string, KeySnapshot>();
  private bytes = 0;
  hasForgotten = false;

  add(snapshot: KeySnapshot): void {
    const bytes = bytesOf(snapshot);
    this.hasForgotten ||= bytes > BYTES_MAX;
    if (bytes === 0 || bytes > BYTES_MAX) return;
    const digest = createHash('sha1')
      .update(JSON.stringify([snapshot.database, ...snapshot.records]))
      .digest('base64');
    if (!this.snapshots.delete(digest)) this.bytes += bytes;
    this.snapshots.set(digest, snapshot);
    for (const [name, oldest] of this.snapshots) {
      if (this.bytes <= BYTES_MAX) return;
      this.hasForgotten = true;
      this.snapshots.delete(name);
      this.bytes -= bytesOf(oldest);
    }
  }

  /** The latest snapshot in which one of the keys of `now` held something else. */
  latestUnlike(now: KeySnapshot, comparesExpiry: boolean): KeySnapshot | undefined {
    const differs = ([key, earlier]: readonly [BinaryString, RecordReply]): boolean => {
      const current = now.records.get(key);
      return current !== undefined && !isSame(earlier, current, comparesExpiry);
    };
    return [...this.snapshots.values()].findLast(
      ({ database, records }) => database === now.database && [...records].some(differs),
    );
  }
}

function isSame(one: RecordReply, other: RecordReply, comparesExpiry: boolean): boolean {
  if (one === null || other === null) return one === other;
  const [value, expiresAtMs, encoding] = one;
  const [otherValue, otherExpiresAtMs, otherEncoding] = other;
  if (comparesExpiry && expiresAtMs !== otherExpiresAtMs) return false;
  return value === otherValue && typeName(encoding) === typeName(otherEncoding);
}

function bytesOf({ records }: KeySnapshot): number {
  return [...records].reduce(
    (sum, [key, record]) => sum + KEY_BYTES + key.length + (record?.[0].length ?? 0),
    0,
  );
}
