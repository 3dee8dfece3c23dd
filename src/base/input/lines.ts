/** Splits input of any length into lines, holding no more than one chunk and one line in memory. */
import { createReadStream } from 'node:fs';
import { addAbortSignal } from 'node:stream';
import { usageError } from '../errors/user-error.js';
import type { BinaryString } from '../resp/reply.js';
import { toText } from '../text/binary-text.js';
import { readFailure } from './read-failure.js';
import { standardInput } from './standard-input.js';
import { notText, toUtf8 } from './text-encoding.js';

export interface LineSource {
  /** How errors name the input. */
  readonly name: string;
  readonly lineBytesMax: number;
  /** Of the error for input that is not text, and by default for a line that is too long. */
  readonly code: string;
  readonly tooLongCode?: string;
  /** What a line should contain, such as `event`. */
  readonly item: string;
  /** How to write bytes that are not text. */
  readonly bytesHint?: string;
  /** Nothing is decoded or removed, and only LF ends a line. */
  readonly isRaw?: boolean;
}

export interface Lines {
  readonly lines: readonly BinaryString[];
  /** False: the last line has no line break, because the input ends there. */
  readonly isWhole: boolean;
}

/** Files that were joined have a byte-order mark each. */
const MARKS = /^(?:\xef\xbb\xbf){1,2}/;

export function inputName(path: string): string {
  return path === '-' ? 'standard input' : path;
}

/** The bytes of a file, or of standard input for `-`. Throws a usage error if they cannot be read. */
export async function* inputChunks(path: string, signal?: AbortSignal): AsyncGenerator<Buffer> {
  // Otherwise a silent pipe would keep the process waiting.
  if (path === '-' && signal !== undefined) addAbortSignal(signal, process.stdin);
  try {
    yield* path === '-' ? standardInput() : createReadStream(path, { signal });
  } catch (error) {
    throw readFailure(error, path, 'NO_SUCH_FILE', 'Give a file, or - for standard input.');
  }
}

/** Yields the lines that each chunk completes, without their LF, CRLF or CR. Throws usage errors. */
export async function* splitLines(chunks: AsyncIterable<Buffer>, source: LineSource): AsyncGenerator<Lines> {
  const { name, lineBytesMax, isRaw = false } = source;
  const clean = (lines: string[]): string[] =>
    isRaw ? lines : lines.map((line) => (line[0] === '\xef' ? line.replace(MARKS, '') : line));
  let begun = '';
  let count = 0;
  let isAfterReturn = false;
  for await (const chunk of isRaw ? chunks : toUtf8(chunks, name)) {
    if (chunk.length === 0) continue;
    const text: string = chunk.toString('latin1', isAfterReturn && chunk[0] === 0x0a ? 1 : 0);
    isAfterReturn = !isRaw && text.endsWith('\r');
    const lines = text.split(isRaw || !text.includes('\r') ? '\n' : /\r\n?|\n/);
    lines[0] = begun + lines[0];
    const long = lines.findIndex(({ length }) => length > lineBytesMax);
    if (long >= 0) {
      const message = `Line ${count + long + 1} of ${name} is longer than ${lineBytesMax / 2 ** 20} MiB.`;
      throw usageError(source.tooLongCode ?? source.code, message, `Put one ${source.item} on each line.`);
    }
    // Other files than text have a zero byte in or right after their first line. A later one spoils only its line, and is left to the caller.
    const start = count > 1 ? '' : `${count === 0 ? lines[0] : ''}${lines[1 - count]?.[0] ?? ''}`;
    if (!isRaw && start.includes('\0')) throw notText(1, name, source.code, source.bytesHint);
    begun = lines.pop() ?? '';
    count += lines.length;
    yield { lines: clean(lines), isWhole: true };
  }
  if (begun !== '') yield { lines: clean([begun]), isWhole: false };
}

/** Throws a usage error with the `number` of the line if it is not UTF-8. */
export function lineText(line: BinaryString, number: number, { name, code, bytesHint }: LineSource): string {
  const text = toText(line);
  if (text === null) throw notText(number, name, code, bytesHint);
  return text;
}
