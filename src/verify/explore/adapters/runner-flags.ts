/**
 * The flags that load the adapters of Jest, Mocha and Vitest. A test that fails under a fault often leaves its client open, so the
 * runners are also told to exit when they are done. Some refuse a flag that is given twice.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CommandLine } from '../../../base/text/command-line.js';
import { OVERLAP_VARIABLE } from './overlap/protocol.js';
import { wrapVitestConfig } from './overlap/vitest-flags.js';
import { TESTS_VARIABLE } from './protocol.js';
import { isRerun, Selection } from './selection.js';
import { vitestAddress } from './vitest-address.js';

export interface Runner {
  readonly name: string;
  /** Matches the path of the program. Its first group is the folder of the package. */
  readonly program: RegExp;
  readonly versionMin: string;
  /** The cause and the cure, if a flag rules out the adapter. */
  misfit?(line: CommandLine): string | undefined;
  adapt(line: CommandLine, program: string): void;
}

const sibling = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Signs of a root hook, a global or a plugin for assertions, which the tests of other files may need. */
const SHARED_SETUP =
  /^(before|after|setup|teardown|suiteSetup|suiteTeardown|process\.env)|\bglobal(This)?\.\w+ =|^(chai\.)?use\(|\bshould(\(\)|['"])/m;

/** Mocha loads all files before any hook runs. This leaves out those that seem to have nothing but unselected suites. */
function ignoreMochaFiles(program: string, line: CommandLine): void {
  const load = createRequire(program);
  const folder = join(program, '../../lib/cli');
  const part = (name: string) =>
    load(join(folder, existsSync(join(folder, `${name}.cjs`)) ? `${name}.cjs` : name));
  const selection = new Selection();
  // Any file may define a test whose file is unknown.
  if (selection.hasFile(process.cwd())) return;
  try {
    const { _: specs, extension, recursive, delay } = part('options').loadOptions(line.words);
    const lookup = part('lookup-files');
    const files: string[] = (specs.length > 0 ? specs : ['./test']).flatMap((spec: string) =>
      (lookup.lookupFiles ?? lookup)(spec, extension, recursive),
    );
    for (const file of files) {
      // The flag takes patterns, and with `--delay` any file may be the one that starts the run.
      if (delay || /[^\w ./@-]/.test(file) || selection.hasFile(file)) continue;
      const text = readFileSync(file, 'utf8');
      if (/^(describe|suite)\b/m.test(text) && !SHARED_SETUP.test(text)) line.add('--ignore', file);
    }
  } catch {
    // Mocha reports a wrong option or pattern itself.
  }
  // Mocha fails if no file is left.
  line.add('--file', sibling('mocha.cjs'));
}

function adaptMocha(line: CommandLine, program: string): void {
  line.remove('parallel|p|watch|w|exit', 'switch');
  line.add('--require', sibling('mocha.cjs'), '--no-parallel', '--no-watch', '--exit');
  if (isRerun()) {
    line.remove('reporter|R', 'value');
    line.remove('failzero', 'switch');
    line.add('--reporter=spec', '--no-fail-zero');
  }
  ignoreMochaFiles(program, line);
}

function adaptVitest(line: CommandLine, program: string): void {
  const orderFile = process.env[OVERLAP_VARIABLE];
  if (orderFile) wrapVitestConfig(line, program, orderFile);
  line.remove('run|watch|w', 'switch');
  if (isRerun()) {
    line.remove('cache|coverage|coverage.enabled', 'switch');
    line.remove('reporter', 'value');
    line.add('--reporter=default', '--no-cache', '--coverage.enabled=false');
  }
  line.add(`--reporter=${vitestAddress('vitest-reporter.mjs')}`, '--run');
}

function adaptJest(line: CommandLine): void {
  const filler = '--runInBand';
  line.remove('i|w|b|bail|forceexit|runinband|maxworkers|watch(all)?', 'switch', filler);
  const needsSequencer = process.env[TESTS_VARIABLE] || process.env[OVERLAP_VARIABLE];
  line.remove(needsSequencer ? 'testrunner|testsequencer' : 'testrunner', 'value', filler);
  if (isRerun()) {
    // The first run has changed what `--onlyFailures` selects.
    line.remove(
      'u|updatesnapshot|ci|(collect)?coverage|json|f|onlyfailures|passwithnotests',
      'switch',
      filler,
    );
    line.remove('outputfile|testresultsprocessor', 'value', filler);
    line.remove('reporters', 'list', filler);
    line.add(
      '--reporters=default',
      '--testResultsProcessor=',
      '--ci',
      '--coverage=false',
      '--passWithNoTests',
    );
  }
  line.add('--runInBand', '--bail=0', '--forceExit', `--testRunner=${sibling('jest-runner.cjs')}`);
  if (!line.get('testsequencer')) line.add(`--testSequencer=${sibling('jest-sequencer.cjs')}`);
}

export const RUNNERS: readonly Runner[] = [
  { name: 'mocha', program: /^(.*\/mocha)\/bin\/_?mocha(\.c?js)?$/, versionMin: '8.2', adapt: adaptMocha },
  { name: 'vitest', program: /^(.*\/vitest)\/vitest\.mjs$/, versionMin: '1', adapt: adaptVitest },
  {
    name: 'jest',
    program: /^(.*\/jest(-cli)?)\/bin\/jest\.js$/,
    versionMin: '27',
    misfit: (line) =>
      line.get('testrunner')?.includes('jest-circus') === false
        ? 'The adapter needs jest-circus, which --testRunner replaces. Remove that flag.'
        : undefined,
    adapt: adaptJest,
  },
];
