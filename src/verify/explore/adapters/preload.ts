/** Node.js loads this before every program of the explored command. If that is a test runner, it gets the flags for its adapter. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { SOCKET_VARIABLE, TESTS_VARIABLE } from './protocol.js';
import { realPath, Selection } from './selection.js';
import { vitestAddress } from './vitest-address.js';

const { argv } = process;
const sibling = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const hasFlag = (name: string): boolean => argv.some((word) => word.split('=')[0] === name);

function addFlags(...flags: string[]): void {
  argv.splice(argv.includes('--') ? argv.indexOf('--') : argv.length, 0, ...flags);
}

/** Some runners refuse a switch that is given twice. */
function removeSwitches(names: RegExp): void {
  for (let at = argv.length - 1; at > 1; at--) {
    const name = /^--?(?:no-)?([^=]+)/.exec(argv[at] ?? '')?.[1];
    if (name && names.test(name)) argv.splice(at, /^(true|false|\d+%?)$/.test(argv[at + 1] ?? '') ? 2 : 1);
  }
}

/** Signs of a root hook, a global or a plugin for assertions, which the tests of other files may need. */
const SHARED_SETUP =
  /^(before|after|setup|teardown|suiteSetup|suiteTeardown|process\.env)|\bglobal(This)?\.\w+ =|^(chai\.)?use\(|\bshould(\(\)|['"])/m;

/** Mocha loads all files before any hook runs. This leaves out those that seem to have nothing but unselected suites. */
function ignoreMochaFiles(program: string): void {
  const load = createRequire(program);
  const folder = join(program, '../../lib/cli');
  const part = (name: string) =>
    load(join(folder, existsSync(join(folder, `${name}.cjs`)) ? `${name}.cjs` : name));
  const selection = new Selection();
  try {
    const { _: specs, extension, recursive, delay } = part('options').loadOptions(argv.slice(2));
    const lookup = part('lookup-files');
    const files: string[] = (specs.length > 0 ? specs : ['./test']).flatMap((spec: string) =>
      (lookup.lookupFiles ?? lookup)(spec, extension, recursive),
    );
    for (const file of files) {
      // The flag takes patterns, and with `--delay` any file may be the one that starts the run.
      if (delay || /[^\w ./@-]/.test(file) || selection.hasFile(file)) continue;
      const text = readFileSync(file, 'utf8');
      if (/^(describe|suite)\b/m.test(text) && !SHARED_SETUP.test(text)) addFlags('--ignore', file);
    }
  } catch {
    // Mocha reports a wrong option or pattern itself.
  }
  // Mocha fails if no file is left.
  addFlags('--file', sibling('mocha.cjs'));
}

/** Whether `node --test` has started this file, or it is run directly and imports node:test. */
function isNodeTestFile(program: string): boolean {
  if (process.execArgv.includes('--test')) return false;
  if (process.env.NODE_TEST_CONTEXT) return true;
  if (program.includes('/node_modules/') || !existsSync(program) || !statSync(program).isFile()) return false;
  return /['"]node:test['"]/.test(readFileSync(program, 'utf8'));
}

/** A test that fails under a fault often leaves its client open, so the runners are also told to exit when they are done. */
function adapt(program: string): void {
  if (/\/mocha\/bin\/_?mocha(\.c?js)?$/.test(program)) {
    removeSwitches(/^(parallel|p|watch|w|fail-zero|exit)$/);
    addFlags('--require', sibling('mocha.cjs'), '--no-parallel', '--no-watch', '--no-fail-zero', '--exit');
    if (process.env[TESTS_VARIABLE]) ignoreMochaFiles(program);
  } else if (program.endsWith('/vitest/vitest.mjs')) {
    removeSwitches(/^(run|watch|w|cache|coverage|coverage\.enabled)$/);
    if (!hasFlag('--reporter')) addFlags('--reporter=default');
    addFlags(
      `--reporter=${vitestAddress('vitest-reporter.mjs')}`,
      '--run',
      '--no-cache',
      '--coverage.enabled=false',
    );
  } else if (/\/jest(-cli)?\/bin\/jest\.js$/.test(program)) {
    removeSwitches(
      /^(i|w|b|bail|force-?exit|run-?in-?band|max-?workers|watch(-?all)?|(collect-?)?coverage|pass-?with-?no-?tests)$/i,
    );
    addFlags('--runInBand', '--bail=0', '--coverage=false', '--passWithNoTests', '--forceExit');
    if (!hasFlag('--testRunner')) addFlags(`--testRunner=${sibling('jest-runner.cjs')}`);
    if (!hasFlag('--testSequencer')) addFlags(`--testSequencer=${sibling('jest-sequencer.cjs')}`);
  } else if (isNodeTestFile(program)) {
    createRequire(import.meta.url)('./node-test.cjs');
  }
}

if (process.env[SOCKET_VARIABLE] && isMainThread && argv[1]) adapt(realPath(argv[1]));
