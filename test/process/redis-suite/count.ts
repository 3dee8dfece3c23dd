/** Accounts for every test of Redis's suite: it has passed, or it is left out for a reason. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ADAPTED, AS_FUNCTION, TEST_START } from './edit-units.js';
import { matches, SLOW } from './skip-lists.js';
import { LEFT_OUT_UNITS, UNITS } from './units.js';

/** The rows of the table in docs/internals/redis-suite.md. */
const OUTCOMES = {
  passed: 'passed as they are',
  adapted: 'passed with more time, or with a wait for a blocked client',
  denied: 'left out: conclave behaves differently, or lacks a command or a setting',
  asFunction: 'left out: the tests of scripts once more, as functions',
  needsInternals: "left out: they need `DEBUG`, `SAVE`, Redis's replication or `CONFIG SET maxmemory`",
  notExternal: 'left out: the suite skips them on a server that it has not started, or with one database',
  slow: 'left out: they are slow, or need gigabytes of memory',
  unitOfMissingFeature: 'whole units left out: features that conclave lacks, such as `DUMP` and ACLs',
  unitOfInternals: "whole units left out: Redis's files, replication, cluster bus, memory and process",
  unitNotTried: 'whole units left out, although conclave has commands of theirs, such as `AUTH` and `INFO`',
} as const;

export type Outcome = keyof typeof OUTCOMES;

/** The reasons that the suite gives at the end of a line. */
const IGNORED: readonly (readonly [RegExp, Outcome])[] = [
  [new RegExp(`${AS_FUNCTION}$`), 'asFunction'],
  [/Tag: needs:\S+ denied$/, 'needsInternals'],
  [/Not supported on (external server|singledb)$/, 'notExternal'],
  [/(Tag: slow denied|large memory flag not provided)$/, 'slow'],
];

export const hasPassed = (outcome: Outcome): boolean => outcome === 'passed' || outcome === 'adapted';

const linesOf = (status: string, output: string): string[] =>
  output.match(new RegExp(`(?<=^\\[${status}\\]: ).*`, 'gm')) ?? [];

/** An outcome for each test in the output of a unit, apart from those that failed. Throws if none has passed. */
export function outcomesOf(unit: string, output: string): Outcome[] {
  const passed = linesOf('ok', output);
  if (passed.length === 0) throw new Error(`No test of ${unit} has passed:\n${output.slice(-4000)}`);
  return [
    ...passed.map((name) => (name.startsWith(ADAPTED) ? 'adapted' : 'passed')),
    ...linesOf('skip', output).map((name) =>
      SLOW.some((entry) => matches(entry, name)) ? 'slow' : 'denied',
    ),
    ...linesOf('ignore', output).map((line) => {
      const [, outcome] = IGNORED.find(([reason]) => reason.test(line)) ?? [];
      if (outcome === undefined) throw new Error(`${unit} leaves out a test for an unknown reason: ${line}`);
      return outcome;
    }),
  ];
}

/** The entries of a skip list that have skipped no test. */
export function unusedEntries(entries: readonly string[], output: string): string[] {
  const skipped = linesOf('skip', output);
  return entries.filter((entry) => !skipped.some((name) => matches(entry, name)));
}

/** An outcome for each test of the units that do not run. `source`: the folder of Redis's source code. */
export function outcomesOfOtherUnits(source: string): Outcome[] {
  const read = (name: string): string => readFileSync(join(source, 'tests', `${name}.tcl`), 'latin1');
  const [, list = ''] = /^set ::all_tests \{([^}]*)\}/m.exec(read('test_helper')) ?? [];
  return list
    .trim()
    .split(/\s+/)
    .flatMap((name) => {
      const unit = UNITS.find((one) => `unit/${one.name}` === name);
      if (unit !== undefined && !unit.isSlow) return [];
      const [outcome] = unit
        ? ['slow']
        : (Object.entries(LEFT_OUT_UNITS).find(([, names]) => names.test(name)) ?? []);
      if (outcome === undefined) throw new Error(`${name} neither runs nor has a reason in units.ts.`);
      return (read(name).match(new RegExp(TEST_START, 'gm')) ?? []).map(() => outcome as Outcome);
    });
}

/** A table in Markdown. */
export function formatCount(outcomes: readonly Outcome[]): string {
  const run = outcomes.filter(hasPassed).length;
  const rows: (readonly [number, string])[] = [
    ...Object.entries(OUTCOMES).map(
      ([outcome, text]) => [outcomes.filter((one) => one === outcome).length, text] as const,
    ),
    [outcomes.length, `in all: ${run} run, ${run} passed, ${outcomes.length - run} left out`],
  ];
  const width = Math.max(...rows.map(([, text]) => text.length));
  return [['tests', 'outcome'] as const, ['----:', '-'.repeat(width)] as const, ...rows]
    .map(([count, text]) => `| ${String(count).padStart(5)} | ${text.padEnd(width)} |`)
    .join('\n');
}
