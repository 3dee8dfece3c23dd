/** Reads what the explored command has printed, and recognizes common problems in it. */
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { withFileErrors } from '../../../base/errors/user-error.js';
import { LANGUAGES, type Language, loaderOf } from '../adapters/environment.js';

const TAIL_BYTES = 256 * 1024;
const TAIL_LINES = 10;
const TAIL_LINES_LENGTH_MAX = 4096;
const CANNOT_CONNECT = /refused|\b6379\b|(?:not|n't|to|error) connect|ConnectionError|MaxRetriesPerRequest/i;

/** For each runner: how its summary reads, and the variables that load its adapter. */
const RUNNERS = [
  ['jest', /^Test Suites: .*\d total/m, 'NODE_OPTIONS'],
  ['vitest', /^ Test Files {2}\d/m, 'NODE_OPTIONS'],
  ['mocha', /^ {2}\d+ passing \(/m, 'NODE_OPTIONS'],
  ['node:test', /^[#ℹ] duration_ms \d/m, 'NODE_OPTIONS'],
  ['pytest', /^(?:=+ )?\d+ (?:passed|failed).* in \d+\.\d+s/m, 'PYTHONPATH'],
  ['minitest', /^\d+ runs, \d+ assertions/m, 'RUBYOPT'],
  ['rspec', /^[1-9]\d* examples?, \d+ failure/m, 'RUBYOPT and SPEC_OPTS'],
] as const;

/** Returns the end of the file, without colours. */
export function readOutput(file: string): string {
  const descriptor = withFileErrors(file, () => openSync(file, 'r'));
  try {
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(size, TAIL_BYTES));
    const length = readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
    return stripVTControlCharacters(bytes.toString('utf8', 0, length));
  } finally {
    closeSync(descriptor);
  }
}

/** Returns a warning if `readOutput` leaves out the start of the file. */
export function unreadOutputIn(file: string): readonly string[] {
  if (withFileErrors(file, () => statSync(file)).size <= TAIL_BYTES) return [];
  return [
    `Only the last ${TAIL_BYTES / 1024} KiB of the command's output are searched for logged errors, and for runners without an adapter.`,
  ];
}

/** Leaves out the frames of stack traces, which would push the error itself out. */
export function lastLinesOf(output: string): readonly string[] {
  return output
    .slice(-TAIL_LINES_LENGTH_MAX)
    .split(/\r?\n/)
    .filter((line) => !/^\s*$|^\s+at .*[:(]/.test(line))
    .slice(-TAIL_LINES);
}

export function showsFailedConnection(output: string): boolean {
  return CANNOT_CONNECT.test(output);
}

function lostRunnersIn(output: string, connected: ReadonlySet<string>): readonly (typeof RUNNERS)[number][] {
  return RUNNERS.filter(([runner, summary]) => !connected.has(runner) && summary.test(output));
}

export function lostLanguagesIn(output: string, connected: ReadonlySet<string>): readonly Language[] {
  const variables: string[] = lostRunnersIn(output, connected).map(([, , variable]) => variable);
  return LANGUAGES.filter((language) => variables.includes(loaderOf(language).variable));
}

/** Returns a warning for each runner that printed its summary, although its adapter is not among those that `connected`. */
export function lostAdaptersIn(output: string, connected: ReadonlySet<string>): readonly string[] {
  return lostRunnersIn(output, connected).map(
    ([runner, , variables]) =>
      `${runner} ran without its adapter, so its tests count as one. If the command sets or clears variables, make it keep the values of ${variables}, and of CONCLAVE_EXPLORE_*.`,
  );
}
