/** The command line: its output, wrapped to the width, and the line being typed. */
import { formatCount } from '../../../../base/text/count.js';
import { BLANK, type Line, plainText, type Span, widthOf } from '../../../../base/text/span.js';
import {
  CHARACTER_LENGTH_MAX,
  charactersOf,
  fittingStart,
  textWidth,
} from '../../../../base/text/text-width.js';
import type { ConsoleState } from '../../control/console.js';
import type { PendingKeys } from '../../control/first-letters.js';
import type { ConsoleLine, Scrollback } from '../../model/scrollback.js';
import type { Theme } from '../theme.js';

/** The prompt, and the line that is the title or says how many rows are hidden. */
export const CONSOLE_FRAME_ROWS = 2;
/** Earlier answers take at most this share of the room, and this many rows. */
const EARLIER_SHARE = 0.4;
const EARLIER_ROWS_MAX = 14;
/** What a running command gets at least, so that its newest rows are in sight. */
const RUNNING_ROWS_MIN = 4;

/** What the empty prompt offers. */
export interface Offer {
  readonly example: string;
  /** The line that Enter alone runs; null outside of a tour. */
  readonly suggestion: string | null;
  /** The latest answer has taken rows that the view needs, and is read to its end. */
  readonly hidesView: boolean;
}

/**
 * The height of the open panel, which shares `room` rows with a view that needs `viewRows`. The latest answer takes what it needs. Earlier
 * ones take only what the view can spare, and so does a running command, whose output may never end.
 */
export function consoleHeight(
  { isRunning }: ConsoleState,
  { all, answer }: ReturnType<Scrollback['measure']>,
  room: number,
  viewRows: number,
): number {
  const spare = Math.min(room - viewRows, Math.floor(room * EARLIER_SHARE), EARLIER_ROWS_MAX);
  const usual = Math.min(spare, all + CONSOLE_FRAME_ROWS);
  return Math.min(room, Math.max(usual, isRunning ? Math.min(answer + 1, RUNNING_ROWS_MIN) : answer + 1));
}

/** Exactly `rows` lines, for the place above the prompt. */
export function scrollbackLines(
  scrollback: Scrollback,
  { glyphs }: Theme,
  width: number,
  rows: number,
): readonly Line[] {
  if (rows <= 0) return [];
  const whole = scrollback.page(width, rows);
  if (whole.below === 0 && scrollback.measure(width).answer === rows) return whole.rows.map(rowLine);
  const { above, below, rows: shown } = scrollback.page(width, rows - 1);
  const lines = [...Array.from({ length: rows - 1 - shown.length }, () => BLANK), ...shown.map(rowLine)];
  const earlier = above === 0 ? '' : `, ${formatCount(above, 'row')} above (PgUp)`;
  if (below === 0) return [[{ text: `COMMANDS${earlier}`, dim: true }], ...lines];
  const more: Span = { text: `${glyphs.ellipsis} ${formatCount(below, 'more row')} (PgDn)`, bold: true };
  return [...lines, firstThatFits(width, [more, { text: earlier, dim: true }], [more])];
}

function rowLine({ kind, text }: ConsoleLine): Line {
  return [{ text: text === '' ? ' ' : text, bold: kind === 'typed', colour: colourOf(kind) }];
}

function colourOf(kind: ConsoleLine['kind']): Span['colour'] {
  if (kind === 'typed') return 'cyan';
  return kind === 'message' ? 'yellow' : undefined;
}

/** `offer` is null unless the prompt is empty. */
export function promptLine(state: ConsoleState, offer: Offer | null, { glyphs }: Theme, width: number): Line {
  const { hint, isOpen, isRunning, line, prompt, queuedLines } = state;
  if (offer !== null) return offerLine(offer, isOpen, width);
  if (!isOpen) return [COLON, { text: 'a command is running; press : to see it', dim: true }];
  const queue = queuedLines === 0 ? '' : `, ${formatCount(queuedLines, 'line')} queued`;
  const remark = isRunning ? `running${queue}; Ctrl-C stops it` : (hint ?? '');
  return [
    ...editedLine(isRunning ? glyphs.ellipsis : prompt, line.text, line.cursor, width),
    { text: remark, dim: true },
  ];
}

const COLON: Span = { text: ': ', bold: true, colour: 'cyan' };

function offerLine({ example, hidesView, suggestion }: Offer, isOpen: boolean, width: number): Line {
  const start: Line = [COLON, ...(isOpen ? [{ text: ' ', hasCursor: true }] : [])];
  const dim = (text: string): Span => ({ text, dim: true });
  if (suggestion === null && hidesView) return [...start, dim('Enter shows more of the cluster')];
  if (suggestion === null)
    return firstThatFits(
      width,
      [...start, dim(`type a command, such as "${example}" or "help"`)],
      [...start, dim(`try "${example}"`)],
    );
  const line: Line = [...start, { text: `${suggestion}   `, colour: 'cyan' }];
  return firstThatFits(
    width,
    [...line, { text: 'Enter', bold: true }, dim(' runs this, or type your own')],
    [...line, { text: '(Enter)', bold: true }],
  );
}

/** A key that waits, in place of the prompt. */
export function pendingLine({ intent, isFinal, letters }: PendingKeys, width: number): Line {
  const line: Line = [
    ...editedLine(':', letters, letters.length, width),
    { text: ` will ${intent}`, bold: true, colour: 'yellow' },
  ];
  if (isFinal) return line;
  return firstThatFits(width, [...line, { text: ', unless you keep typing', dim: true }], line);
}

function firstThatFits(width: number, long: Line, short: Line): Line {
  return widthOf(long) <= width ? long : short;
}

/** Of a long line, only the part around the cursor is shown. */
export function editedLine(prompt: string, text: string, cursor: number, width: number): Line {
  const room = Math.max(1, width - textWidth(prompt) - 3);
  const inSight = room * CHARACTER_LENGTH_MAX;
  const before = endOf(charactersOf(plainText(text.slice(0, cursor).slice(-inSight))), room);
  const [at = ' ', ...after] = charactersOf(plainText(text.slice(cursor, cursor + inSight)));
  return [
    { text: `${prompt} `, bold: true, colour: 'cyan' },
    { text: before },
    { text: at, hasCursor: true },
    { text: fittingStart(after.join(''), Math.max(0, room - textWidth(before) - 1)) },
  ];
}

/** As many of the last characters as fit. */
function endOf(characters: readonly string[], columns: number): string {
  let kept = '';
  let room = columns;
  for (const character of characters.toReversed()) {
    room -= textWidth(character);
    if (room < 0) break;
    kept = character + kept;
  }
  return kept;
}
