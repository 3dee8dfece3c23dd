/**
 * The stored form of an entry: a count, which is twice the length of the key, plus 1 if the value is not empty; in that
 * case the length of the value, as a second count; the key; the value. Counts are those of `PayloadReader`.
 */
import { asBuffer } from '../../../base/bytes/as-buffer.js';
import { latin1Text } from '../../../base/bytes/latin1-text.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import type { BinaryString } from '../../../base/resp/reply.js';

/** Up to this length, writing characters one by one beats the call into the runtime. */
const SHORT_WRITE_LENGTH_MAX = 24;
/** So many bytes are exact in a double. */
const PREFIX_BYTES = 6;

/** The parts of the entry that was located last. Sharing them saves an object for each entry. */
const located = { keyStart: 0, valueStart: 0, end: 0 };

export function entryBytes(keyLength: number, valueLength: number): number {
  const keyBytes = countBytes(2 * keyLength) + keyLength;
  return valueLength === 0 ? keyBytes : keyBytes + countBytes(valueLength) + valueLength;
}

export function writeEntry(bytes: Buffer, offset: number, key: BinaryString, value: BinaryString): void {
  let at = writeCount(bytes, offset, 2 * key.length + (value === '' ? 0 : 1));
  if (value !== '') at = writeCount(bytes, at, value.length);
  writeText(bytes, at, key);
  writeText(bytes, at + key.length, value);
}

/** Returns false, and changes nothing, unless the entry's value has the same length. */
export function overwriteValue(bytes: Buffer, offset: number, value: BinaryString): boolean {
  const { valueStart, end } = locate(bytes, offset);
  if (end - valueStart !== value.length) return false;
  writeText(bytes, valueStart, value);
  return true;
}

/** Moves past an entry that may be damaged. All other functions trust their bytes. */
export function checkEntry(reader: PayloadReader): void {
  const start = reader.position;
  const head = reader.readCount();
  const valueLength = head & 1 ? reader.readCount() : 0;
  reader.pass((head >>> 1) + valueLength);
  if (reader.position - start !== entryBytes(head >>> 1, valueLength)) reader.fail('padded entry');
}

/** The offset that is `count` entries after `offset`. */
export function skipEntries(bytes: Buffer, offset: number, count: number): number {
  let at = offset;
  for (let left = count; left > 0; left -= 1) {
    const head = bytes[at] as number;
    if ((head & 129) === 0) at += 1 + (head >> 1);
    else {
      const next = bytes[at + 1] as number;
      at = (head | next) < 128 ? at + 2 + (head >> 1) + next : locate(bytes, at).end;
    }
  }
  return at;
}

export function countEntries(bytes: Buffer, start: number, end: number): number {
  let count = 0;
  for (let at = start; at < end; at = skipEntries(bytes, at, 1)) count += 1;
  return count;
}

export function readKey(bytes: Buffer, offset: number): BinaryString {
  const { keyStart, valueStart } = locate(bytes, offset);
  return latin1Text(bytes, keyStart, valueStart);
}

/** The values of whole entries, without a copy. */
export function* valuesIn(entries: Uint8Array): Iterable<Buffer> {
  const bytes = asBuffer(entries);
  for (let at = 0; at < bytes.length;) {
    const { end, valueStart } = locate(bytes, at);
    at = end;
    yield bytes.subarray(valueStart, end);
  }
}

export function readValue(bytes: Buffer, offset: number): BinaryString {
  const { valueStart, end } = locate(bytes, offset);
  return latin1Text(bytes, valueStart, end);
}

/** Negative if the key of the entry is less than `key`, 0 if it is equal, and positive otherwise. */
export function compareKey(bytes: Buffer, offset: number, key: BinaryString): number {
  const { keyStart, valueStart } = locate(bytes, offset);
  const length = valueStart - keyStart;
  const shared = Math.min(length, key.length);
  for (let at = 0; at < shared; at += 1) {
    const difference = (bytes[keyStart + at] as number) - key.charCodeAt(at);
    if (difference !== 0) return difference;
  }
  return length - key.length;
}

/** The first bytes of a key as a number. Keys with different prefixes compare as these do. */
export function prefixOf(key: BinaryString): number {
  let prefix = 0;
  for (let at = 0; at < PREFIX_BYTES; at += 1)
    prefix = prefix * 256 + (at < key.length ? key.charCodeAt(at) : 0);
  return prefix;
}

/** The same for the key of an entry. */
export function readPrefix(bytes: Buffer, offset: number): number {
  const { keyStart, valueStart } = locate(bytes, offset);
  let prefix = 0;
  for (let at = keyStart; at < keyStart + PREFIX_BYTES; at += 1)
    prefix = prefix * 256 + (at < valueStart ? (bytes[at] as number) : 0);
  return prefix;
}

/** Compares from the end, because names tend to begin alike. */
export function hasKey(bytes: Buffer, offset: number, key: BinaryString): boolean {
  if (readCount(bytes, offset) >> 1 !== key.length) return false;
  const { keyStart } = locate(bytes, offset);
  let at = key.length - 1;
  while (at >= 0 && bytes[keyStart + at] === key.charCodeAt(at)) at -= 1;
  return at < 0;
}

function locate(bytes: Buffer, offset: number): Readonly<typeof located> {
  const head = readCount(bytes, offset);
  const afterHead = offset + countBytes(head);
  const valueLength = head & 1 ? readCount(bytes, afterHead) : 0;
  located.keyStart = head & 1 ? afterHead + countBytes(valueLength) : afterHead;
  located.valueStart = located.keyStart + (head >> 1);
  located.end = located.valueStart + valueLength;
  return located;
}

function countBytes(count: number): number {
  return count < 128 ? 1 : Math.ceil((32 - Math.clz32(count)) / 7);
}

function readCount(bytes: Buffer, offset: number): number {
  let byte = bytes[offset] as number;
  let count = byte & 127;
  for (let place = 1; byte >= 128; place += 1) {
    byte = bytes[offset + place] as number;
    count |= (byte & 127) << (7 * place);
  }
  return count;
}

function writeCount(bytes: Buffer, offset: number, count: number): number {
  let at = offset;
  let rest = count;
  for (; rest >= 128; rest >>>= 7, at += 1) bytes[at] = (rest & 127) | 128;
  bytes[at] = rest;
  return at + 1;
}

function writeText(bytes: Buffer, offset: number, text: BinaryString): void {
  const { length } = text;
  if (length > SHORT_WRITE_LENGTH_MAX) bytes.write(text, offset, length, 'latin1');
  else for (let at = 0; at < length; at += 1) bytes[offset + at] = text.charCodeAt(at);
}
