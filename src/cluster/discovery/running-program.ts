/** Tells which program a process of the user's command is, and which variables have not reached it. */
import { execFileSync } from 'node:child_process';
import { basename } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import { commandLineOf, environmentOf } from '../../base/system/process-texts.js';

const SCRIPT =
  /^(?!-)(?:(?:[^:=]*\/)?[\p{L}\w .@-]+\.(?:[cm]?[jt]sx?|py|rb|php|jar)|(?:[^:=]*\/)?\.?bin\/[\w.-]+)$/u;
/** The word after these options is a hook, a configuration or a line of code, and not the application. */
const TAKES_FILE =
  /^(-([rcep]|cp|classpath)|--(require|import|preload|(experimental-)?loader|config|eval|print|class-path|watch-path|test-reporter))$/;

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
  // A title that a program has set is one word, and so is a line of `ps`.
  const given = words.filter((word) => word !== '');
  const all = given.length === 1 ? given.join().trim().split(/\s+/) : given;
  const scripts = all.filter(
    (word, at) => at > 0 && SCRIPT.test(word) && !TAKES_FILE.test(all[at - 1] ?? ''),
  );
  // An installed runner, such as ts-node, comes before the script that it runs.
  const script = scripts.find((path) => !path.includes('node_modules/')) ?? scripts[0];
  return [all[0] ?? '', ...(script === undefined ? [] : [script])].map((path) => basename(path)).join(' ');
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
