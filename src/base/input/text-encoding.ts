/**
 * Decodes text files: UTF-8 or UTF-16, with or without a byte-order mark. Other encodings are an error;
 * guessing could misread the text.
 */
import { isUtf8 } from 'node:buffer';
import { type UserError, usageError } from '../errors/user-error.js';

/** This many bytes show the encoding. */
const START_BYTES = 4;

/** By the first bytes in hexadecimal. Without a mark, ASCII shows the encoding by its zero bytes. */
const UNREADABLE: readonly (readonly [RegExp, string])[] = [
  [/^(fffe0000|0000feff|(?!00)..000000|000000(?!00)..)/, 'in UTF-32'],
  [/^(1f8b08|28b52ffd|fd377a58)/, 'compressed'],
  [/^504b0304/, 'a ZIP archive or an office document'],
];

/** The text with `\n` for every line end, and without a byte-order mark. Throws `NOT_TEXT`, naming the file as `name`. */
export function decodeText(bytes: Buffer, name: string): string {
  const utf8 = recoderFor(bytes, name)(bytes, false);
  const text = utf8
    .toString()
    .replace(/^\ufeff+/, '')
    .replaceAll(/\r\n?/g, '\n');
  if (isUtf8(utf8)) return text;
  throw notUtf8(lineAt(text, text.indexOf('\ufffd')), name);
}

/** The number of the line that contains `position`, from 1. */
export function lineAt(text: string, position: number): number {
  let line = 1;
  for (let at = 0; at < position; at += 1) if (text[at] === '\n') line += 1;
  return line;
}

export function notUtf8(line: number, name: string, code = 'NOT_TEXT', advice = ''): UserError {
  const hint = `If it is in another encoding, such as Windows-1252, save it as UTF-8. ${advice}`;
  return usageError(code, `Line ${line} of ${name} is not UTF-8.`, hint.trim());
}

/** Converts UTF-16 to UTF-8, and passes other bytes on unchecked. Throws `NOT_TEXT`, or `code` for another kind of file. */
export async function* toUtf8(
  chunks: AsyncIterable<Buffer>,
  name: string,
  code: string,
): AsyncGenerator<Buffer> {
  let start = Buffer.alloc(0);
  let recode: Recode | null = null;
  for await (const chunk of chunks) {
    if (recode !== null) {
      yield recode(chunk, true);
      continue;
    }
    start = Buffer.concat([start, chunk]);
    // The writer of a short first line may be waiting for the answer.
    if (start.length < START_BYTES && !/^[ -~]+\r?\n/.test(start.toString())) continue;
    recode = recoderFor(start, name, code);
    yield recode(start, true);
  }
  yield recode === null ? recoderFor(start, name, code)(start, false) : recode(Buffer.alloc(0), false);
}

type Recode = (bytes: Buffer, hasMore: boolean) => Buffer;

function recoderFor(bytes: Buffer, name: string, code = 'NOT_TEXT'): Recode {
  const start = bytes.toString('hex', 0, START_BYTES);
  const kind = UNREADABLE.find(([pattern]) => pattern.test(start))?.[1];
  if (kind !== undefined)
    throw usageError(code, `${name} is not UTF-8: it is ${kind}.`, 'Save it as plain text in UTF-8.');
  const isLittleEndian = /^(fffe|((?!00)..00){2})/.test(start);
  if (!isLittleEndian && !/^(feff|(00(?!00)..){2})/.test(start)) return (same) => same;
  const decoder = new TextDecoder(isLittleEndian ? 'utf-16le' : 'utf-16be', { fatal: true });
  return (next, stream) => {
    try {
      return Buffer.from(decoder.decode(next, { stream }));
    } catch {
      throw usageError('NOT_TEXT', `${name} is neither valid UTF-8 nor valid UTF-16.`, 'Save it as UTF-8.');
    }
  };
}
