/**
 * The history of the prompt. Its lines have the values of a cluster, so each is saved among the files of that cluster, and is deleted with
 * it. Lines with passwords are not kept.
 */

import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { attempt } from '../../../base/errors/user-error.js';
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { toPrintable } from '../../../base/text/printable.js';
import { hasPassword } from '../../../base/text/url-passwords.js';

const LINES_MAX = 1000;

/** `AUTH`, also within `HELLO` and `MIGRATE`, the passwords of `CONFIG SET`, and `ACL SETUSER`. */
const SECRET_WORD = /(^|[\s"'])(auth2?|requirepass|masterauth|setuser)($|[\s"'])/i;

/** Whether the line has a command or a URL with a password. */
export function isSecret(line: string): boolean {
  return SECRET_WORD.test(line) || hasPassword(line);
}

/** The file of the cluster that a line concerns; an empty line means the present one. Undefined if there is no such cluster. */
export type HistoryFile = (line: string) => string | undefined;

export class History {
  /** Oldest first. */
  private readonly known: string[];

  /** If the file cannot be read or written, only the history is lost. Without a file, it lasts for one session. */
  constructor(private readonly fileFor?: HistoryFile) {
    const file = fileFor?.('');
    const lines = file === undefined ? [] : readLines(file);
    this.known = lines.slice(-LINES_MAX);
    if (file !== undefined && lines.length > 2 * LINES_MAX)
      attempt(() => writeFileSync(file, this.text(), { mode: 0o600 }));
  }

  /** Newest first. */
  get newestFirst(): readonly string[] {
    return this.known.toReversed();
  }

  /** Skips blank lines, passwords, and repetitions of the last line. */
  add(command: string): void {
    const line = onOneLine(command);
    if (line.trim() === '' || isSecret(command) || line === this.known.at(-1)) return;
    this.known.push(line);
    const file = this.fileFor?.(line);
    // It creates no folder, so a line that comes after the end of its cluster is not saved.
    if (file !== undefined) attempt(() => appendFileSync(file, `${line}\n`, { mode: 0o600 }));
  }

  private text(): string {
    return this.known.map((line) => `${line}\n`).join('');
  }
}

const QUOTED = /"[^"\\]*(?:\\.[^"\\]*)*"|'.*?(?<!\\)'/gs;

/** The same command, with escapes for the line breaks within its quotes. */
function onOneLine(command: string): string {
  if (!command.includes('\n')) return command;
  const escaped = (quoted: string): string =>
    quoted.includes('\n') ? toPrintable(splitArguments(toBinary(quoted))?.[0] ?? '') : quoted;
  return command.replace(QUOTED, escaped).replaceAll('\n', ' ');
}

function readLines(file: string): readonly string[] {
  const text = attempt(() => readFileSync(file, 'utf8')) ?? '';
  return text.split('\n').filter((line) => line !== '');
}
