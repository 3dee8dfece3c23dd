/** The table of ballots for one key: a row for each request of a proposer, a column for each acceptor, and below a row the reasons for it. */

import { cut, fitted, type Line, padded, type Span, widthOf } from '../../../../base/text/span.js';
import { textWidth, wrapWords } from '../../../../base/text/text-width.js';
import { UNSEEN } from '../../../../contracts/trace/ballots/acceptor.js';
import { ballotNotes } from '../../../../contracts/trace/ballots/ballot-notes.js';
import {
  type BallotCell,
  type BallotRow,
  ballotRows,
} from '../../../../contracts/trace/ballots/ballot-rows.js';
import { type BallotTables, keyWords } from '../../../../contracts/trace/ballots/ballot-table.js';
import type { Glyphs } from '../../../terminal/glyphs.js';

/** The title, the names of the columns, and one row. */
export const BALLOT_ROWS_MIN = 3;
const RESULT_COLUMNS = 'majority'.length;
/** Columns have at least the width of their usual words, so that they stay in place from one ballot to the next. */
const REQUEST_COLUMNS_MIN = 'accept "ABC"'.length;
/** The widest first. The ballot names its proposer too, so that column goes before the words of the cells do. */
const LAYOUTS = [
  { detail: 0, cell: 22, gap: 2, hasProposer: true },
  { detail: 1, cell: 9, gap: 2, hasProposer: true },
  { detail: 1, cell: 8, gap: 1, hasProposer: true },
  { detail: 1, cell: 8, gap: 1, hasProposer: false },
  { detail: 2, cell: 4, gap: 2, hasProposer: true },
  { detail: 2, cell: 4, gap: 1, hasProposer: true },
  { detail: 2, cell: 4, gap: 1, hasProposer: false },
] as const;
const REASON_INDENT = 2;

type Look = Omit<Span, 'text'>;

const CELL_LOOKS: Readonly<Record<BallotCell['kind'], Look>> = {
  yes: {},
  no: { colour: 'red', bold: true },
  absent: { dim: true },
  unknown: { dim: true },
};
const RESULT_LOOKS: Readonly<Record<NonNullable<BallotRow['result']>, Look>> = {
  chosen: { colour: 'green', bold: true },
  majority: {},
  refused: { colour: 'red' },
  'given up': { colour: 'red' },
  'too few': { colour: 'red' },
  waiting: { dim: true },
};

interface Size {
  readonly width: number;
  readonly height: number;
}

/** Of the first table, with at most `height` lines. The oldest rows give way. */
export function ballotLines(
  tables: BallotTables,
  nodes: readonly string[],
  glyphs: Glyphs,
  { height, width }: Size,
): readonly Line[] {
  const [table] = tables;
  const shorten = (value: string): string => cut(value, valueColumns(width, nodes.length), glyphs.ellipsis);
  const all = table === undefined ? [] : ballotRows(table, nodes, shorten);
  const rows = all.slice(-Math.max(1, height));
  const layout = layoutOf(rows, nodes, width);
  const blocks = rows.map((row) => [rowLine(row, layout), ...reasonLines(row, glyphs, width)]);
  const bodyOf = (count: number): readonly Line[] => {
    const notes = table === undefined ? [] : ballotNotes(table, all, count, layout.detail === 0);
    const above = notes.flatMap((note) => wrapWords(note, width)).map((text): Line => [{ text, dim: true }]);
    const below = [headingLine(nodes, layout), ...blocks.slice(-count).flat()];
    // The newest row matters more than the notes.
    return count === 1 && above.length + below.length >= height ? below : [...above, ...below];
  };
  let count = blocks.length;
  while (count > 1 && bodyOf(count).length >= height) count -= 1;
  const hasUnknown = rows.slice(-count).some(({ cells }) => cells.some(({ kind }) => kind === 'unknown'));
  const empty = table
    ? 'no ballot seen yet'
    : 'no key used yet: the ballots of each read and write will appear here';
  const body = rows.length === 0 ? [[{ text: empty, dim: true }]] : bodyOf(count);
  return [titleLine(tables, hasUnknown, glyphs, width), ...body]
    .slice(0, Math.max(0, height))
    .map((line) => fitted(line, width, glyphs.ellipsis));
}

function valueColumns(width: number, nodeCount: number): number {
  return Math.max(4, Math.min(24, Math.floor((width - 38 - 5 * nodeCount) / 2)));
}

