/**
 * A copy of all keys for a backup: etcd keeps old revisions, so every piece is read at the same one.
 *
 * Whatever the limit, etcd counts all keys of a range, so many short pages of a long range would take quadratic time. The
 * copy therefore reads long pages of names first, and then the values in ranges that end after some of those names.
 */

import type { ErrorReply } from '../../base/resp/reply.js';
import type { ArchivedPiece } from '../../contracts/archive/record.js';
import type { KeyCopy } from '../replica/contract/engine.js';
import { KeyArchiver } from '../store/codec/key-archiver.js';
import { SingleRecord } from '../store/keyspace/single-record.js';
import { partsMissing } from './error-replies.js';
import type { ExpiryClock } from './expiry/expiry-clock.js';
import type { OpenWrites } from './expiry/open-writes.js';
import { heldKeyOf, type States } from './keys/held-key.js';
import type { KeyNames, NameRange } from './keys/key-names.js';
import { PartedRecord } from './keys/parted-record.js';
import { PAGE_BYTES, type PartLoader } from './parts/part-loader.js';
import type { ForeignLeases } from './reads/foreign-leases.js';
import { piecesOf, type RangePages, resultOf } from './reads/range-pages.js';

const consistency = 'linearizable';

export interface CopyParts {
  readonly pages: RangePages;
  readonly names: KeyNames;
  readonly foreign: ForeignLeases;
  readonly clock: ExpiryClock;
  readonly loader: PartLoader;
}

/** Keys that are still to be copied. */
interface Part {
  readonly database: number;
  readonly range: NameRange;
  /** Whether it is known to be short enough for one piece. */
  readonly isPiece: boolean;
}

export class EtcdCopy implements KeyCopy {
  private readonly archiver = new KeyArchiver();
  /** The large collections of the last range. To bound the memory, only as many are loaded at a time as one call fetches. */
  private readonly unloaded: (readonly [database: number, record: PartedRecord])[] = [];

  private constructor(
    private readonly parts: CopyParts,
    private readonly nowMs: number,
    private readonly revision: number,
    private readonly left: Part[],
    readonly report: KeyCopy['report'],
  ) {}

  /** The copy as of now. */
  static open(parts: CopyParts, writes: Pick<OpenWrites, 'answered'>): Promise<KeyCopy | ErrorReply> {
    const { clock, names, pages } = parts;
    const options = { consistency, keysOnly: true, limit: 1 } as const;
    return resultOf(async () => {
      const nowMs = Math.min(clock.nowMs(), clock.agreedMs);
      // One of them may prolong a key that the copy would leave out.
      await writes.answered();
      const { revision } = await pages.read(names.rangeOf(0), options);
      const firsts = await Promise.all(
        names.databases.map((range) => pages.read(range, { ...options, revision })),
      );
      const left = firsts.flatMap(({ count }, database) =>
        count === 0 ? [] : { database, range: names.rangeOf(database), isPiece: false },
      );
      const keyCount = firsts.reduce((sum, { count }) => sum + count, 0);
      return new EtcdCopy(parts, nowMs, revision, left, { index: null, term: null, keyCount });
    });
  }

  read(answer: (piece: ArchivedPiece | ErrorReply | null) => void): void {
    void resultOf(() => this.nextPiece(), 0).then(answer);
  }

  /** etcd holds nothing for the copy. */
  end(): void {
    this.archiver.end();
  }

  private async nextPiece(): Promise<ArchivedPiece | ErrorReply | null> {
    if (!this.archiver.isIdle) return this.archiver.take();
    if (this.unloaded.length > 0) return this.beginLarge();
    const { foreign, pages } = this.parts;
    const [part] = this.left;
    if (part === undefined) return null;
    const { database, isPiece, range } = part;
    const { keyValues, rest } = await pages.read(range, {
      consistency,
      revision: this.revision,
      keysOnly: !isPiece,
    });
    if (!isPiece) {
      const pieces = piecesOf(keyValues).map((piece) => ({ database, range: piece, isPiece: true }));
      this.left.splice(0, 1, ...pieces, ...(rest === null ? [] : [{ ...part, range: rest }]));
      return this.nextPiece();
    }
    const found = new Map(keyValues.map((one) => [one.key, heldKeyOf(one)]));
    const states = await pages.retry<States>((done, failed) => foreign.resolve(found, done, failed));
    this.left.shift();
    return this.pieceOf(database, states);
  }

  private async beginLarge(): Promise<ArchivedPiece | ErrorReply> {
    const { loader, names } = this.parts;
    let bytes = 0;
    const batch = this.unloaded.filter(([, { head }], at) => {
      bytes += head.logBytes;
      return at === 0 || bytes <= PAGE_BYTES;
    });
    await Promise.all(
      batch.map(([, record]) => loader.load(record, { consistency, revision: this.revision })),
    );
    for (const [, record] of batch) if (!record.isLoaded) return partsMissing(record.name);
    for (const [database, record] of this.unloaded.splice(0, batch.length)) {
      const { encoding, expiresAtMs, name } = record;
      this.archiver.add(
        database,
        names.keyIn(database, name),
        new SingleRecord(record.copy(), encoding, expiresAtMs),
        this.nowMs,
      );
    }
    return this.archiver.take();
  }

  private pieceOf(database: number, states: States): ArchivedPiece | ErrorReply {
    const { clock, names } = this.parts;
    for (const [name, held] of states) {
      if (held.record === null || clock.hasExpired(name, held, this.nowMs)) continue;
      if (held.record instanceof PartedRecord) this.unloaded.push([database, held.record]);
      else this.archiver.add(database, names.keyIn(database, name), held.record, this.nowMs);
    }
    return this.archiver.take();
  }
}
