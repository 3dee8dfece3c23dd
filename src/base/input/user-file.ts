/** Reads files that the user names, checks those to be written, and explains errors. */
import { accessSync, constants, existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import { attempt, UserError, usageError } from '../errors/user-error.js';
import { readNamedFile } from './read-failure.js';
import { decodeText } from './text-encoding.js';

/** Replaces a leading `~` with the home folder. No shell does that at conclave's own prompts, or in `--flag=~/file`. */
export function expandHome(path: string): string {
  // A user may have neither HOME nor an entry in /etc/passwd.
  return attempt(() => path.replace(/^~(?=\/|$)/, (tilde) => homedir() || tilde)) ?? path;
}

/**
 * Called before the work whose result goes to the file. Throws if the file, or its folder if it does not
 * exist yet, is not writable.
 */
export function checkWritable(file: string): void {
  if (file === '-') {
    throw usageError(
      'BAD_PATH',
      '"-" cannot mean standard output here, because the command prints its report there.',
      'Name a file.',
    );
  }
  const isThere = existsSync(file);
  try {
    accessSync(isThere ? file : dirname(resolve(file)), constants.W_OK);
  } catch (error) {
    throw writeFailure(error, file);
  }
}

/** The text without a byte-order mark. Throws a usage error, with `code` if the file cannot be read. */
export function readUserFile(file: string, code: string): string {
  return decodeText(readNamedFile(file, code), file);
}

/** Explains an error of the operating system. */
export function writeFailure(error: unknown, file: string): UserError {
  const reason = error instanceof Error ? error.message.replace(/, .*$/, '') : String(error);
  const failure = new UserError('FILE_FAILED', `Cannot write ${file}: ${reason}.`, 'Choose another file.');
  return Object.assign(failure, { cause: error });
}

/** A file name as the user has typed it. Throws a usage error. */
export function parsePath(text: string): string {
  if (text.trim() !== '') return expandHome(text);
  throw usageError('BAD_PATH', `"${text}" is not a file name.`);
}
