/** Reads the value of a key a page at a time, whatever type it has at the moment. */

import type { BinaryString } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { toText } from '../../../../base/text/binary-text.js';
import { compareNaturally } from '../../../../base/text/natural-order.js';
import { readElements, type Send } from '../../../../cluster/api/collection-pages.js';
import { readFieldTtls } from '../../../../cluster/api/field-ttls.js';
import {
  type CollectionType,
  type Element,
  isCollectionType,
} from '../../../../contracts/archive/elements.js';
import { type KeyDetails, readDetails } from './key-details.js';
import type { Page, PageReader } from './page.js';
import { readGroups, streamPage } from './stream-pages.js';
import { JSON_BYTES_MAX, jsonPages, textPage } from './text-pages.js';

const PAGE_ELEMENTS_MAX = 100;
const SEARCHED_AT_ONCE = 1000;
/** Large elements make a page shorter, so that it fits a reply and is cheap to read again. */
const PAGE_BYTES = 1024 * 1024;

export function valuePages(
  send: Send,
  key: BinaryString,
  columns: () => number,
  isPretty = (): boolean => true,
): PageReader {
  let firstType: KeyDetails['type'] = 'none';
  let pageElements = PAGE_ELEMENTS_MAX;
  const stringPage = stringPages(send, key, columns, isPretty);
  return async ({ cursor, number }) => {
    const details = await readDetails(send, key);
    const { size, type } = details;
    if (number === 0) firstType = type;
    // The cursor of one type means nothing to another, so reading starts over.
    if (type === 'none' || type !== firstType) return { rows: [], next: null, count: 1, details };
    if (type === 'string') return { ...(await stringPage(size, number)), details };
    // Only the first page sets the length, or later ones would shift while the user reads them.
    if (number === 0) pageElements = Math.min(await fittingElements(send, key, size), PAGE_ELEMENTS_MAX);
    if (type === 'stream') {
      const [page, groups] = await Promise.all([
        streamPage(send, key, cursor, pageElements),
        readGroups(send, key),
      ]);
      return { ...page, groups, isNamed: true, details };
    }
    if (type === 'list' || type === 'zset') {
      const { rows } = await readRows(send, key, type, String(number * pageElements), pageElements);
      const count = Math.max(1, Math.ceil(size / pageElements));
      return { rows, next: number + 1 < count ? '0' : null, count, isNamed: true, details };
    }
    const { next, rows } = await readRows(send, key, type, cursor, pageElements);
    return withTtls(send, key, { rows: rows.toSorted(byName), next, isNamed: true, details });
  };
}

/** The elements of a collection that contain the text, in capitals or not. A page reads on until it is full. */
export function matchingPages(send: Send, key: BinaryString, text: string): PageReader {
  const wanted = text.toLowerCase();
  const contains = (word: BinaryString): boolean => (toText(word) ?? word).toLowerCase().includes(wanted);
  let firstType: KeyDetails['type'] = 'none';
  return async ({ cursor, number, signal }) => {
    const details = await readDetails(send, key);
    const { size, type } = details;
    if (number === 0) firstType = type;
    if (!isCollectionType(type) || type !== firstType) return { rows: [], next: null, count: 1, details };
    const count = Math.min(await fittingElements(send, key, size), SEARCHED_AT_ONCE);
    const rows: Element[] = [];
    let next: string | null = cursor;
    while (next !== null && rows.length < Math.min(count, PAGE_ELEMENTS_MAX)) {
      signal?.throwIfAborted();
      const part: Rows = await readRows(send, key, type, next, count);
      // The index of an item is not part of it.
      rows.push(...part.rows.filter((row) => row.slice(type === 'list' ? 1 : 0).some(contains)));
      next = part.next;
    }
    return withTtls(send, key, {
      rows: type === 'hash' || type === 'set' ? rows.sort(byName) : rows,
      next,
      isNamed: true,
      details,
    });
  };
}

async function withTtls(send: Send, key: BinaryString, page: Page): Promise<Page> {
  const ttls = page.details?.type === 'hash' ? await readFieldTtls(send, key, page.rows) : null;
  return ttls === null || ttls.size === 0 ? page : { ...page, ttls };
}

type Rows = Pick<Page, 'next' | 'rows'>;

async function readRows(
  send: Send,
  key: BinaryString,
  type: CollectionType,
  cursor: string,
  count: number,
): Promise<Rows> {
  if (type === 'stream') return streamPage(send, key, cursor, count);
  const { elements, next } = await readElements(send, key, type, cursor, count);
  return {
    rows: type === 'list' ? elements.map((words, at) => [String(Number(cursor) + at), ...words]) : elements,
    next,
  };
}

async function fittingElements(send: Send, key: BinaryString, size: number): Promise<number> {
  return Math.ceil((PAGE_BYTES * size) / Number(await send(['MEMORY', 'USAGE', key]))) || 1;
}

/** A row without its field, index, score or ID; undefined unless it is an element of a collection. */
export function elementValue(
  type: KeyDetails['type'] | undefined,
  row: Element | undefined,
): BinaryString | undefined {
  if (type === undefined || type === 'string') return undefined;
  return type === 'set' || type === 'zset' ? row?.[0] : row?.slice(1).join('\n');
}

function stringPages(
  send: Send,
  key: BinaryString,
  columns: () => number,
  isPretty: () => boolean,
): (size: number, number: number) => Promise<Page> {
  let last = { value: '', json: jsonPages([]) };
  const read = async (start: number, end: number): Promise<BinaryString> =>
    replyText(await send(['GETRANGE', key, String(start), String(end - 1)]));
  return async (size, number) => {
    if (!isPretty() || size > JSON_BYTES_MAX) return textPage(read, size, number, columns());
    const value = await read(0, JSON_BYTES_MAX);
    if (value !== last.value) last = { value, json: jsonPages([value]) };
    return (
      last.json(columns()) ??
      textPage(async (start, end) => value.slice(start, end), value.length, number, columns())
    );
  };
}

function byName([one = '']: Element, [other = '']: Element): number {
  return compareNaturally(one, other);
}
