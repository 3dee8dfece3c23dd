/** Shows any bytes as lines of text, a page at a time. */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toReadable, visible } from '../../../../base/text/printable.js';
import { plainText } from '../../../../base/text/span.js';
import { wrapText } from '../../../../base/text/text-width.js';
import type { Page } from './page.js';

const PAGE_BYTES = 4096;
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
  const lines = visible(toReadable(own)).replaceAll('\t', '\\t').split('\n');
  const count = Math.max(1, Math.ceil(size / PAGE_BYTES));
  const rows = lines.flatMap((line) => wrapText(plainText(line), columns)).map((line) => [line]);
  return { rows, next: number + 1 < count ? '0' : null, count };
}

/** The first position from `at` on that is not inside a UTF-8 character. */
export function characterStart(bytes: BinaryString, at: number): number {
  return at + (/^[\x80-\xbf]*/.exec(bytes.slice(at, at + CONTINUATION_BYTES_MAX))?.[0].length ?? 0);
}
