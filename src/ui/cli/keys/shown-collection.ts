/** Reads a collection of any size, or its beginning, and shows it as text or JSON. */

import type { BinaryString } from '../../../base/resp/reply.js';
import { replyText } from '../../../base/resp/reply-text.js';
import { toJsonField } from '../../../base/text/binary-text.js';
import { toPrintable } from '../../../base/text/printable.js';
import { isOperatingError } from '../../../cluster/api/client-error.js';
import {
  type ElementPage,
  grouped,
  readElements,
  type Send,
  SIZE_COMMANDS,
} from '../../../cluster/api/collection-pages.js';
import { type FieldTtls, readFieldTtls } from '../../../cluster/api/field-ttls.js';
import type { KeyReader } from '../../../cluster/api/keys.js';
import { type CollectionType, type Element, isCollectionType } from '../../../contracts/archive/elements.js';

export interface ShownCollection {
  readonly type: CollectionType;
  /** The number of all elements. */
  readonly size: number;
  /** A field and its value, a member and its score, an id with its fields and values, or a single word. */
  readonly elements: readonly Element[];
  readonly ttls: FieldTtls;
}

const PAGE_SIZE = 100;
/** The size of the page that follows one with small elements. */
const LARGE_PAGE_SIZE = 2000;
const SMALL_ELEMENT_BYTES = 512;
/** For a person, reading stops after the page that exceeds this. */
const SHOWN_BYTES_MAX = 16 * 1024 * 1024;

export interface Extent {
  /** The number of elements. */
  readonly limit: number;
  /** Very long elements may then end the reading earlier. */
  readonly isReadByPerson: boolean;
  /** The times to live of a hash's fields are not shown, which spares a request for each page. */
  readonly skipsTtls?: boolean;
}

/** Up to `limit` elements. Null if the key holds no collection. Pages are read one after the other, not at one moment. */
export async function readCollection(
  keys: KeyReader,
  key: BinaryString,
  { isReadByPerson, limit, skipsTtls = false }: Extent,
): Promise<ShownCollection | null> {
  const type = replyText(await keys.send(['TYPE', key]));
  if (!isCollectionType(type)) return null;
  const size = Number(await keys.send([SIZE_COMMANDS[type], key]));
  const elements: Element[] = [];
  const ttls = new Map<BinaryString, number>();
  const send: Send = (command) => keys.send(command);
  const bytesMax = isReadByPerson ? SHOWN_BYTES_MAX : Number.POSITIVE_INFINITY;
  let [bytes, pageSize] = [0, PAGE_SIZE];
  for (let next: BinaryString | null = '0'; next !== null && elements.length < limit && bytes < bytesMax;) {
    const start: BinaryString = next;
    const read = (count: number): Promise<ElementPage> =>
      readElements(send, key, type, start, Math.min(count, limit - elements.length));
    // Small elements may be followed by some that are too large for such a page.
    const page = await read(pageSize).catch((error: unknown) => {
      if (pageSize === PAGE_SIZE || !isOperatingError(error)) throw error;
      return read(PAGE_SIZE);
    });
    let pageBytes = 0;
    for (const element of page.elements) {
      elements.push(element);
      for (const word of element) pageBytes += word.length;
    }
    if (type === 'hash' && !skipsTtls)
      for (const [field, ttlMs] of await readFieldTtls(send, key, page.elements)) ttls.set(field, ttlMs);
    bytes += pageBytes;
    const isSmall = pageBytes < page.elements.length * SMALL_ELEMENT_BYTES;
    pageSize = isSmall && !isReadByPerson ? LARGE_PAGE_SIZE : PAGE_SIZE;
    next = page.next;
  }
  return size === 0 && type !== 'stream' ? null : { type, size, elements: elements.slice(0, limit), ttls };
}

/** Its words between tabs. A word that contains a tab or a line break is quoted. */
export function elementText(element: Element): string {
  return element.map(toPrintable).join('\t');
}

export function collectionToJson({ elements, size, ttls, type }: ShownCollection): Record<string, unknown> {
  const toJson = (element: Element): object => {
    const ttlMs = ttls.get(element[0] ?? '');
    return { ...elementToJson(type, element), ...(ttlMs !== undefined && { ttlMs }) };
  };
  return { type, size, elements: elements.map(toJson) };
}

/** Names are never keys of an object: they may be binary, or `__proto__`. A score is text, as JSON has no infinity. */
export function elementToJson(type: CollectionType, [first = '', ...rest]: Element): object {
  switch (type) {
    case 'hash':
      return { ...toJsonField('field', first), ...toJsonField('value', rest[0] ?? '') };
    case 'list':
      return toJsonField('value', first);
    case 'set':
      return toJsonField('member', first);
    case 'zset':
      return { ...toJsonField('member', first), score: rest[0] };
    case 'stream':
      return { id: first, fields: grouped(rest, 2).map((pair) => elementToJson('hash', pair)) };
  }
}
