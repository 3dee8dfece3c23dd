/** Reads the password for `--password-file`. */
import { statSync } from 'node:fs';
import { parsePassword } from '../../base/input/password-file.js';
import { readInput } from '../../base/input/standard-input.js';
import { shellWord } from '../../base/text/shell-word.js';
import type { CommandContext } from './command-context.js';

/** `-` is standard input. Throws a usage error if it contains no password. */
export async function readGivenPassword(file: string, context: CommandContext): Promise<string> {
  const source = file === '-' ? 'Standard input' : file;
  const password = parsePassword(await readInput(file, context, 'BAD_PASSWORD_FILE'), source);
  if (password !== password.trim()) {
    context.writeMessage(
      `Warning: ${source} has space around the password. Clients must send that space too.\n`,
    );
  }
  return password;
}

/** For the file of a setting, which is read later. A pipe can be read only once. */
export async function warnOfSpace(file: string, context: CommandContext): Promise<void> {
  try {
    if (statSync(file).isFile()) await readGivenPassword(file, context);
  } catch {
    // It is an error only if a new cluster needs the password.
  }
}

const ACCESS_OF_OTHERS = 0o077;

/** Empty if only the owner can read the file. Not an error, because secrets in containers are often readable. */
export function warnOfReaders(file: string | undefined): string {
  if (file === undefined || file === '-') return '';
  const mode = statSync(file, { throwIfNoEntry: false })?.mode ?? 0;
  if ((mode & ACCESS_OF_OTHERS) === 0) return '';
  return `Warning: other users can read the password in ${file}. Run: chmod 600 ${shellWord(file)}\n`;
}

export const READABLE_PASSWORD =
  'Without TLS, the password is readable on the network. To encrypt it, start with --tls.';
