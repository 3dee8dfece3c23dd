/**
 * The content of a collection as clients see it, with nothing of how an engine lays it out. Each element is a list of words:
 *
 * | type   | words                                                                                 |
 * | ------ | ------------------------------------------------------------------------------------- |
 * | hash   | field, value, and its expiry time if it has one                                       |
 * | list   | element                                                                               |
 * | set    | member                                                                                |
 * | zset   | score, member                                                                         |
 * | stream | first for each group: `group`, name                                                   |
 * |        | and its consumers: `consumer`, group, name                                            |
 * |        | and its pending entries: `pending`, group, id, consumer, deliveries, time of the last |
 * |        | then the entries: `entry`, id, field, value …                                         |
 * |        | then once: `state`, last id, entries added, highest deleted id                        |
 * |        | last for each group: `position`, group, last delivered id, entries read or -1         |
 *
 * Packed, an element is its number of words, and each word after its length.
 */

import { readList } from '../../base/bytes/composite-fields.js';
import { PayloadReader } from '../../base/bytes/payload-reader.js';
import { formatDouble } from '../../base/resp/double.js';
import type { BinaryString } from '../../base/resp/reply.js';

/** As TYPE answers them. The positions are stored: never reorder. */
export const COLLECTION_TYPES = ['hash', 'list', 'set', 'zset', 'stream'] as const;
export type CollectionType = (typeof COLLECTION_TYPES)[number];

export type Element = readonly BinaryString[];

const WORDS = { hash: 2, list: 1, set: 1, zset: 2 } as const;
const STREAM_WORDS: ReadonlyMap<string, number> = new Map(
  Object.entries({ group: 2, consumer: 3, pending: 6, state: 4, position: 4 }),
);

export function isCollectionType(type: string): type is CollectionType {
  return COLLECTION_TYPES.some((known) => known === type);
}

export function packElement(element: Element): BinaryString {
  let packed = countText(element.length);
  for (const word of element) packed += countText(word.length) + word;
  return packed;
}

/** Throws `MalformedBytesError` unless `packed` are whole elements of that type. */
export function unpackElements(type: CollectionType, packed: BinaryString): readonly Element[] {
  const reader = new PayloadReader(Buffer.from(packed, 'latin1'));
  const elements: Element[] = [];
  while (reader.position < packed.length) {
    const element = readList(reader, () => reader.readString());
    if (!isElementOf(type, element)) reader.fail(`an element of a ${type} has the wrong form`);
    elements.push(element);
  }
  return elements;
}

function isElementOf(type: CollectionType, element: Element): boolean {
  const { 0: kind = '', length } = element;
  if (type !== 'stream')
    return length === WORDS[type] || (type === 'hash' && length === 3 && /^\d+$/.test(element[2] ?? ''));
  return kind === 'entry' ? length >= 4 && length % 2 === 0 : length === STREAM_WORDS.get(kind);
}

/** As `PayloadReader` reads it. */
function countText(count: number): BinaryString {
  return count < 128
    ? String.fromCharCode(count)
    : String.fromCharCode(128 + (count % 128)) + countText(count >>> 7);
}

/** An archive spells a score with 17 digits. People get the digits of a reply. */
export function withShortScores(type: CollectionType, elements: readonly Element[]): readonly Element[] {
  if (type !== 'zset') return elements;
  return elements.map(([score = '', member = '']) => [
    score.endsWith('inf') ? score : formatDouble(Number(score)),
    member,
  ]);
}
