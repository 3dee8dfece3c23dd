/** Several texts in one value. Each follows its length, which has 7 bits a byte, the lowest first. */
import type { BinaryString } from '../../../../base/resp/reply.js';

const ZERO = 48;

export function packText(text: BinaryString): BinaryString {
  if (text.length < 128) return String.fromCharCode(text.length) + text;
  let head = '';
  let rest = text.length;
  for (; rest >= 128; rest >>>= 7) head += String.fromCharCode((rest & 127) | 128);
  return head + String.fromCharCode(rest) + text;
}

export function packTexts(texts: readonly BinaryString[]): BinaryString {
  let packed = '';
  for (const text of texts) packed += packText(text);
  return packed;
}

export function unpackTexts(packed: BinaryString, offset = 0): BinaryString[] {
  const texts: BinaryString[] = [];
  for (let at = offset; at < packed.length;) {
    let length = 0;
    for (let scale = 1, byte = 128; byte >= 128; scale *= 128, at += 1) {
      byte = packed.charCodeAt(at);
      length += (byte & 127) * scale;
    }
    texts.push(packed.slice(at, at + length));
    at += length;
  }
  return texts;
}

/** A count that was packed in decimal; 0 for an empty text. Unlike `Number`, it needs no call into the runtime. */
export function countIn(text: BinaryString): number {
  let count = 0;
  for (let at = 0; at < text.length; at += 1) count = 10 * count + (text.charCodeAt(at) - ZERO);
  return count;
}
