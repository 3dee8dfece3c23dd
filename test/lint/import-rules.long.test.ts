/** Breaks each import rule on purpose, in sources that exist only here, and expects that it is seen. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { importProblems } from '../../lint/check-imports.js';
import { FOUNDATIONS, MODULES } from '../../lint/layers.js';

const project = resolve(import.meta.dirname, '../..');
const modules = [...MODULES];
const pureModules = modules.filter(([, { isPure }]) => isPure).map(([name]) => name);
const BOTTOM_UP = ['base', 'protocols', 'contracts', 'door', 'server', 'cluster', 'verify', 'ui', 'commands'];

const folderOf = (module: string): string => (module === 'commands' ? 'commands' : `src/${module}`);
const levelOf = (module: string): number => BOTTOM_UP.indexOf(module.split('/')[0]!);

/** What is found if `from` contains `text`, and the files that are imported exist. */
function problemsOf(from: string, text: string, ...others: [path: string, text: string][]): string[] {
  return importProblems(new Map([[from, text], ...others]));
}

/** What is found if a file of one module imports one of another. */
function problemsBetween(importer: string, imported: string, statement: (path: string) => string): string[] {
  const [from, to] = [`${folderOf(importer)}/deep/planted.ts`, `${folderOf(imported)}/other.ts`];
  const specifier = posix.relative(posix.dirname(from), to).replace(/\.ts$/, '.js');
  return problemsOf(from, statement(specifier), [to, 'export const other = 1;\n']);
}

describe.each(modules)('%s', (name, module) => {
  test('imports itself and the base, and nothing from a higher layer', () => {
    const importable = [...MODULES.keys()].filter(
      (other) => problemsBetween(name, other, (path) => `import '${path}';`).length === 0,
    );
    expect(importable).toEqual(expect.arrayContaining([name, 'base/bytes']));
    expect(importable.filter((other) => levelOf(other) > levelOf(name))).toEqual([]);
  });

  test('imports only the packages of the table', () => {
    const packages = ['node:fs', 'node:fs/promises', '@oclif/core/flags', 'ink', 'react/jsx-runtime', 'conf'];
    for (const specifier of packages) {
      const isAllowed = module.packages.some((one) => specifier.startsWith(one.replace('*', '')));
      const problems = problemsOf(`${folderOf(name)}/planted.ts`, `import '${specifier}';`);
      expect([specifier, problems.length]).toEqual([specifier, isAllowed ? 0 : 1]);
    }
  });
});

test.each([
  ['a value', (path: string) => `import { other } from '${path}';`],
  ['a type', (path: string) => `import type { Other } from '${path}';`],
  ['a type in a line', (path: string) => `export type Mine = import('${path}').Other;`],
  ['a type of a value', (path: string) => `export type Mine = typeof import('${path}');`],
  ['what is exported again', (path: string) => `export { other } from '${path}';`],
  ['all that is exported again', (path: string) => `export * from '${path}';`],
  ['what is loaded late', (path: string) => `export const late = () => import('${path}');`],
])('an import of %s counts', (_, statement) => {
  expect(problemsBetween('protocols/raft', 'protocols/paxos', statement)).toHaveLength(1);
});

describe('the rules that matter most are in the table', () => {
  test.each([
    ['protocols/raft', 'protocols/paxos'],
    ['protocols/raft', 'contracts/trace'],
    ['protocols/paxos', 'protocols/raft'],
    ['protocols/paxos', 'contracts/trace'],
    ['protocols/consensus', 'contracts/trace'],
    ['verify/check', 'protocols/raft'],
    ['verify/check', 'protocols/paxos'],
    ['verify/check', 'protocols/consensus'],
    ['verify/sim', 'server/node'],
    ['server/replica', 'server/node'],
    ['server/redis', 'server/peers'],
    ['server/redis', 'server/replica/engines'],
    ['server/peers', 'server/redis'],
    ['cluster/local', 'server/node'],
    ['server/node', 'cluster/local'],
    ['commands', 'protocols/raft'],
    ['commands', 'server/store'],
    ['commands', 'verify/sim'],
    ['ui/repl', 'protocols/raft'],
    ['cluster/api', 'cluster/client'],
    ['cluster/api', 'cluster/local'],
    ['cluster/client', 'base/system'],
    ['verify/sim', 'cluster/endpoint/process'],
    ['verify/workload', 'cluster/client'],
    ['verify/sim/campaigns', 'cluster/client'],
    ['ui/cli', 'cluster/local'],
    ['server/store', 'base/system'],
    ['ui/dashboard', 'server/replica'],
  ])('%s never imports %s', (importer, imported) => {
    expect(problemsBetween(importer, imported, (path) => `import '${path}';`)).toHaveLength(1);
  });

  test.each(['@oclif/core', 'ink', 'react'])('the node never loads %s', (specifier) => {
    expect(problemsOf('src/server/node/planted.ts', `import '${specifier}';`)).toHaveLength(1);
  });

  test('other modules import only the face of cluster/local', () => {
    const problems = (from: string, file: string) =>
      problemsOf(`src/${from}/planted.ts`, `import '../../cluster/local/${file}.js';`, [
        `src/cluster/local/${file}.ts`,
        '',
      ]);
    expect(problems('cluster/library', 'local-clusters')).toEqual([]);
    expect(problems('cluster/library', 'registry/home')).toEqual([
      expect.stringContaining('the face of cluster/local'),
    ]);
    expect(problems('verify/chaos', 'local-clusters')).toHaveLength(1);
  });

  test('a folder that is not in the table is a problem', () => {
    expect(problemsOf('src/attic/planted.ts', '')).toHaveLength(1);
  });
});

