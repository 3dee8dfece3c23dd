/** Hashes, sorted sets and streams as tables, for people at a terminal. */

import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { flatReply } from '../../../base/resp/flat-reply.js';
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { formatUptime } from '../../../base/text/duration.js';
import { type FormatValue, toPrintable } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import { grouped } from '../../../cluster/api/collection-pages.js';
import type { FieldTtls } from '../../../cluster/api/field-ttls.js';
import type { CollectionType, Element } from '../../../contracts/archive/elements.js';

type Entry = readonly [id: BinaryString, words: readonly BinaryString[] | null];

const TITLES: Partial<Record<CollectionType, readonly string[]>> = {
  hash: ['FIELD', 'VALUE'],
  zset: ['MEMBER', 'SCORE'],
  stream: ['ID', 'FIELD', 'VALUE'],
};
/** Every row is padded to the longest name, so a longer one would make a table unreadable. */
const NAME_LENGTH_MAX = 200;

/** Null if the elements do not make a table. */
export function collectionTable(
  type: CollectionType,
  elements: readonly Element[],
  format: FormatValue = toPrintable,
  ttls: FieldTtls = new Map(),
): string | null {
  const titles = ttls.size > 0 ? ['FIELD', 'TTL', 'VALUE'] : TITLES[type];
  if (titles === undefined || elements.length === 0) return null;
  const rows = elements.flatMap((element) => {
    if (type === 'stream') return entryRows(element, format);
    const [name = '', value = ''] = element;
    if (ttls.size > 0) return rowsOf([toPrintable(name), ttlCell(ttls, name), format(value)]);
    // The member of a sorted set is a value, such as a job. The field of a hash is a name.
    return rowsOf([type === 'zset' ? format(name) : toPrintable(name), format(value)]);
  });
  if (rows.some((row) => row.slice(0, -1).some((cell) => cell.length > NAME_LENGTH_MAX))) return null;
  return formatTable(
    titles.map((title) => ({ title })),
    rows,
  );
}

export function ttlCell(ttls: FieldTtls, field: BinaryString): string {
  const ttlMs = ttls.get(field);
  return ttlMs === undefined ? '-' : formatUptime(ttlMs);
}

/** The reply to `command` as a table; null if it is no part of a hash, a sorted set with scores or a stream. */
export function replyTable(
  command: readonly BinaryString[],
  reply: Reply,
  format: FormatValue = toPrintable,
): string | null {
  const name = command[0]?.toUpperCase() ?? '';
  const items = flatReply(reply);
  if (!Array.isArray(items) || items.length === 0) return null;
  const { arity = 0, syntax = '' } = describedCommand(name) ?? {};
  // A key or a bound may be spelled like an option.
  const options = command.slice(syntax.startsWith('numkeys') ? 2 + Number(command[1]) : Math.abs(arity));
  const has = (option: string): boolean =>
    syntax.includes(option) && options.some((word) => word.toUpperCase() === option);
  if (name === 'HGETALL' || has('WITHVALUES'))
    return collectionTable('hash', grouped(items.flat(), 2), format);
  if (name === 'ZPOPMIN' || name === 'ZPOPMAX' || has('WITHSCORES'))
    return collectionTable('zset', grouped(items.flat(), 2), format);
  if (name === 'XRANGE' || name === 'XREVRANGE') return streamTable(items as Entry[], format);
  if (name !== 'XREAD' && name !== 'XREADGROUP') return null;
  // A map arrives as one flat list, and RESP2 has a pair for each stream.
  const streams: unknown = Array.isArray(items[0]) ? items : grouped(items, 2);
  const tables = (streams as [BinaryString, Entry[]][]).map(([key, entries]) => {
    const table = streamTable(entries, format);
    return table === null ? null : `${toPrintable(key)}:\n${table}`;
  });
  return tables.includes(null) ? null : tables.join('\n');
}

function streamTable(entries: readonly Entry[], format: FormatValue): string | null {
  // A pending entry that was deleted has no fields.
  if (entries.some(([, words]) => words === null)) return null;
  return collectionTable(
    'stream',
    entries.map(([id, words]) => [id, ...(words ?? [])]),
    format,
  );
}

/** One row for each field; the first has the id. */
function entryRows([id = '', ...words]: Element, format: FormatValue): string[][] {
  return grouped(words, 2).flatMap(([field = '', value = ''], at) =>
    rowsOf([at === 0 ? id : '', toPrintable(field), format(value)]),
  );
}

/** A cell of several lines continues in further rows. */
function rowsOf(cells: readonly string[]): string[][] {
  const columns = cells.map((cell) => cell.split('\n'));
  const length = Math.max(...columns.map((lines) => lines.length));
  return Array.from({ length }, (_, row) => columns.map((lines) => lines[row] ?? ''));
}
