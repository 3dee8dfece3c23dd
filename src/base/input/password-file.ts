/** Reads a password from a file. */
import { usageError } from '../errors/user-error.js';
import { readNamedFile } from './read-failure.js';
import { decodeText } from './text-encoding.js';

const PASSWORD_BYTES_MAX = 1024;
/** Leaves room for UTF-16 and blank lines. */
const FILE_BYTES_MAX = 8 * PASSWORD_BYTES_MAX;

/** Throws a usage error if the file cannot be read or does not contain a valid password. */
export function readPasswordFile(file: string): string {
  return parsePassword(readNamedFile(file, 'BAD_PASSWORD_FILE'), file);
}

/** The only line of `source` that is not blank. Space around it stays, since a password may contain any character. */
export function parsePassword(bytes: Buffer, source: string): string {
  const invalid = (problem: string): Error =>
    usageError(
      'BAD_PASSWORD_FILE',
      `${source} does not contain a valid password: ${problem}.`,
      'It must contain one line of text.',
    );
  const tooLong = `it is longer than ${PASSWORD_BYTES_MAX} bytes`;
  if (bytes.length > FILE_BYTES_MAX) throw invalid(tooLong);
  let lines: readonly string[];
  try {
    lines = decodeText(bytes, source).split('\n');
  } catch {
    throw invalid('it is not UTF-8 text');
  }
  const [text, second] = lines.filter((line) => line.trim() !== '');
  if (text === undefined) throw invalid('it is empty');
  if (second !== undefined) throw invalid('it has more than one line');
  if (Buffer.byteLength(text) > PASSWORD_BYTES_MAX) throw invalid(tooLong);
  return text;
}
