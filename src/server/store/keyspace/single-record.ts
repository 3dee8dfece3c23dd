/** What a key holds that is not in the memory of a database. It never changes. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { Collection, type ReadonlyCollection } from '../collections/collection.js';
import type { Content, Encoding, KeyRecord } from './key-record.js';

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
    this.packed ??= this.content.pack();
    return this.packed;
  }

  get valueLength(): number {
    return typeof this.content === 'string' ? this.content.length : this.content.packedBytes;
  }

  get reply(): BinaryString {
    return this.value;
  }

  part(start: number, end: number): BinaryString {
    return this.value.slice(start, end);
  }

  copy(): Content {
    return typeof this.content === 'string' ? this.content : this.content.fork();
  }

  read(): ReadonlyCollection {
    if (typeof this.content !== 'string') return this.content;
    this.unpacked ??= Collection.unpack(this.content);
    return this.unpacked;
  }

  edit(): Collection {
    return this.read().fork();
  }
}
