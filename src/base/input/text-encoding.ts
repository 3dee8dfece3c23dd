/**
 * Decodes text by the WHATWG rule: UTF-8, unless a byte-order mark says UTF-16. The library's `legacyHookDecode` replaces invalid
 * bytes in silence, so it only names the encoding, and Node's decoder refuses them.
 */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { attempt, type UserError, usageError } from '../errors/user-error.js';

const UTF16_MARK_BYTES = 2;

/**
 * The text with `\n` for every line end, and without a byte-order mark. Throws `NOT_TEXT`, naming the file as `name`. Text has no zero
 * byte, but other files with one can be valid UTF-8.
 */
export function decodeText(bytes: Buffer, name: string): string {
  const decode = (fatal: boolean): string =>
    new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal }).decode(bytes).replaceAll(/\r\n?/g, '\n');
  const text = attempt(() => decode(true));
  if (text !== undefined && !text.includes('\0')) return text.replace(/^\ufeff+/, '');
  const shown = decode(false);
  throw notText(lineAt(shown, shown.search(/[\0\ufffd]/)), name);
}

/** The number of the line that contains `position`, from 1. */
export function lineAt(text: string, position: number): number {
  return text.slice(0, position).split('\n').length;
}

export function notText(line: number, name: string, code = 'NOT_TEXT', advice = ''): UserError {
  const hint = `If the file is compressed or in another encoding, save it as plain text in UTF-8. ${advice}`;
  return usageError(code, `Line ${line} of ${name} is not UTF-8 text.`, hint.trim());
}

/** Converts UTF-16 to UTF-8, and passes other bytes on unchecked. Throws `NOT_TEXT`. */
export async function* toUtf8(chunks: AsyncIterable<Buffer>, name: string): AsyncGenerator<Buffer> {
  let start = Buffer.alloc(0);
  let recode: Recode | undefined;
  for await (const chunk of chunks) {
    if (recode === undefined) {
      start = Buffer.concat([start, chunk]);
      if (start.length < UTF16_MARK_BYTES) continue;
      recode = recoderFor(start, name);
      yield recode(start, true);
    } else yield recode(chunk, true);
  }
  yield recode?.(Buffer.alloc(0), false) ?? start;
}

type Recode = (bytes: Buffer, hasMore: boolean) => Buffer;

function recoderFor(start: Buffer, name: string): Recode {
  const encoding = getBOMEncoding(start) ?? 'utf-8';
  if (encoding === 'utf-8') return (same) => same;
  const decoder = new TextDecoder(encoding, { fatal: true });
  return (bytes, stream) => {
    const text = attempt(() => decoder.decode(bytes, { stream }));
    if (text === undefined) throw usageError('NOT_TEXT', `${name} is not valid UTF-16.`, 'Save it as UTF-8.');
    return Buffer.from(text);
  };
}
