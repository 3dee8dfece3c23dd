/** The command line: its output, wrapped to the width, and the line being typed. */
import { BLANK, type Line, plainText, type Span } from '../../../../base/text/span.js';
import {
  CHARACTER_LENGTH_MAX,
  charactersOf,
  fittingStart,
  textWidth,
} from '../../../../base/text/text-width.js';
import type { ConsoleState } from '../../control/console.js';
import { type ConsoleLine, rowsOf } from '../../model/console-line.js';
import type { Theme } from '../theme.js';

/** The title and the prompt. */
export const CONSOLE_FRAME_ROWS = 2;

/** Exactly `rows` lines: title, scrollback and prompt. */
export function consoleLines(
  state: ConsoleState,
  theme: Theme,
  width: number,
  rows: number,
): readonly Line[] {
  const room = Math.max(0, rows - CONSOLE_FRAME_ROWS);
  const end = state.lines.length - state.scroll;
  const wrapped: Line[] = [];
  for (const line of state.lines.slice(Math.max(0, end - room), end).reverse()) {
    if (wrapped.length < room) wrapped.unshift(...wrap(line, width, room));
  }
  const title = state.scroll === 0 ? 'COMMANDS' : `COMMANDS, ${state.scroll} newer below`;
  const shown = room === 0 ? [] : wrapped.slice(-room);
  const empty = Array.from({ length: room - shown.length }, () => BLANK);
  return [[{ text: title, dim: true }], ...empty, ...shown, promptLine(state, theme, width)];
}

function wrap({ kind, text }: ConsoleLine, width: number, rows: number): readonly Line[] {
  return rowsOf({ kind, text }, width, rows).map((piece) => [
    { text: piece === '' ? ' ' : piece, bold: kind === 'typed', colour: colourOf(kind) },
  ]);
}

function colourOf(kind: ConsoleLine['kind']): Span['colour'] {
  if (kind === 'typed') return 'cyan';
  return kind === 'message' ? 'yellow' : undefined;
}

function promptLine({ line, hint, prompt, isRunning }: ConsoleState, { glyphs }: Theme, width: number): Line {
  if (isRunning)
    return [
      ...editedLine(glyphs.ellipsis, line.text, line.cursor, width),
      { text: 'running; Ctrl-C stops it', dim: true },
    ];
  return [
    ...editedLine(prompt, line.text, line.cursor, width),
    ...(hint === null ? [] : [{ text: hint, dim: true }]),
  ];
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
