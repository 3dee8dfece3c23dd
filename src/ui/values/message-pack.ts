/** Reads MessagePack. It has no signature, and many short runs of bytes are valid by chance, so a value must also look like data. */
import { isUtf8 } from 'node:buffer';
import { decodeMulti, ExtData } from '@msgpack/msgpack';
import type { BinaryString } from '../../base/resp/reply.js';
import { toBinary, toBytes, toText } from '../../base/text/binary-text.js';
import { group, type Item, literal, NESTING_MAX, present } from './item.js';

/** Longer values are hardly ever valid by chance. */
const CONVINCING_BYTES = 64;
/** A shorter value is a map with a name as its first key, or has a word in it. */
const CONVINCING = /^[\x81-\x8f][\xa1-\xbf][\w$@]|^[\x81-\x9f].*[\xa3-\xbf][ -~]{3}/s;

/** Throws unless the bytes are exactly one value, and unlikely to be anything else. */
export function readMessagePack(value: BinaryString): Item {
  if (toText(value) !== null || (value.length < CONVINCING_BYTES && !CONVINCING.test(value)))
    throw new Error('The format is not certain.');
  return readOneValue(toBytes(value), unknownExtension);
}

/** `values` reads the data as further values of MessagePack. */
type ReadExtension = (type: number, data: Buffer, values: () => Item[]) => Item;

export function unknownExtension(type: number, data: Buffer): Item {
  return group('()', [data.toString('latin1')], `extension ${type}`);
}

export function readOneValue(bytes: Buffer, readExtension: ReadExtension): Item {
  if (endOfValue(bytes, 0) !== bytes.length) throw new Error('The length is wrong.');
  return present(readValues(bytes, readExtension, 0)[0]);
}

function readValues(bytes: Buffer, readExtension: ReadExtension, outerDepth: number): Item[] {
  for (let at = 0; at < bytes.length;) at = endOfValue(bytes, at);
  // The library makes an object of a map. With numbers in their place, keys keep their type and order.
  const keys: unknown[] = [];
  const decoded = decodeMulti(bytes, {
    useBigInt64: true,
    mapKeyConverter: (key) => keys.push(key) - 1,
  });
  const itemOf = (part: unknown, depth: number): Item => {
    if (depth > NESTING_MAX) throw new Error('The value is too deep.');
    const inner = (one: unknown): Item => itemOf(one, depth + 1);
    if (typeof part === 'string') return toBinary(part);
    if (part instanceof Uint8Array) return Buffer.from(part).toString('latin1');
    if (typeof part !== 'object' || part === null) return literal(String(part));
    if (part instanceof Date) return literal(part.toISOString());
    if (part instanceof ExtData) {
      const data = part.data as Uint8Array;
      const view = Buffer.from(data.buffer, data.byteOffset, data.length);
      return readExtension(part.type, view, () => readValues(view, readExtension, depth + 1));
    }
    if (Array.isArray(part)) return group('[]', part.map(inner));
    const entries = Object.entries(part).map(([at, one]) => [inner(keys[Number(at)]), inner(one)] as const);
    return { name: '', brackets: '{}', entries };
  };
  return Array.from(decoded, (one) => itemOf(one, outerDepth));
}

/** A stricter test than `CONVINCING`, for Base64: random tokens are far more common than random bytes. */
export function isBeyondChance(value: BinaryString): boolean {
  if (value.length >= CONVINCING_BYTES) return true;
  return [...value.matchAll(/[\xa2-\xbf]\w+/g)].some(({ 0: found, index }) => {
    const length = found.charCodeAt(0) - 0xa0;
    const isFirstKey = index === 1 && value < '\x90';
    return found.length > length && (isFirstKey || length >= 4);
  });
}

/** From the type 0xc4 on: the bytes that follow a type, apart from those that its length counts. */
const FIXED_BYTES = [1, 2, 4, 2, 3, 5, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, 1, 2, 4, 2, 4, 2, 4];

/**
 * The library allocates each array at its declared length, so that nested ones could take gigabytes, and it accepts strings that are not
 * UTF-8. This throws for both.
 */
function endOfValue(bytes: Buffer, start: number): number {
  let at = start;
  for (let missing = 1; missing > 0; missing--) {
    const type = bytes.readUInt8(at++);
    const fixed = FIXED_BYTES[type - 0xc4] ?? 0;
    const isExtension = type >= 0xc7 && type <= 0xc9;
    const hasLength = (type >= 0xc4 && type <= 0xc9) || (type >= 0xd9 && type <= 0xdf);
    const short = type < 0x80 || type >= 0xc0 ? 0 : type & (type < 0xa0 ? 0x0f : 0x1f);
    const length = hasLength ? bytes.readUIntBE(at, fixed - Number(isExtension)) : short;
    at += fixed;
    if (type >> 4 === 0x8 || type === 0xde || type === 0xdf) missing += 2 * length;
    else if (type >> 4 === 0x9 || type === 0xdc || type === 0xdd) missing += length;
    else {
      const isString = type >> 5 === 0b101 || (type >= 0xd9 && type <= 0xdb);
      if (isString && !isUtf8(bytes.subarray(at, at + length))) throw new Error('A string is not UTF-8.');
      at += length;
    }
  }
  if (at > bytes.length) throw new Error('The length is wrong.');
  return at;
}
