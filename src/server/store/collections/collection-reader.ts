/** Reads a packed collection a page at a time, from bytes that arrive in pieces. */
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { Collection } from './collection.js';
import { checkEntry } from './entry.js';
import { PAGE_BYTES } from './page.js';

export class CollectionReader {
  private readonly collection = new Collection();

  /** `reader` is at the beginning of the packed form. */
  constructor(
    reader: PayloadReader,
    private readonly packedBytes: number,
  ) {
    if (packedBytes < 2) reader.fail('a collection is empty');
    this.collection.layout = reader.readByte();
  }

  /** Returns the collection after its last page. If the reader throws, nothing was taken from it. */
  readPage(reader: PayloadReader): Collection | null {
    const { collection } = this;
    const start = reader.position;
    const last = start + this.packedBytes - collection.packedBytes;
    let end = start;
    while (end < last) {
      checkEntry(reader);
      if (reader.position > last) reader.fail('an entry exceeds its collection');
      if (end > start && reader.position - start > PAGE_BYTES) break;
      end = reader.position;
    }
    reader.position = end;
    collection.appendPacked(reader.bytes.subarray(start, end));
    return end === last ? collection : null;
  }
}
