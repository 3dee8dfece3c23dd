/** Keys and values as text for one line, so that different ones look different. */
import { crc32 } from 'node:zlib';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toText } from '../../../../base/text/binary-text.js';
import { quote, quoteBytes, toPrintable } from '../../../../base/text/printable.js';
import { charactersOf, textWidth } from '../../../../base/text/text-width.js';
import { characterStart } from './text-pages.js';

const LINE_BYTES_MAX = 1024;
/** Leaves room for the rest of a question in 80 columns. */
const NAME_COLUMNS_MAX = 38;

/** What stands for the middle of a long name. */
export const OMISSION = /…#[\da-f]{8}…|\.{3}#[\da-f]{8}\.{3}|…|\.{3}/;
/** Characters that look like nothing or like a space, and marks that have no letter or no room. */
const UNSEEN = /(?! )[\p{Z}\p{Cf}\p{Co}\p{Cn}\p{Default_Ignorable_Code_Point}\u2800]|^\p{M}|\p{M}{5}/u;
/** These two invisible characters show in the emoji that they form. */
const WITHIN_EMOJI =
  /(?<=\p{ExtPict})(?<!\p{EPres})\ufe0f|(?<=\p{ExtPict}\ufe0f?|\p{EMod})\u200d(?=\p{ExtPict})/gu;
/** Many Cyrillic and Greek letters look like Latin ones. */
const MIXED_SCRIPTS = /[a-zA-Z][\p{sc=Cyrl}\p{sc=Grek}]|[\p{sc=Cyrl}\p{sc=Grek}][a-zA-Z]/u;

/** The beginning of the value: more than fits into a line, or all of it. */
export function lineOf(value: BinaryString): string {
  return distinctText(startOf(value));
}

export function shortName(key: BinaryString, columns = NAME_COLUMNS_MAX): string {
  return fittedName(key, columns, '...');
}

/** Names that differ only in the part that is left out get their checksums in its place. */
export function fittedNames(
  names: readonly BinaryString[],
  columns: number,
  ellipsis: string,
): readonly string[] {
  const texts = names.map((name) => fittedName(name, columns, ellipsis));
  return texts.map((text, at) => {
    if (texts.indexOf(text) === texts.lastIndexOf(text)) return text;
    const name = names[at] ?? '';
    return fittedName(name, columns, `${ellipsis}#${crc32(name).toString(16).padStart(8, '0')}${ellipsis}`);
  });
}

/** A long name loses its middle, since keys with a common prefix differ at the end. */
function fittedName(name: BinaryString, columns: number, omission: string): string {
  const isWhole = name.length <= 2 * LINE_BYTES_MAX;
  const text = distinctText(
    isWhole ? name : startOf(name) + name.slice(characterStart(name, name.length - LINE_BYTES_MAX)),
  );
  if (textWidth(text) <= columns) return text;
  // An escape stays whole, so that the name can be typed.
  const pieces = text
    .split(/(\\x[\da-f]{2}|\\[ -~])/)
    .flatMap((piece, at) => (at % 2 === 1 ? piece : charactersOf(piece)));
  const room = columns - omission.length;
  const end = fitting(pieces.toReversed(), Math.floor(room / 2))
    .toReversed()
    .join('');
  return fitting(pieces, Math.floor(room / 2)).join('') + omission + end;
}

function fitting(pieces: readonly string[], columns: number): readonly string[] {
  let used = 0;
  const count = pieces.findIndex((piece) => {
    used += textWidth(piece);
    return used > columns;
  });
  return pieces.slice(0, count);
}

function startOf(value: BinaryString): BinaryString {
  return value.slice(0, characterStart(value, LINE_BYTES_MAX));
}

function distinctText(value: BinaryString): string {
  const text = toText(value);
  if (
    text === null ||
    text !== text.normalize() ||
    MIXED_SCRIPTS.test(text) ||
    UNSEEN.test(text.replaceAll(WITHIN_EMOJI, ''))
  )
    return quoteBytes(value);
  return text === text.trim() ? toPrintable(value) : quote(text);
}
