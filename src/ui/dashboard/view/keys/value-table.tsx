/** An opened value: a collection as a table, a string as lines of text. */
import type { ReactElement } from 'react';
import { quote } from '../../../../base/text/printable.js';
import type { Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { grouped } from '../../../../cluster/api/collection-pages.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import type { Pager } from '../../control/keys/pager.js';
import { fittedNames, lineOf } from '../../model/keys/key-name.js';
import { useTheme } from '../theme.js';
import { MARK_COLUMNS, Table } from './table.js';

const TITLES = {
  hash: ['FIELD', 'VALUE'],
  list: ['INDEX', 'VALUE'],
  set: ['MEMBER'],
  zset: ['MEMBER', 'SCORE'],
  stream: ['ID', 'FIELDS'],
  string: [''],
  none: [''],
} as const;
/** More words of a stream's entry do not fit into a line. */
const STREAM_WORDS_MAX = 100;

interface ValueTableProps {
  readonly pager: Pager;
  readonly width: number;
  readonly rows: number;
}

export function ValueTable({ pager, rows, width }: ValueTableProps): ReactElement {
  const { glyphs } = useTheme();
  const type = pager.page?.details?.type ?? 'string';
  const [first, second]: readonly [string, string?] = TITLES[type];
  const screen = pager.screen(rows);
  const cells = screen.rows.map((row) => wordsOf(type, row).map((text): Span => ({ text })));
  const room = width - MARK_COLUMNS;
  const widest = Math.max(first.length, ...cells.map(([name]) => textWidth(name?.text ?? '')));
  const left = second === undefined ? room : Math.min(widest + 3, Math.floor(room / 2));
  const columns = [
    { title: first, width: left },
    ...(second === undefined ? [] : [{ title: second, width: room - left }]),
  ];
  const firsts = screen.rows.map(([name = '']) => name);
  const names = type === 'string' ? firsts : fittedNames(firsts, left - 1, glyphs.ellipsis);
  const named = cells.map((row, at) => [{ text: names[at] ?? '' }, ...row.slice(1)]);
  return <Table columns={columns} rows={named} selected={pager.selected - screen.top} />;
}

function wordsOf(type: keyof typeof TITLES, row: Element): readonly string[] {
  if (type === 'string') return row;
  if (type !== 'stream') return row.map(lineOf);
  const fields = grouped(row.slice(1, 1 + STREAM_WORDS_MAX), 2).map((pair) => pair.map(streamWord).join('='));
  return [row[0] ?? '', fields.join('  ')];
}

/** Quotes a word that contains what separates the words of an entry. */
function streamWord(word: string): string {
  const text = lineOf(word);
  return !text.startsWith('"') && /=| {2}/.test(text) ? quote(text) : text;
}
