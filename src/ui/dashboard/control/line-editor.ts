/** Edits a field such as a filter, as plain data. */

import { CHARACTER_LENGTH_MAX, charactersOf } from '../../../base/text/text-width.js';
import { typedBy } from '../../terminal/key-input.js';

export interface EditedLine {
  readonly text: string;
  /** 0 to the length of the text. */
  readonly cursor: number;
}

export const EMPTY_LINE: EditedLine = { text: '', cursor: 0 };

/** The line after a key. Unknown keys change nothing. */
export function edit(line: EditedLine, key: string): EditedLine {
  const { text, cursor } = line;
  switch (key) {
    case 'left':
      return { text, cursor: before(line) };
    case 'right':
      return { text, cursor: after(line) };
    case 'home':
    case 'ctrl-a':
      return { text, cursor: 0 };
    case 'end':
    case 'ctrl-e':
      return { text, cursor: text.length };
    case 'backspace':
      return cut(line, before(line), cursor);
    case 'delete':
      return cut(line, cursor, after(line));
    case 'ctrl-u':
      return cut(line, 0, cursor);
    case 'ctrl-k':
      return cut(line, cursor, text.length);
    case 'meta-backspace':
    case 'ctrl-w':
      return cut(line, text.slice(0, cursor).search(/(?<!\S)\S+\s*$/), cursor);
    default: {
      const typed = typedBy(key);
      return typed === null ? line : insert(line, typed);
    }
  }
}

/** The position before the previous character, which may consist of several code units. */
function before({ text, cursor }: EditedLine): number {
  return cursor - (charactersOf(text.slice(0, cursor).slice(-CHARACTER_LENGTH_MAX)).at(-1)?.length ?? 0);
}

function after({ text, cursor }: EditedLine): number {
  return cursor + (charactersOf(text.slice(cursor, cursor + CHARACTER_LENGTH_MAX))[0]?.length ?? 0);
}

function cut({ text }: EditedLine, from: number, to: number): EditedLine {
  const start = Math.max(0, from);
  return { text: text.slice(0, start) + text.slice(to), cursor: start };
}

function insert({ text, cursor }: EditedLine, typed: string): EditedLine {
  return { text: text.slice(0, cursor) + typed + text.slice(cursor), cursor: cursor + typed.length };
}
