/** Tells which program a process of the user's command is, and which variables have not reached it. */
import { execFileSync } from 'node:child_process';
import { basename } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { commandLineOf, environmentOf } from '../../base/system/process-texts.js';

export function wordsOf(pid: number): readonly string[] {
  const line = attempt(() =>
    process.platform === 'linux'
      ? commandLineOf(pid)
      : execFileSync('/bin/ps', ['-o', 'command=', '-p', String(pid)], { encoding: 'utf8' }),
  );
  return (line ?? '').trim().split('\0');
}

/** As in `node worker.js`. Other arguments are left out, since they may contain a password. */
export function programName(words: readonly string[]): string {
  const [program = '', ...rest] = words.join(' ').trim().split(/\s+/);
  const script = rest.find((word) =>
    /^[\w./@-]+\.(?:[cm]?[jt]s|py|rb|php|jar)$|\/\.?bin\/[\w.-]+$/.test(word),
  );
  return [program, ...(script === undefined ? [] : [script])].map((path) => basename(path)).join(' ');
}

/** The names of those that the process lacks, or has with another value. */
export function lostVariables(pid: number, given: Readonly<Record<string, string>>): readonly string[] {
  const variables = attempt(() => environmentOf(pid))?.split('\0') ?? [];
  // A program that sets its title overwrites its environment, which then shows nothing.
  if (!variables.some((one) => one.startsWith('PATH='))) return [];
  return Object.entries(given)
    .filter(
      ([name, value]) =>
        !name.startsWith('CONCLAVE_') && value !== '' && !variables.includes(`${name}=${value}`),
    )
    .map(([name]) => name);
}
