/** A value: a collection as a table, a string as lines of text. */

import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { quote } from '../../../../base/text/printable.js';
import { BLANK, type Line, type Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { grouped } from '../../../../cluster/api/collection-pages.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import { ttlCell } from '../../../cli/keys/collection-table.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Pager } from '../../control/keys/pager.js';
import { fittedNames, lineOf, shortName } from '../../model/keys/key-name.js';
import type { StreamGroup } from '../../model/keys/page.js';
import { groupRows } from '../../model/keys/stream-pages.js';
import { cellLines, decodedCell } from './readable-cells.js';
import { MARK_COLUMNS, marked, tableLines } from './table.js';

const TITLES = {
  hash: ['FIELD', 'VALUE'],
  list: ['INDEX', 'VALUE'],
  set: ['MEMBER'],
  zset: ['MEMBER', 'SCORE'],
  stream: ['ID', 'FIELDS'],
  none: [''],
} as const;
/** More words of a stream's entry do not fit into a line. */
const STREAM_WORDS_MAX = 100;
const TTL_COLUMNS = 9;

interface ValueLayout {
  readonly width: number;
  readonly rows: number;
  /** Beside the tree, no row is selected. */
  readonly isPreview: boolean;
  /** Whether elements are decoded. Beside the tree, those of a hash or list are also indented in place. */
  readonly isPretty?: boolean;
}

export function valueLines(pager: Pager, layout: ValueLayout, glyphs: Glyphs): readonly Line[] {
  const groups = groupLines(pager.page?.groups ?? [], groupRows(pager.page, layout.rows));
  return [...groups, ...elementLines(pager, { ...layout, rows: layout.rows - groups.length }, glyphs)];
}

/** If there are more groups than rows, the last row counts the others. */
function groupLines(groups: readonly StreamGroup[], rows: number): readonly Line[] {
  return groups.slice(0, rows).map(({ consumers, lag, name, pending }, at): Line => {
    if (at === rows - 1 && groups.length > rows)
      return [
        { text: `  ${formatCount(groups.length - at, 'more group')}; XINFO GROUPS lists all`, dim: true },
      ];
    return [
      { text: '  group ', dim: true },
      { text: `${shortName(name, 24)}  ` },
      {
        text: `lag ${lag === null ? 'unknown' : formatNumber(lag)}`,
        colour: lag === 0 ? undefined : 'yellow',
      },
      { text: `, ${formatNumber(pending)} pending, ${formatCount(consumers, 'consumer')}` },
    ];
  });
}

function elementLines(
  pager: Pager,
  { isPretty = false, isPreview, rows, width }: ValueLayout,
  glyphs: Glyphs,
): readonly Line[] {
  const type = pager.page?.details?.type ?? 'string';
  const screen = isPreview ? { top: 0, rows: pager.page?.rows.slice(0, rows) ?? [] } : pager.screen(rows);
  const selected = isPreview ? null : pager.selected - screen.top;
  if (type === 'string') {
    const lines = screen.rows.map(([text = ''], at) => pager.page?.lines?.[screen.top + at] ?? [{ text }]);
    return [BLANK, ...lines.map((line, at) => marked(line, at === selected, glyphs))];
  }
  const [first, second]: readonly [string, string?] = TITLES[type];
  const cells = screen.rows.map((row) => wordsOf(type, row, isPretty).map((text): Span => ({ text })));
  const ttls = pager.page?.ttls;
  const ttlColumns = ttls === undefined ? 0 : TTL_COLUMNS;
  const room = width - MARK_COLUMNS - ttlColumns;
  const widest = Math.max(first.length, ...cells.map(([name]) => textWidth(name?.text ?? '')));
  const left = second === undefined ? room : Math.min(widest + 3, Math.floor(room / 2));
  const columns = [
    { title: first, width: left },
    ...(ttls === undefined ? [] : [{ title: 'TTL', width: ttlColumns }]),
    ...(second === undefined ? [] : [{ title: second, width: room - left }]),
  ];
  const firsts = screen.rows.map(([name = '']) => name);
  const names = fittedNames(firsts, left - 1, glyphs.ellipsis);
  const named = cells.map((row, at) => [
    { text: (isPretty ? decodedCell(firsts[at] ?? '') : null) ?? names[at] ?? '' },
    ...(ttls === undefined ? [] : [{ text: ttlCell(ttls, firsts[at] ?? '') }]),
    ...row.slice(1),
  ]);
  const table = tableLines(columns, named, selected, glyphs);
  return isPretty && isPreview && second === 'VALUE'
    ? withJson(table, screen.rows, MARK_COLUMNS + left + ttlColumns, rows)
    : table;
}

/** Replaces the last cell, which begins at `column`, where it is in a known format. */
function withJson(
  table: readonly Line[],
  elements: readonly Element[],
  column: number,
  rows: number,
): readonly Line[] {
  const lines: Line[] = [];
  for (const [at, line] of table.entries()) {
    if (lines.length > rows) break;
    const value = elements[at - 1]?.[1] ?? '';
    const json = cellLines(value);
    const [first = line.slice(-1), ...others] = json?.slice(0, rows) ?? [];
    lines.push(
      [...line.slice(0, -1), ...first],
      ...others.map((other) => [{ text: ' '.repeat(column) }, ...other]),
    );
  }
  return lines;
}

function wordsOf(type: keyof typeof TITLES, row: Element, isPretty: boolean): readonly string[] {
  const decoded = (word: string): string | null => (isPretty ? decodedCell(word) : null);
  if (type !== 'stream') return row.map((word) => decoded(word) ?? lineOf(word));
  const fields = grouped(row.slice(1, 1 + STREAM_WORDS_MAX), 2).map((pair) =>
    pair.map((word) => decoded(word) ?? streamWord(word)).join('='),
  );
  return [row[0] ?? '', fields.join('  ')];
}

/** Quotes a word that contains what separates the words of an entry. */
function streamWord(word: string): string {
  const text = lineOf(word);
  return !text.startsWith('"') && /=| {2}/.test(text) ? quote(text) : text;
}
