/** Fetches the content of large collections: the parts after those that the gateway has, or else all of them. */
import { MalformedBytesError } from '../../../base/bytes/payload-reader.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import { Collection } from '../../store/collections/collection.js';
import { applySplices } from '../../store/collections/splices.js';
import { digestWith, FIRST_DIGEST, type Head, SPLICES } from '../keys/head.js';
import type { KeyCache } from '../keys/key-cache.js';
import type { PartedRecord, Version } from '../keys/parted-record.js';
import { RangeBatcher } from '../reads/range-batcher.js';
import type { RangePages, ReadSource } from '../reads/range-pages.js';
import { LOG, type PartNames } from './part-layout.js';

/** So much is fetched by one call, and applied without a pause. */
export const PAGE_BYTES = 1024 * 1024;
const PAGE_CHUNKS = 8;

/** The numbers of consecutive parts or chunks, and how they are divided into pages. */
interface Span {
  readonly first: number;
  readonly end: number;
  readonly perPage: number;
  /** A page has at most so many bytes. */
  readonly bytesMax: number;
}

export class PartLoader {
  /** By id. Commands that wait for the same collection take turns, so that each continues where the one before has ended. */
  private readonly turns = new Map<string, Promise<PartedRecord>>();
  private readonly batcher: RangeBatcher;

  constructor(
    pages: RangePages,
    host: Pick<Host, 'defer'>,
    private readonly names: PartNames,
    private readonly cache: Pick<KeyCache, 'find'>,
    private readonly onProgress: () => void,
  ) {
    this.batcher = new RangeBatcher(pages, host, PAGE_BYTES);
  }

  /**
   * The record stays unloaded if etcd does not have the parts of its head. Rejects with an `ErrorReply`. Loads that begin together share calls.
   * A part never changes, so it can be read at the present. Only a backup, whose heads may be old, gives a revision.
   */
  async load(record: PartedRecord, source: ReadSource): Promise<void> {
    const { head, name } = record;
    const turn = Promise.resolve(this.turns.get(head.id)).then(async (previous) => {
      if (record.continueFrom(previous).continueFrom(this.cache.find(name)?.record).isLoaded) return record;
      const collection =
        (record.known && (await this.replay(head, record.known, source))) ??
        (await this.replay(head, null, source));
      return collection === null ? record : record.load(collection);
    });
    this.turns.set(head.id, turn);
    await turn.finally(() => this.turns.get(head.id) === turn && this.turns.delete(head.id));
  }

  /** Null if parts are missing, or if `earlier` belongs to a history that a restore of etcd has undone. */
  private async replay(head: Head, earlier: Version | null, source: ReadSource): Promise<Collection | null> {
    const replay = new Replay(earlier);
    let { digest = FIRST_DIGEST, partCount: first = 0 } = earlier?.head ?? {};
    const perPage = Math.ceil((PAGE_BYTES * head.partCount) / (head.logBytes - head.baseBytes + 1));
    const bytesMax =
      head.logBytes - (earlier === null ? 0 : earlier.head.logBytes - earlier.head.tail.length);
    try {
      for await (const part of this.read(
        head.id,
        LOG,
        { first, end: head.partCount, perPage, bytesMax },
        source,
      )) {
        digest = digestWith(digest, part);
        if (part.startsWith(SPLICES)) replay.add(part.slice(1));
        else {
          const [draft = '', count] = part.slice(1).split('/');
          const chunks = { first: 0, end: Number(count), perPage: PAGE_CHUNKS, bytesMax };
          for await (const chunk of this.read(head.id, draft, chunks, source)) replay.add(chunk);
        }
      }
      replay.add(head.tail);
    } catch (error) {
      if (error instanceof MalformedBytesError) return null;
      throw error;
    }
    return digest === head.digest && replay.gives(head) ? replay.collection : null;
  }

  /** Each range is narrow, because etcd counts all keys of a range whatever the limit. */
  private async *read(
    id: string,
    folder: string,
    { bytesMax, end, first, perPage }: Span,
    source: ReadSource,
  ): AsyncGenerator<BinaryString, void> {
    for (let start = first; start < end; start += perPage) {
      const limit = Math.min(perPage, end - start);
      const range = {
        key: this.names.numbered(id, folder, start),
        rangeEnd: this.names.numbered(id, folder, start + limit),
      };
      const keyValues = await this.batcher.read(range, bytesMax, source);
      if (keyValues.length < limit) throw new MalformedBytesError('a part is missing', 0);
      this.onProgress();
      for (const { value } of keyValues) yield value;
    }
  }
}

/** Applies a log that arrives in pieces. It begins with the tail of the earlier version, which is only compared. */
class Replay {
  readonly collection: Collection;
  private applied: BinaryString;
  private unfinished: Buffer = Buffer.alloc(0);

  constructor(earlier: Version | null) {
    this.collection = earlier?.collection.fork() ?? new Collection();
    this.applied = earlier?.head.tail ?? '';
  }

  /** Throws `MalformedBytesError`. */
  add(piece: BinaryString): void {
    const known = this.applied.slice(0, piece.length);
    if (!piece.startsWith(known)) throw new MalformedBytesError('the log has another history', 0);
    this.applied = this.applied.slice(known.length);
    const bytes = Buffer.concat([this.unfinished, Buffer.from(piece.slice(known.length), 'latin1')]);
    this.unfinished = applySplices(this.collection, bytes);
  }

  gives({ packedBytes }: Head): boolean {
    return this.applied === '' && this.unfinished.length === 0 && this.collection.packedBytes === packedBytes;
  }
}
