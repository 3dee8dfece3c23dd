/** Shows any bytes as lines of text, a page at a time, and JSON or a decoded value indented on one page. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toReadable, visible } from '../../../../base/text/printable.js';
import { type Line, plainText, type Span } from '../../../../base/text/span.js';
import { fittingStart, textWidth, wrapText } from '../../../../base/text/text-width.js';
import type { Element } from '../../../../contracts/archive/elements.js';
import { readableWords } from '../../../values/readable-lines.js';
import type { Page, PageReader } from './page.js';

const PAGE_BYTES = 4096;
/** A value has to be decoded and indented as a whole, and no key is answered meanwhile. */
export const JSON_BYTES_MAX = 256 * 1024;
/** How many bytes of a UTF-8 character can follow its first. */
const CONTINUATION_BYTES_MAX = 3;

/** Returns the bytes from `start` up to, but without, `end`. */
type ReadBytes = (start: number, end: number) => Promise<BinaryString>;

/** A character that spans two pages belongs to the first. */
export async function textPage(
  read: ReadBytes,
  size: number,
  number: number,
  columns: number,
): Promise<Page> {
  const start = number * PAGE_BYTES;
  const bytes = await read(start, start + PAGE_BYTES + CONTINUATION_BYTES_MAX);
  const own = bytes.slice(number === 0 ? 0 : characterStart(bytes, 0), characterStart(bytes, PAGE_BYTES));
  const count = Math.max(1, Math.ceil(size / PAGE_BYTES));
  const rows = textLines(own)
    .flatMap((line) => wrapText(line, columns))
    .map((line) => [line]);
  return { rows, next: number + 1 < count ? '0' : null, count };
}

/** Each word of the element begins a line. */
export function elementPages(element: Element, columns: () => number, isPretty: () => boolean): PageReader {
  const text = element.join('\n');
  const json = jsonPages(element);
  return async ({ number }) =>
    (isPretty() ? json(columns()) : null) ??
    textPage(async (start, end) => text.slice(start, end), text.length, number, columns());
}

/** The page for a width, which is computed once. It is null if no word is in a known format, or if they are too long. */
export function jsonPages(words: readonly BinaryString[]): (columns: number) => Page | null {
  const formatted = words.join('').length > JSON_BYTES_MAX ? [] : readableWords(words);
  if (formatted.every((lines) => lines === null)) return () => null;
  const whole = words.flatMap((word, at) => formatted[at] ?? textLines(word).map((text): Line => [{ text }]));
  let last: { readonly columns: number; readonly page: Page } | undefined;
  return (columns) => {
    if (last?.columns !== columns) {
      const lines = whole.flatMap((line) => wrapLine(line, columns));
      const rows = lines.map((line) => [line.map(({ text }) => text).join('')]);
      last = { columns, page: { rows, lines, next: null, count: 1 } };
    }
    return last.page;
  };
}

function textLines(bytes: BinaryString): readonly string[] {
  return visible(toReadable(bytes)).replaceAll('\t', '\\t').split('\n').map(plainText);
}

function wrapLine(line: Line, columns: number): readonly Line[] {
  const lines: Span[][] = [[]];
  let room = columns;
  for (const span of line) {
    const whole = plainText(span.text);
    const start = fittingStart(whole, Math.max(0, room));
    lines.at(-1)?.push({ ...span, text: start });
    room -= textWidth(start);
    for (const text of start === whole ? [] : wrapText(whole.slice(start.length), columns)) {
      lines.push([{ ...span, text }]);
      room = columns - textWidth(text);
    }
  }
  return lines;
}

/** The first position from `at` on that is not inside a UTF-8 character. */
export function characterStart(bytes: BinaryString, at: number): number {
  return at + (/^[\x80-\xbf]*/.exec(bytes.slice(at, at + CONTINUATION_BYTES_MAX))?.[0].length ?? 0);
}
