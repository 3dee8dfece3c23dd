/** Tells which program a process of the user's command is, and which variables have not reached it. */

import { basename } from 'node:path';
import type { Invocation } from '../../base/process/table/process-table.js';

/** The names of the executable files of Redis and of the servers that replace it. */
export const REDIS_PROGRAM = /^(?:(?:redis|valkey|keydb)-(?:server|stack)|dragonfly)/i;

const SCRIPT =
  /^(?!-)(?:(?:[^:=]*\/)?[\p{L}\w .@-]+\.(?:[cm]?[jt]sx?|py|rb|php|jar)|(?:[^:=]*\/)?\.?bin\/[\w.-]+)$/u;
/** The word after these options is a hook, a configuration or a line of code, and not the application. */
const TAKES_FILE =
  /^(-([rcep]|cp|classpath)|--(require|import|preload|(experimental-)?loader|config|eval|print|class-path|watch-path|test-reporter))$/;

/** As in `node worker.js`. Other arguments are left out, since they may contain a password. */
export function programName(words: readonly string[]): string {
  // A title that a program has set is one word.
  const all = words.length === 1 ? words.join().trim().split(/\s+/) : words;
  const scripts = all.filter(
    (word, at) => at > 0 && SCRIPT.test(word) && !TAKES_FILE.test(all[at - 1] ?? ''),
  );
  // An installed runner, such as ts-node, comes before the script that it runs.
  const script = scripts.find((path) => !path.includes('node_modules/')) ?? scripts[0];
  return [all[0] ?? '', ...(script === undefined ? [] : [script])].map((path) => basename(path)).join(' ');
}

/** The names of those that the process lacks, or has with another value. */
export function lostVariables(
  { variables }: Invocation,
  given: Readonly<Record<string, string>>,
): readonly string[] {
  // A program that sets its title overwrites its environment, which then shows nothing.
  if (!variables.some((one) => one.startsWith('PATH='))) return [];
  return Object.entries(given)
    .filter(
      ([name, value]) =>
        !name.startsWith('CONCLAVE_') && value !== '' && !variables.includes(`${name}=${value}`),
    )
    .map(([name]) => name);
}
