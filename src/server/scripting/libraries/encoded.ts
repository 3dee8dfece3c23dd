/** The bytes that an encoder has produced so far. One instance serves all calls of a library, which never nest. */

import { copyBytes } from '../../../base/bytes/copy-bytes.js';
import { countBytes } from '../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { ENCODED_BYTES_MAX, encodedTooLong } from '../limits.js';
import type { Stack } from '../machine/stack.js';

const INITIAL_BYTES = 16 * 1024;
/** A power of two. */
const COUNTED_BYTES = 128;

export class Encoded {
  private readonly initial = Buffer.allocUnsafeSlow(INITIAL_BYTES);
  /** `claim` may replace it. */
  bytes = this.initial;
  length = 0;

  clear(): void {
    this.bytes = this.initial;
    this.length = 0;
  }

  /** Appends `count` bytes for the caller to fill, and returns their offset. */
  claim(count: number): number {
    const start = this.length;
    const end = start + count;
    // Counting each single byte would take longer than adding it.
    if ((start ^ end) >= COUNTED_BYTES) countBytes(Math.max(count, COUNTED_BYTES));
    if (end > this.bytes.length) {
      if (end > ENCODED_BYTES_MAX) throw encodedTooLong();
      const grown = Buffer.allocUnsafeSlow(Math.min(ENCODED_BYTES_MAX, 2 * end));
      this.bytes.copy(grown, 0, 0, start);
      this.bytes = grown;
    }
    this.length = end;
    return start;
  }

  addByte(byte: number): void {
    const at = this.claim(1);
    this.bytes[at] = byte;
  }

  /** For short texts. */
  addText(text: BinaryString): void {
    const start = this.claim(text.length);
    for (let at = 0; at < text.length; at += 1) this.bytes[start + at] = text.charCodeAt(at);
  }

  addRange(source: Buffer, start: number, length: number): void {
    const at = this.claim(length);
    copyBytes(source, start, start + length, this.bytes, at);
  }

  /** Pushes the bytes as the one result of a native function. */
  finish(lua: Stack): number {
    lua.pushText(this.bytes.subarray(0, this.length));
    this.clear();
    return 1;
  }
}
