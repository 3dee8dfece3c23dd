/** Keys and values as text for one line, without looking at more bytes than a line can hold. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { charactersOf, fittingStart, textWidth } from '../../../../base/text/text-width.js';
import { characterStart } from './text-pages.js';

const LINE_BYTES_MAX = 1024;
/** Leaves room for the rest of a question in 80 columns. */
const NAME_COLUMNS_MAX = 38;
const HALF_COLUMNS = 17;

/** The beginning of the value: more than fits into a line, or all of it. */
export function lineOf(value: BinaryString): string {
  return toPrintable(value.slice(0, characterStart(value, LINE_BYTES_MAX)));
}

/** A long name loses its middle, since keys with a common prefix differ at the end. */
export function shortName(key: BinaryString): string {
  const name = toPrintable(key);
  if (textWidth(name) <= NAME_COLUMNS_MAX) return name;
  const reversed = (text: string): string => charactersOf(text).toReversed().join('');
  const end = reversed(fittingStart(reversed(name.slice(-LINE_BYTES_MAX)), HALF_COLUMNS));
  return `${fittingStart(name.slice(0, LINE_BYTES_MAX), HALF_COLUMNS)}...${end}`;
}
