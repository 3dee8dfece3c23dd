/** Node.js loads this before every program of the explored command. If that is a test runner, it gets the flags for its adapter. */
import { fileURLToPath } from 'node:url';
import { SOCKET_VARIABLE } from './protocol.js';
import { realPath } from './selection.js';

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

function adapt(program: string): void {
  if (/\/mocha\/bin\/_?mocha(\.c?js)?$/.test(program)) {
    removeSwitches(/^(parallel|p|watch|w|fail-zero)$/);
    addFlags('--require', sibling('mocha.cjs'), '--no-parallel', '--no-watch', '--no-fail-zero');
  } else if (program.endsWith('/vitest/vitest.mjs')) {
    removeSwitches(/^(run|watch|w|cache|coverage|coverage\.enabled)$/);
    if (!hasFlag('--reporter')) addFlags('--reporter=default');
    addFlags(
      `--reporter=${sibling('vitest-reporter.mjs')}`,
      '--run',
      '--no-cache',
      '--coverage.enabled=false',
    );
  }
}

if (process.env[SOCKET_VARIABLE] && argv[1]) adapt(realPath(argv[1]));
