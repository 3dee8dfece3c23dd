/** Reads the value of a key a page at a time, whatever type it has at the moment. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { compareNaturally } from '../../../../base/text/natural-order.js';
import { readElements, type Send } from '../../../../cluster/api/collection-pages.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import { type KeyDetails, readDetails } from './key-details.js';
import type { Page, PageReader } from './page.js';
import { JSON_BYTES_MAX, jsonPages, textPage } from './text-pages.js';

const PAGE_ELEMENTS_MAX = 100;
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
    if (number === 0) {
      const fitting = (PAGE_BYTES * size) / Number(await send(['MEMORY', 'USAGE', key]));
      pageElements = Math.min(Math.ceil(fitting) || 1, PAGE_ELEMENTS_MAX);
    }
    if (type === 'list' || type === 'zset') {
      const start = number * pageElements;
      const { elements } = await readElements(send, key, type, String(start), pageElements);
      const count = Math.max(1, Math.ceil(size / pageElements));
      const rows = elements.map((words, at) => (type === 'list' ? [String(start + at), ...words] : words));
      return { rows, next: number + 1 < count ? '0' : null, count, isNamed: true, details };
    }
    const { elements, next } = await readElements(send, key, type, cursor, pageElements);
    return { rows: type === 'stream' ? elements : elements.toSorted(byName), next, isNamed: true, details };
  };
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
