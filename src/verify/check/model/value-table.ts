/** Numbers the values of a key group and keeps one object for equal collections, so that states are cheap to compare. */
import type { BinaryString } from '../../../base/resp/reply.js';

export type CollectionType = 'list' | 'hash' | 'set' | 'sorted set' | 'stream';

export interface Collection {
  readonly type: CollectionType;
  /** Never empty. The commands of each type keep them in one form, so that equal collections have equal items. */
  readonly items: readonly BinaryString[];
}

/** Upper estimates of the memory for a collection, and for each item in it. */
const COLLECTION_BYTES = 200;
const ITEM_BYTES = 16;

export class ValueTable {
  private readonly numbers = new Map<BinaryString | Collection | null, number>();
  private readonly collections = new Map<string, Collection>();
  private newBytes = 0;

  numberOf(value: BinaryString | Collection | null): number {
    const known = this.numbers.get(value);
    if (known !== undefined) return known;
    this.numbers.set(value, this.numbers.size);
    return this.numbers.size - 1;
  }

  collection(type: CollectionType, items: readonly BinaryString[]): Collection {
    for (const item of items) if (!this.numbers.has(item)) this.newBytes += item.length;
    const name = `${type} ${items.map((item) => this.numberOf(item)).join()}`;
    const known = this.collections.get(name);
    if (known !== undefined) return known;
    const collection = { type, items };
    this.collections.set(name, collection);
    this.newBytes += COLLECTION_BYTES + ITEM_BYTES * items.length;
    return collection;
  }

  /** An estimate of the memory that collections have taken since the last call. */
  takeNewBytes(): number {
    const bytes = this.newBytes;
    this.newBytes = 0;
    return bytes;
  }
}
