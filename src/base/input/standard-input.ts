/** Reads the standard input of a command. */
import { fstatSync, readFileSync, type Stats, statSync } from 'node:fs';
import { UserError, usageError } from '../errors/user-error.js';
import { VALUE_BYTES_MAX } from '../resp/limits.js';
import type { BinaryString } from '../resp/reply.js';
import { fileTooLong, readFailure, readNamedFile } from './read-failure.js';

/** The context of a command. `ownsTerminal` is false if the REPL reads standard input. */
interface Reader {
  readonly ownsTerminal: boolean;
}

const INPUT = 0;
/** The flag of `open` for reading and writing, as /proc shows it in octal. */
const READ_AND_WRITE = 0o2;

/**
 * One character per byte. Throws a usage error if the REPL reads standard input, and `VALUE_TOO_LONG` as soon
 * as the input exceeds the size of a value.
 */
export async function readStandardInput(
  reader: Reader,
  tooLong: () => Error = valueTooLong,
): Promise<BinaryString> {
  requireStandardInput(reader);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of standardInput()) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > VALUE_BYTES_MAX) throw tooLong();
  }
  return Buffer.concat(chunks).toString('latin1');
}

/** All bytes of a file, or of standard input for `-`. Throws a usage error with `code`. */
export async function readInput(path: string, reader: Reader, code: string): Promise<Buffer> {
  if (path !== '-') return readNamedFile(path, code);
  return Buffer.from(await readStandardInput(reader, () => fileTooLong('Standard input', code)), 'latin1');
}

/** Yields the input in chunks. Throws a usage error if it cannot be read; Node would treat it as empty. */
export async function* standardInput(): AsyncGenerator<Buffer> {
  checkInput();
  try {
    for await (const chunk of process.stdin) yield Buffer.from(chunk);
  } catch (error) {
    throw readFailure(error, 'Standard input', 'NO_STANDARD_INPUT');
  }
}

/** Throws a usage error if the REPL reads standard input. */
export function requireStandardInput({ ownsTerminal }: Reader): void {
  if (ownsTerminal) return;
  throw usageError(
    'NO_STANDARD_INPUT',
    'Commands cannot read standard input here.',
    'Run the command from a shell instead.',
  );
}

function checkInput(): void {
  const stats = fstatSync(INPUT);
  if (stats.isDirectory()) throw unusable('is a folder');
  if (wasClosed(stats)) throw unusable('is closed');
}

function unusable(what: string): UserError {
  return usageError(
    'NO_STANDARD_INPUT',
    `Standard input ${what}.`,
    'Pipe something in, or redirect a file to it.',
  );
}

/**
 * If standard input is closed, Node opens the null device for reading and writing in its place. A shell opens
 * it only for reading, when the user wants an empty input. If the system does not show the flags, this
 * assumes the latter.
 */
function wasClosed(stats: Stats): boolean {
  if (!stats.isCharacterDevice() || process.stdin.isTTY === true) return false;
  try {
    if (stats.rdev !== statSync('/dev/null').rdev) return false;
    const flags = /^flags:\s*([0-7]+)$/m.exec(readFileSync(`/proc/self/fdinfo/${INPUT}`, 'utf8'))?.[1];
    return flags !== undefined && (Number.parseInt(flags, 8) & READ_AND_WRITE) !== 0;
  } catch {
    return false;
  }
}

function valueTooLong(): UserError {
  return new UserError(
    'VALUE_TOO_LONG',
    `Standard input is longer than the maximum of ${VALUE_BYTES_MAX} bytes for a value. Nothing was written.`,
    'Split it across several keys.',
  );
}
