/** The history of the prompt, kept in a file between sessions. Lines with passwords are not kept. */

import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { attempt } from '../../../base/errors/user-error.js';
import { splitArguments } from '../../../base/resp/split-arguments.js';
import { toBinary } from '../../../base/text/binary-text.js';
import { toPrintable } from '../../../base/text/printable.js';
import { hasPassword } from '../../../base/text/url-passwords.js';

const LINES_MAX = 1000;

/** Matches `AUTH …`, `HELLO 3 AUTH …` and `exec -- AUTH …`, ignoring case, and URLs with a password. */
export function isSecret(line: string): boolean {
  return /(^|[\s"'])auth($|[\s"'])/i.test(line) || hasPassword(line);
}

export class History {
  /** Oldest first. */
  private readonly known: string[];

  /** If the file cannot be read or written, only the history is lost. Without a file, it lasts for one session. */
  constructor(private readonly file?: string) {
    const lines = file === undefined ? [] : readLines(file);
    this.known = lines.slice(-LINES_MAX);
    if (lines.length > 2 * LINES_MAX)
      this.attempt((path) => writeFileSync(path, this.text(), { mode: 0o600 }));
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
    this.attempt((path) => {
      mkdirSync(dirname(path), { recursive: true });
      appendFileSync(path, `${line}\n`, { mode: 0o600 });
    });
  }

  private text(): string {
    return this.known.map((line) => `${line}\n`).join('');
  }

  private attempt(write: (path: string) => void): void {
    try {
      if (this.file !== undefined) write(this.file);
    } catch {
      // The session continues without it.
    }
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
