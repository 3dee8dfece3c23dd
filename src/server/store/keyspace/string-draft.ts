/** The changes that a command makes to parts of a string. It copies only the pages that it writes, and leaves the original alone. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { StringContent } from './key-record.js';
import { LongString, STRING_PAGE_BYTES } from './long-string.js';
import { LONG_VALUE_BYTES_MIN } from './record-memory.js';

export class StringDraft {
  length: number;
  /** The written pages of a long string, by offset. */
  private readonly pages = new Map<number, Buffer>();

  constructor(private base: StringContent = '') {
    this.length = base.length;
  }

  /** Zero after the end. */
  byteAt(index: number): number {
    const { base } = this;
    if (typeof base === 'string') return index < base.length ? base.charCodeAt(index) : 0;
    const within = index % STRING_PAGE_BYTES;
    return this.pages.get(index - within)?.[within] ?? base.byteAt(index);
  }

  /** Flips the bits that are set in the lowest byte of `mask`. Like `write`, it may make the string longer. */
  flip(index: number, mask: number): void {
    const byte = (this.byteAt(index) ^ mask) & 255;
    const within = index % STRING_PAGE_BYTES;
    const page = this.pages.get(index - within);
    if (page !== undefined && index < this.length) page[within] = byte;
    else this.write(index, String.fromCharCode(byte));
  }

  /** Fills any gap after the end with zeros. An empty text changes nothing. */
  write(offset: number, text: BinaryString): void {
    if (text === '') return;
    const end = offset + text.length;
    this.length = Math.max(this.length, end);
    if (typeof this.base === 'string') {
      if (this.length < LONG_VALUE_BYTES_MIN) {
        this.base = this.base.slice(0, offset).padEnd(offset, '\0') + text + this.base.slice(end);
        return;
      }
      this.base = LongString.copyOf(this.base);
    }
    for (let start = offset - (offset % STRING_PAGE_BYTES); start < end; start += STRING_PAGE_BYTES) {
      const page =
        this.pages.get(start) ?? this.base.copyOut(start, Buffer.allocUnsafeSlow(STRING_PAGE_BYTES));
      this.pages.set(start, page);
      const from = Math.max(start, offset);
      page.write(text.slice(from - offset, start + STRING_PAGE_BYTES - offset), from - start, 'latin1');
    }
  }

  /** The string with all changes so far. Later ones do not affect it. */
  toContent(): StringContent {
    if (typeof this.base !== 'string' && this.pages.size > 0) {
      this.base = this.base.withPages(this.pages, this.length);
      this.pages.clear();
    }
    return this.base;
  }
}