function titleLine(tables: BallotTables, hasUnknown: boolean, glyphs: Glyphs, width: number): Line {
  const [table, ...others] = tables;
  const short = (key: string): string => cut(keyWords(key), Math.floor(width / 3), glyphs.ellipsis);
  const rule = (columns: number): Span => ({ text: glyphs.rule.repeat(Math.max(0, columns)), dim: true });
  const title: Span[] = [rule(2), { text: ' BALLOTS ', dim: true }];
  if (table !== undefined)
    title.push({ text: 'for the key ', dim: true }, { text: `${short(table.key)} `, bold: true });
  const isSample = table !== undefined && table.sampledMs !== null;
  const keys = others.slice(0, 3).map(({ key }) => short(key));
  const notes = [
    ...(isSample ? ['a sample, under load'] : []),
    ...(hasUnknown ? [`${UNSEEN} no answer seen`] : []),
    ...(isSample || keys.length === 0 ? [] : [`other keys: ${keys.join(', ')}`]),
  ];
  for (const note of notes) {
    const more = [rule(2), { text: ` ${note} `, dim: true }];
    if (widthOf([...title, ...more]) <= width) title.push(...more);
  }
  return [...title, rule(width - widthOf(title))];
}

interface Layout {
  readonly ballot: number;
  readonly proposer: number;
  readonly request: number;
  /** Which of the texts of a cell is shown. */
  readonly detail: 0 | 1 | 2;
  readonly cell: number;
  readonly gap: number;
}

function layoutOf(rows: readonly BallotRow[], nodes: readonly string[], width: number): Layout {
  const widest = (least: number, texts: readonly string[]): number =>
    Math.max(least, ...texts.map(textWidth));
  const textsOf = (field: 'ballot' | 'proposer' | 'request'): string[] => rows.map((row) => row[field]);
  const ballot = widest('BALLOT'.length, textsOf('ballot'));
  const proposer = widest('FROM'.length, textsOf('proposer'));
  const request = widest(REQUEST_COLUMNS_MIN, textsOf('request'));
  const layouts = LAYOUTS.map(({ cell, hasProposer, ...rest }): Layout => {
    const texts = rows.flatMap(({ cells }) => cells.map((each) => each.texts[rest.detail]));
    const least = widest(cell, [...nodes, ...texts]);
    return { ...rest, ballot, proposer: hasProposer ? proposer : 0, request, cell: least };
  });
  const columnsOf = ({ cell, gap, proposer: from }: Layout): number =>
    ballot + (from && from + gap) + request + 2 * gap + nodes.length * (cell + gap) + RESULT_COLUMNS;
  return layouts.find((layout) => columnsOf(layout) <= width) ?? (layouts.at(-1) as Layout);
}

function columns(
  start: readonly [Span, Span, Span],
  cells: readonly Span[],
  end: Span,
  layout: Layout,
): Line {
  const column = (span: Span, width: number): Span => padded(span, width === 0 ? 0 : width + layout.gap, '');
  const [ballot, proposer, request] = start;
  return [
    column(ballot, layout.ballot),
    column(proposer, layout.proposer),
    column(request, layout.request),
    ...cells.map((cell) => column(cell, layout.cell)),
    end,
  ];
}

function headingLine(nodes: readonly string[], layout: Layout): Line {
  const dim = (text: string): Span => ({ text, dim: true });
  const names = nodes.map((text): Span => ({ text, bold: true }));
  return columns([dim('BALLOT'), dim('FROM'), dim('REQUEST')], names, dim('RESULT'), layout);
}

function rowLine({ ballot, cells, proposer, request, result }: BallotRow, layout: Layout): Line {
  return columns(
    [{ text: ballot, bold: true }, { text: proposer }, { text: request }],
    cells.map(({ kind, texts }) => ({ ...CELL_LOOKS[kind], text: texts[layout.detail] })),
    { ...(result && RESULT_LOOKS[result]), text: result ?? '' },
    layout,
  );
}

function reasonLines({ reasons }: BallotRow, { corner }: Glyphs, width: number): readonly Line[] {
  return reasons.flatMap((reason) =>
    wrapWords(reason, Math.max(1, width - REASON_INDENT - 2)).map(
      (text, row): Line => [
        { text: `${' '.repeat(REASON_INDENT)}${row === 0 ? corner : ' '} `, dim: true },
        { text, colour: 'cyan' },
      ],
    ),
  );
}
