/** Keys and values as bytes within a larger buffer, such as a log entry. */
import { copyBytes } from '../../../base/bytes/copy-bytes.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { hashBytes } from './key-hash.js';

/** Up to this length, writing characters one by one beats the call into the runtime. */
const SHORT_KEY_LENGTH_MAX = 24;
const SCRATCH_BYTES = 1024;

const scratch = Buffer.alloc(SCRATCH_BYTES);
/** What `scratch` holds. A command looks up its key several times. */
let latest: { readonly text: BinaryString; readonly key: KeyBytes } | null = null;

/** `length` bytes of `bytes`, from `start` on. Costs less than a view of them. */
export interface ByteRange {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly length: number;
}

export function copyRange({ bytes, length, start }: ByteRange, target: Uint8Array, to: number): void {
  copyBytes(bytes, start, start + length, target, to);
}

export class KeyBytes implements ByteRange {
  hash: number;

  constructor(
    public bytes: Uint8Array,
    public start: number,
    public length: number,
  ) {
    this.hash = hashBytes(bytes, start, length);
  }

  /** Becomes another key. Only for the one who has made this object. */
  moveTo(bytes: Uint8Array, start: number, length: number): void {
    this.bytes = bytes;
    this.start = start;
    this.length = length;
    this.hash = hashBytes(bytes, start, length);
  }

  /** The key is all of `text` from `start` on. Valid only until the next call: short keys share one buffer. */
  static of(text: BinaryString, start = 0): KeyBytes {
    if (latest !== null && latest.text === text && latest.key.start === start) return latest.key;
    const { length } = text;
    const bytes = length <= SCRATCH_BYTES ? scratch : Buffer.allocUnsafeSlow(length);
    if (length > SHORT_KEY_LENGTH_MAX) bytes.write(text, 0, length, 'latin1');
    else for (let at = 0; at < length; at += 1) bytes[at] = text.charCodeAt(at);
    const key = new KeyBytes(bytes, start, length - start);
    if (bytes === scratch) latest = { text, key };
    return key;
  }
}
