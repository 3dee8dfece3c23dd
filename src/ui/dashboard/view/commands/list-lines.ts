/** The tables of the view of the application, and the details of a selected row. */

import { upperCase } from '../../../../base/resp/upper-case.js';
import { timeOfDay } from '../../../../base/system/date-time.js';
import { formatCount, formatNumber } from '../../../../base/text/count.js';
import { compact } from '../../../../base/text/figures.js';
import { toPrintable } from '../../../../base/text/printable.js';
import type { Line, Span } from '../../../../base/text/span.js';
import type { SeenCommand } from '../../../../contracts/trace/seen-commands.js';
import { answerText, portText, waitText } from '../../../terminal/call-text.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Listing } from '../../control/commands/command-browser.js';
import type { ClientRow } from '../../model/commands/client-rows.js';
import { type CommandGroup, SLOW_MS, workMs } from '../../model/commands/command-groups.js';
import { type CommandRow, rowText } from '../../model/commands/command-rows.js';
import { type Column, MARK_COLUMNS, tableLines } from '../keys/table.js';

const WIDE_COLUMNS = 120;
/** Below this width, the time and the client give way to the command. */
const NARROW_COLUMNS = 56;
/** Most commands come through the endpoint, and have that word here. */
const NODE_COLUMNS = 9;
const NAME_COLUMNS = 18;
/** A shorter wait, such as that of a subscription for its start, is not worth the room. */
const NOTED_BLOCKING_MS = 100;

interface Place {
  /** The position of the first row on the screen. */
  readonly top: number;
  readonly rows: number;
  readonly selected: number | null;
  readonly width: number;
}

/** A width of 0 leaves the column out, and null gives it the rest of the line. */
type Field<Row> = readonly [title: string, width: number | null, cell: (row: Row) => Span | string];

export function listLines(listing: Listing, place: Place, glyphs: Glyphs): readonly Line[] {
  if (listing.list === 'commands')
    return table(listing.rows, commandFields(listing.rows, place), place, glyphs);
  if (listing.list === 'clients')
    return table(listing.rows, clientFields(listing.rows, place.width), place, glyphs);
  return table(listing.rows, groupFields(listing.rows, place.width), place, glyphs);
}

function table<Row>(
  all: readonly Row[],
  wanted: readonly Field<Row>[],
  place: Place,
  glyphs: Glyphs,
): readonly Line[] {
  const { rows, selected, top } = place;
  const fields = wanted.filter(([, width]) => width !== 0);
  const rest = fields.reduce((left, [, width]) => left - (width ?? 0), place.width - MARK_COLUMNS);
  const columns = fields.map(([title, width]): Column => ({ title, width: width ?? Math.max(1, rest) }));
  const cells = all
    .slice(top, top + rows)
    .map((row) =>
      fields.map(([, , cell]) => cell(row)).map((cell) => (typeof cell === 'string' ? { text: cell } : cell)),
    );
  return tableLines(columns, cells, selected === null ? null : selected - top, glyphs);
}

function commandFields(
  all: readonly CommandRow[],
  { rows, top, width }: Place,
): readonly Field<CommandRow>[] {
  const errors = all.slice(top, top + rows).filter(({ command }) => command.isError);
  // An error in sight takes room from the commands, since its code says whether a write may have happened.
  const errorColumns = Math.max(0, ...errors.map(({ command }) => answerText(command).length + 1));
  const isNarrow = width < NARROW_COLUMNS;
  const isWide = width >= WIDE_COLUMNS;
  const own =
    (cell: (command: SeenCommand) => Span | string) =>
    ({ command, depth, gap }: CommandRow): Span | string =>
      depth === 0 && gap === undefined ? cell(command) : '';
  return [
    [
      'TIME',
      isWide ? 13 : isNarrow ? 0 : 9,
      own(({ timeMs }) => ({ text: timeOfDay(timeMs).slice(0, isWide ? 12 : 8), dim: true })),
    ],
    ['NODE', isWide ? NODE_COLUMNS : 0, own(({ node }) => node)],
    [
      'CLIENT',
      isWide ? 18 : isNarrow ? 0 : 8,
      own(({ client }) => (client.name === '' ? portText(client.address) : toPrintable(client.name))),
    ],
    ['DB', isWide ? 3 : 0, ({ call }) => (typeof call === 'number' ? '' : String(call.database))],
    ['COMMAND', null, (row) => commandCell(row, isWide)],
    [
      'REPLY',
      Math.max(Math.floor(width / 7), Math.min(errorColumns, Math.floor(width / 3))),
      own((command) => ({ text: answerText(command), colour: command.isError ? 'red' : undefined })),
    ],
    ['TOOK', 9, own((command) => timeCell(workMs(command)))],
    ['BLOCKED', isWide ? 9 : 0, own(({ blockedMs }) => (blockedMs > 0 ? waitText(blockedMs) : ''))],
  ];
}

