/** Several texts in one value. Each follows its length, which has 7 bits a byte, the lowest first. */
import type { BinaryString } from '../../../../base/resp/reply.js';

export function packText(text: BinaryString): BinaryString {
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
  for (let at = offset; at < packed.length; ) {
    let length = 0;
    for (let shift = 0, byte = 128; byte >= 128; shift += 7, at += 1) {
      byte = packed.charCodeAt(at);
      length += (byte & 127) * 2 ** shift;
    }
    texts.push(packed.slice(at, at + length));
    at += length;
  }
  return texts;
}
