/** The changes that a command makes to parts of a string. It copies only the pages that it writes, and leaves the original alone. */
import type { BinaryString } from '../../../base/resp/reply.js';
import type { StringContent } from './key-record.js';
import { LongString, STRING_PAGE_BYTES } from './long-string.js';
import { PATCH_BYTES, PATCHES_BYTES_MAX, Patch } from './patch.js';
import { LONG_VALUE_BYTES_MIN } from './record-memory.js';

export class StringDraft {
  length: number;
  /** The patches of a long string, with those of the draft. Null while there are `pages`. */
  private patch: Patch | null;
  /** The written pages of a long string, by offset. Null as long as the patches have room. */
  private pages: Map<number, Buffer> | null = null;

  constructor(private base: StringContent = '') {
    this.length = base.length;
    this.patch = typeof base === 'string' ? null : base.patch;
  }

  /** Zero after the end. */
  byteAt(index: number): number {
    const { base } = this;
    if (typeof base === 'string') return index < base.length ? base.charCodeAt(index) : 0;
    const within = index % STRING_PAGE_BYTES;
    return this.patch?.byteAt(index) ?? this.pages?.get(index - within)?.[within] ?? base.byteAt(index);
  }

  /** Flips the bits that are set in the lowest byte of `mask`. Like `write`, it may make the string longer. */
  flip(index: number, mask: number): void {
    const byte = (this.byteAt(index) ^ mask) & 255;
    const within = index % STRING_PAGE_BYTES;
    const page = this.pages?.get(index - within);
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
    const { base, patch } = this;
    if (this.pages === null && (patch?.bytes ?? 0) + PATCH_BYTES + text.length <= PATCHES_BYTES_MAX) {
      this.patch = new Patch(offset, text, patch);
      return;
    }
    this.pages ??= new Map();
    this.patch = null;
    if (patch !== null) writePatches(this.pages, base, patch);
    writePages(this.pages, base, offset, text);
  }

  /** The string with all changes so far. Later ones do not affect it. */
  toContent(): StringContent {
    const { base, length, pages, patch } = this;
    if (typeof base === 'string') return base;
    if (pages !== null) this.base = base.withPages(pages, length);
    else if (patch !== null && patch !== base.patch) this.base = base.withPatch(patch, length);
    this.pages = null;
    return this.base;
  }
}

function writePatches(pages: Map<number, Buffer>, base: LongString, { offset, older, text }: Patch): void {
  if (older !== null) writePatches(pages, base, older);
  writePages(pages, base, offset, text);
}

function writePages(pages: Map<number, Buffer>, base: LongString, offset: number, text: BinaryString): void {
  const end = offset + text.length;
  for (let start = offset - (offset % STRING_PAGE_BYTES); start < end; start += STRING_PAGE_BYTES) {
    const page = pages.get(start) ?? base.copyOut(start, Buffer.allocUnsafeSlow(STRING_PAGE_BYTES));
    pages.set(start, page);
    const from = Math.max(start, offset);
    page.write(text.slice(from - offset, start + STRING_PAGE_BYTES - offset), from - start, 'latin1');
  }
}