/** A narrow table has no column for the time spent blocked, and a bare EXEC would say nothing while its calls are hidden. */
function commandCell(row: CommandRow, isWide: boolean): Span {
  const { command, depth } = row;
  if (row.gap !== undefined) return { text: `gap: ${row.gap}`, colour: 'yellow' };
  if (depth > 0) return { text: '  '.repeat(depth) + rowText(row), dim: true };
  const names = new Set(command.calls?.map(({ words: [name = ''] }) => toPrintable(upperCase(name))));
  const content = rowText(row) === 'EXEC' && names.size > 0 ? ` (${[...names].join(', ')})` : '';
  const blocked =
    !isWide && command.blockedMs >= NOTED_BLOCKING_MS ? ` (blocked ${waitText(command.blockedMs)})` : '';
  const text = rowText(row) + content + blocked;
  if (command.isError) return { text, colour: 'red' };
  return workMs(command) >= SLOW_MS ? { text, colour: 'yellow' } : { text };
}

/** A slow time has a sign, so that it stands out without colours too. */
function timeCell(ms: number): Span {
  return ms >= SLOW_MS ? { text: `${waitText(ms)} !`, colour: 'yellow', bold: true } : { text: waitText(ms) };
}

function groupFields(groups: readonly CommandGroup[], width: number): readonly Field<CommandGroup>[] {
  const isWide = width >= WIDE_COLUMNS;
  // The titles of scripts need more room than the names of commands.
  const hasLongNames = groups.some(({ name }) => name.length >= NAME_COLUMNS);
  return [
    ['CALLS', 7, ({ count }) => compact(count)],
    ['AVERAGE', 9, ({ count, totalMs }) => timeCell(totalMs / count)],
    ['LONGEST', 9, ({ longestMs }) => timeCell(longestMs)],
    ['TOTAL', isWide ? 9 : 0, ({ totalMs }) => waitText(totalMs)],
    ['ERRORS', 7, ({ errors }) => ({ text: errors === 0 ? '' : compact(errors), colour: 'red' })],
    ['COMMAND', hasLongNames ? Math.floor(width / 3) : NAME_COLUMNS, ({ name }) => toPrintable(name)],
    ['KEYS', null, ({ pattern }) => (pattern === '' ? '' : toPrintable(pattern))],
  ];
}

function clientFields(rows: readonly ClientRow[], width: number): readonly Field<ClientRow>[] {
  const isWide = width >= WIDE_COLUMNS;
  return [
    ['NODE', NODE_COLUMNS, ({ node }) => node],
    ['ADDRESS', isWide ? 22 : 8, ({ client }) => (isWide ? client.address : portText(client.address))],
    [
      'NAME',
      isWide ? 30 : 15,
      ({ client }) =>
        client.name === '' ? { text: isWide ? '' : libraryOf(client), dim: true } : toPrintable(client.name),
    ],
    ['LIBRARY', isWide ? 20 : 0, ({ client }) => libraryOf(client)],
    [
      'ERRORS',
      rows.some(({ errors }) => errors > 0) ? 7 : 0,
      ({ errors }) => ({ text: errors === 0 ? '' : compact(errors), colour: 'red' }),
    ],
    ['DB', 3, ({ client }) => String(client.database)],
    [
      'STATE',
      null,
      ({ activity, client }) => ({ text: activity, colour: client.blockedMs >= 0 ? 'yellow' : undefined }),
    ],
  ];
}

/** What the columns cut or leave out, as paragraphs. */
export function detailsOf({ list, rows }: Listing, selected: number): readonly string[] {
  if (list === 'commands') return rows[selected] === undefined ? [] : commandDetails(rows[selected]);
  if (list !== 'clients') return rows[selected] === undefined ? [] : groupDetails(rows[selected]);
  const row = rows[selected];
  return row === undefined
    ? []
    : [
        `${clientText(row.client)} on ${row.node}, ID ${row.client.id}${row.client.library ? `, ${libraryOf(row.client)}` : ''}`,
        row.activity,
      ];
}

function commandDetails(row: CommandRow): readonly string[] {
  if (row.gap !== undefined) return ['Commands may be missing here.', row.gap];
  const { blockedMs, client, node } = row.command;
  const { database } = typeof row.call === 'number' ? row.command : row.call;
  const blocked = blockedMs > 0 ? `, blocked ${waitText(blockedMs)}` : '';
  return [
    `${clientText(client)} on ${node}, database ${database}${blocked}`,
    ...(row.depth === 0 ? [`Reply: ${answerText(row.command)}`] : []),
    rowText(row),
  ];
}

function groupDetails({ count, errors, name, pattern, slowest, totalMs }: CommandGroup): readonly string[] {
  return [
    `${toPrintable(name)} ${pattern === '' ? '' : toPrintable(pattern)}`,
    `${formatCount(count, 'call')} took ${waitText(totalMs)} in all, and ${formatNumber(errors)} failed.`,
    ...(slowest === null ? [] : [`Slowest: ${toPrintable(slowest.key)} in database ${slowest.database}`]),
  ];
}

function libraryOf({ library }: ClientRow['client']): string {
  return library ? toPrintable(library) : '';
}

function clientText({ address, name }: SeenCommand['client']): string {
  return name === '' ? address : `${toPrintable(name)} at ${address}`;
}
