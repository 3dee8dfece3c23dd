/** Decodes the elements in a table, and remembers them, since the table is drawn for every frame. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import type { Line } from '../../../../base/text/span.js';
import { readableLines } from '../../../values/readable-lines.js';

/** A longer element is decoded only when it is opened. */
const CELL_BYTES_MAX = 16 * 1024;
/** More than a screen shows of one element. */
const CELL_CHARACTERS_MAX = 16 * 1024;
const REMEMBERED_MAX = 500;

const remembered = new Map<BinaryString, readonly Line[] | null>();

export function cellLines(value: BinaryString): readonly Line[] | null {
  if (value.length > CELL_BYTES_MAX) return null;
  const known = remembered.get(value);
  if (known !== undefined) return known;
  const lines = readableLines(value, CELL_CHARACTERS_MAX);
  if (remembered.size >= REMEMBERED_MAX) remembered.clear();
  remembered.set(value, lines);
  return lines;
}

/** The value on one line. Null unless it is decoded: JSON is as easy to read as it is stored. */
export function decodedCell(value: BinaryString): string | null {
  const lines = /^\s*[[{]/.test(value) ? null : cellLines(value);
  return (
    lines
      ?.map((line) =>
        line
          .map(({ text }) => text)
          .join('')
          .trimStart(),
      )
      .join(' ') ?? null
  );
}
