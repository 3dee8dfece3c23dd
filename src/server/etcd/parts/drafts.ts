/**
 * A _draft_ is a piece of a log that is too long for one transaction. It is stored beforehand, in chunks that no reader knows of, and
 * the write then publishes it with one short part.
 *
 * Until then, a key counts its chunks. Each further chunk and the publication require that count, and the collector deletes the key
 * together with the chunks. So a draft is published whole or not at all, however slow its writer is.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { CREATE_REVISION, METHODS, type SentCompare, VALUE } from '../../../contracts/etcd/messages.js';
import type { ReadonlyCollection } from '../../store/collections/collection.js';
import { DRAFT_LOST } from '../error-replies.js';
import type { PartedRecord } from '../keys/parted-record.js';
import type { RangePages } from '../reads/range-pages.js';
import type { PartNames } from './part-layout.js';

export interface WantedDraft {
  /** The record to which its splices apply; null if it is the base of a new log. */
  readonly origin: PartedRecord | null;
  /** What the log gives with it. */
  readonly collection: ReadonlyCollection;
  readonly splices: readonly Uint8Array[];
}

export interface Draft extends Omit<WantedDraft, 'splices'> {
  readonly id: string;
  readonly folder: string;
  readonly chunkCount: number;
  readonly addedBytes: number;
}

export function isIntact(names: PartNames, { chunkCount, folder, id }: Draft): SentCompare {
  return { target: VALUE, key: names.draftOf(id, folder), value: String(chunkCount) };
}

export function lengthOf(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}

export class DraftWriter {
  constructor(
    private readonly pages: Pick<RangePages, 'call'>,
    private readonly names: PartNames,
    private readonly options: { readonly chunkBytes: number; onProgress(): void },
  ) {}

  /** Rejects with an `ErrorReply`. No client sees a draft, so nothing was done then. */
  async write({ collection, origin, splices }: WantedDraft): Promise<Draft> {
    const id = origin?.head.id ?? this.names.newId();
    let draft: Draft = {
      collection,
      origin,
      id,
      folder: this.names.newId(),
      chunkCount: 0,
      addedBytes: lengthOf(splices),
    };
    for (const chunk of inChunks(splices, this.options.chunkBytes)) {
      draft = await this.append(draft, chunk);
      this.options.onProgress();
    }
    return draft;
  }

  private async append(draft: Draft, chunk: BinaryString): Promise<Draft> {
    const { names, pages } = this;
    const { chunkCount, folder, id } = draft;
    const count = String(chunkCount + 1);
    const key = names.draftOf(id, folder);
    const chunkKey = names.numbered(id, folder, chunkCount);
    // A late copy of the first call would otherwise make a published draft look abandoned.
    const isNew = { target: CREATE_REVISION, key: chunkKey, createRevision: 0 };
    const transaction = {
      compare: [chunkCount === 0 ? isNew : isIntact(names, draft)],
      success: [{ put: { key, value: count } }, { put: { key: chunkKey, value: chunk } }],
      failure: [{ range: { key } }],
    };
    const options = { survivesLoss: true, isLarge: true };
    const { answers, succeeded } = await pages.call(METHODS.transaction, transaction, options);
    // An earlier attempt may have stored the chunk.
    if (!succeeded && answers[0]?.range?.keyValues[0]?.value !== count) throw DRAFT_LOST;
    return { ...draft, chunkCount: chunkCount + 1 };
  }
}

function* inChunks(pieces: readonly Uint8Array[], chunkBytes: number): Iterable<BinaryString> {
  const chunk = Buffer.allocUnsafe(chunkBytes);
  let filled = 0;
  for (const piece of pieces) {
    for (let start = 0; start < piece.length;) {
      const some = piece.subarray(start, start + chunkBytes - filled);
      chunk.set(some, filled);
      start += some.length;
      filled = (filled + some.length) % chunkBytes;
      if (filled === 0) yield chunk.toString('latin1');
    }
  }
  if (filled > 0) yield chunk.toString('latin1', 0, filled);
}
