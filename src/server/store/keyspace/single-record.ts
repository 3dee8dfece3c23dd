/** What a key holds that is not in the memory of a database. It never changes. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../collections/collection.js';
import type { Content, Encoding, KeyRecord, StringContent } from './key-record.js';

export class SingleRecord implements KeyRecord {
  private packed: BinaryString | null = null;
  private unpacked: Collection | null = null;

  /** Takes over a collection: the caller must not change it afterwards. */
  constructor(
    readonly content: Content,
    readonly encoding: Encoding,
    readonly expiresAtMs: number | null,
  ) {}

  get value(): BinaryString {
    if (typeof this.content === 'string') return this.content;
    this.packed ??= this.content instanceof Collection ? this.content.pack() : this.content.slice(0);
    return this.packed;
  }

  get valueLength(): number {
    return this.content instanceof Collection ? this.content.packedBytes : this.content.length;
  }

  get layout(): number {
    return this.content instanceof Collection ? this.content.layout : this.value.charCodeAt(0);
  }

  get reply(): BinaryString {
    return this.value;
  }

  get string(): StringContent {
    return this.content instanceof Collection ? this.value : this.content;
  }

  copy(): Content {
    return this.content instanceof Collection ? this.content.fork() : this.content;
  }

  read(): ReadonlyCollection {
    if (this.content instanceof Collection) return this.content;
    this.unpacked ??= Collection.unpack(this.value);
    return this.unpacked;
  }

  edit(): Collection {
    return this.read().fork();
  }
}

/** Carries a keyspace event that the words of its command do not show. */
export class RecordWithEvent extends SingleRecord {
  constructor(
    content: Content,
    encoding: Encoding,
    expiresAtMs: number | null,
    readonly event: string,
  ) {
    super(content, encoding, expiresAtMs);
  }
}