describe('no cycles', () => {
  test('of files, not even of types', () => {
    const problems = problemsOf(
      'src/protocols/raft/one.ts',
      "import './two.js';",
      ['src/protocols/raft/two.ts', "import type {} from './three.js';"],
      ['src/protocols/raft/three.ts', "import type {} from './one.js';"],
      ['src/protocols/raft/four.ts', "import './one.js';"],
    );
    expect(problems).toEqual([
      'These files import each other: src/protocols/raft/one.ts, src/protocols/raft/three.ts, src/protocols/raft/two.ts',
    ]);
  });

  test('of modules', () => {
    const problems = problemsOf(
      'src/protocols/consensus/one.ts',
      "import type {} from '../raft/two.js';",
      ['src/protocols/raft/two.ts', ''],
      ['src/protocols/raft/three.ts', "import '../consensus/four.js';"],
      ['src/protocols/consensus/four.ts', ''],
    );
    expect(problems).toContain('These modules import each other: protocols/consensus, protocols/raft');
  });
});

describe('pure modules', () => {
  const impure: readonly (readonly [name: string, text: string, category: string])[] = [
    ['the clock', 'export const planted = Date.now();\n', 'noRestrictedGlobals'],
    ['a timer', 'setTimeout(String, 1);\n', 'noRestrictedGlobals'],
    ['the process', 'export const planted = process.pid;\n', 'noRestrictedGlobals'],
    ['a monotonic clock', 'export const planted = performance.now();\n', 'noRestrictedGlobals'],
    ['a socket', "export { connect } from 'node:net';\n", 'noRestrictedImports'],
    ['random bytes', "export { randomBytes } from 'node:crypto';\n", 'noRestrictedImports'],
    ['chance', 'export const planted = Math.random();\n', 'plugin'],
  ];

  test('use no clock, timer, process or chance of their own', () => {
    const planted = pureModules.flatMap((module) =>
      impure.map(([name, text]) => [`src/${module}/${name.replaceAll(' ', '-')}.ts`, text] as const),
    );
    const found = lint(planted);
    for (const module of pureModules) {
      for (const [name, , category] of impure) {
        expect(found.get(`src/${module}/${name.replaceAll(' ', '-')}.ts`)).toEqual([
          expect.stringContaining(category),
        ]);
      }
    }
  });

  /** Lints files with our own configuration: the categories of what was found, by file. */
  function lint(files: readonly (readonly [path: string, text: string])[]): Map<string, string[]> {
    const folder = mkdtempSync(join(tmpdir(), 'conclave-lint-'));
    try {
      const { vcs: _, $schema: __, ...rest } = JSON.parse(readFileSync(join(project, 'biome.json'), 'utf8'));
      write(folder, 'biome.json', JSON.stringify(rest));
      cpSync(join(project, 'lint'), join(folder, 'lint'), { recursive: true });
      for (const [path, text] of files) write(folder, path, text);
      const options = ['lint', '--reporter=json', '--max-diagnostics=none', 'src'];
      const biome = join(project, 'node_modules/.bin/biome');
      const run = spawnSync(biome, options, { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 26 });
      const found = new Map<string, string[]>();
      for (const { category, severity, location } of JSON.parse(run.stdout).diagnostics) {
        if (severity === 'error') found.set(location.path, [...(found.get(location.path) ?? []), category]);
      }
      return found;
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  function write(folder: string, path: string, text: string): void {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
});

test.each([
  ['server/replica', ['contract', 'shared', 'engines']],
  ['server/replica', ['contract', 'shared', 'services']],
  ['server/replica/engines', ['raft', 'shards']],
  ['verify/sim', ['world', 'workload', 'faults', 'checkers', 'driver', 'transcript', 'bugs', 'scenario']],
  [
    'cluster/local',
    [
      'registry',
      'settings',
      'processes',
      'state',
      'endpoint',
      'nodes',
      'members',
      'start',
      'lifetime',
      'backend',
      'attached',
      'doctor',
    ],
  ],
  ['server/node', ['process', 'loop', 'faults', 'etcd', 'cluster']],
  // The order within `scenario` and the one around it both hold.
  ['verify/sim', ['world', 'scenario/language', 'scenario/cluster']],
  ['server/redis', ['replies', 'context', 'node-commands', 'requests', 'connections']],
  ['ui/dashboard', ['model', 'live', 'replay', 'plain', 'control', 'terminal', 'view']],
])('in %s, the folders %j import only downward', (parent, folders) => {
  const importable = (from: string): string[] =>
    folders.filter(
      (to) =>
        problemsBetween(`${parent}/${from}`, `${parent}/${to}`, (path) => `import '${path}';`).length === 0,
    );
  expect(folders.map(importable)).toEqual(folders.map((_, place) => folders.slice(0, place + 1)));
});

test.each(['server/node', 'server/redis', 'verify/sim', 'cluster/local'])(
  'every entry of %s has a place in its order',
  (parent) => {
    expect(readdirSync(join(project, 'src', parent)).sort()).toEqual(
      FOUNDATIONS[parent]!.filter((path) => !path.includes('/')).sort(),
    );
  },
);

test.each([
  ['services', 'engines'],
  ['engines/raft', 'engines/paxos'],
  ['engines/shards', 'engines/paxos'],
])('in server/replica, %s and %s do not know each other', (one, other) => {
  const problems = (from: string, to: string): string[] =>
    problemsBetween(`server/replica/${from}`, `server/replica/${to}`, (path) => `import '${path}';`);
  expect([problems(one, other).length, problems(other, one).length]).toEqual([1, 1]);
});
