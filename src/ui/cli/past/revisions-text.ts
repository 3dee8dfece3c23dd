/** What `revisions` prints. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { dateTime } from '../../../base/system/date-time.js';
import { toJsonField, toText } from '../../../base/text/binary-text.js';
import { formatCount } from '../../../base/text/count.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintable, toReadable } from '../../../base/text/printable.js';
import { cut } from '../../../base/text/span.js';
import { fitsWidth, formatTable } from '../../../base/text/table.js';
import { isRemoval, type Revision, type Revisions } from '../../../contracts/past/past.js';
import { causeText, eventColour, momentText } from '../../terminal/revision-text.js';
import { momentToJson } from '../points/point.js';
import { type UndoPlace, undoCommand } from './undo-advice.js';

const COMMAND_COLUMNS_MIN = 12;
/** On a narrower screen, the time would leave no room for the command. */
const WIDTH_WITH_TIME_MIN = 50;

/** `key`: the one that was asked for, if any. Keys and commands are cut so that each row fits into `width`. */
export function revisionsText(
  { isComplete, revisions, since, until }: Revisions,
  key: BinaryString | undefined,
  paint: Paint,
  width = Number.POSITIVE_INFINITY,
): string {
  const span = `between ${momentText(since)} and ${momentText(until)}`;
  if (revisions.length === 0)
    return `Nothing happened${key === undefined ? '' : ` to ${toPrintable(key)}`} ${span}.\n`;
  const all: readonly (readonly [title: string, cell: (one: Revision) => string, isShown?: boolean])[] = [
    ['REVISION', ({ revision }) => String(revision)],
    ['TIME', ({ timeMs }) => dateTime(timeMs), width >= WIDTH_WITH_TIME_MIN],
    ['DB', ({ database }) => String(database), revisions.some(({ database }) => database !== 0)],
    [
      'KEY',
      (one) =>
        one.key === null ? `(${formatCount(one.keys ?? 0, 'key')})` : within(toPrintable(one.key), width / 3),
      key === undefined,
    ],
    ['EVENT', ({ event }) => paint(eventColour(event), event)],
    ['COMMAND', causeText],
  ];
  const columns = all.filter(([, , isShown = true]) => isShown);
  const tableWith = (commandColumns: number): string =>
    formatTable(
      columns.map(([title]) => ({ title, alignRight: title === 'REVISION' })),
      revisions.map((one) =>
        columns.map(([title, cell]) => (title === 'COMMAND' ? within(cell(one), commandColumns) : cell(one))),
      ),
    );
  const whole = tableWith(Number.POSITIVE_INFINITY);
  const table = fitsWidth(whole, width)
    ? whole
    : tableWith(Math.max(COMMAND_COLUMNS_MIN, width - whole.indexOf('COMMAND')));
  const ending = isComplete
    ? `That is all that happened ${span}.`
    : `These are the newest changes up to ${momentText(until)}. For older ones, raise --limit or use --until.`;
  return `${table}${paint('dim', ending)}\n`;
}

function within(text: string, columns: number): string {
  return Number.isFinite(columns) ? cut(text, Math.floor(columns), '...') : text;
}

export function revisionsToJson(
  { isComplete, revisions, since, until }: Revisions,
  place: UndoPlace,
): unknown {
  return {
    since: momentToJson(since),
    until: momentToJson(until),
    revisions: revisions.map((one) => ({
      ...momentToJson(one),
      event: one.event,
      database: one.database,
      ...toJsonField('key', one.key),
      ...(one.keys !== undefined && { keys: one.keys }),
      command: one.command?.words.map((word) => toText(word) ?? toReadable(word)) ?? null,
      truncated: one.command?.isTruncated ?? false,
      within: one.within,
      ...(isRemoval(one) && { undo: undoCommand(one, place) }),
    })),
    complete: isComplete,
  };
}
