/** The tests run in their own environment, with the documented changes. Stand-ins come only after a run has lost an adapter. */

import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { newMark, withMark } from '../../../src/base/process/marks.js';
import { parsePsText } from '../../../src/base/process/table/ps-table.js';
import { withoutTaskCaches } from '../../../src/verify/chaos/task-runners/task-caches.js';
import {
  adapterEnvironment,
  exploringEnvironment,
  loaderOf,
} from '../../../src/verify/explore/adapters/environment.js';
import { AdapterWatchdog } from '../../../src/verify/explore/suite/lost-adapters.js';
import type { Run, RunOrder } from '../../../src/verify/explore/suite/suite-run.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { exploreSuite, safe, unsafe } from './simulated-suite.js';

test('the manual lists exactly the variables that change, and PATH is not among them', () => {
  const { PATH, ...changed } = exploringEnvironment(
    { PATH: process.env.PATH },
    { standIns: [], usesAdapters: true },
  );
  const section = /^## The environment$(.*?)^#/ms.exec(
    readFileSync('docs/reference/test-runners.md', 'utf8'),
  )![1]!;
  const listed = section
    .match(/^\|.*?\|/gm)!
    .join()
    .match(/(?<=`)\w+(?=`)/g)!;
  expect([PATH, Object.keys(changed).sort()]).toEqual([process.env.PATH, listed.sort()]);
});

test("the user's own settings stay", () => {
  const own = { NODE_OPTIONS: '--no-warnings', PYTHONPATH: 'src', RUBYOPT: '-w', GOFLAGS: '-race' };
  const environment = adapterEnvironment(withoutTaskCaches(own));
  for (const [name, value] of Object.entries(own))
    expect(environment[name]).toMatch(new RegExp(`^${value}[ :]`));
});

test('the flags of `go env -w` stay, unless the variable overrides them', () => {
  const GOENV = join(temporaryFolder(), 'env');
  writeFileSync(GOENV, 'CGO_ENABLED=0\nGOFLAGS=-tags=redis -v\n');
  expect(withoutTaskCaches({ GOENV }).GOFLAGS).toBe('-tags=redis -v -count=1');
  expect(withoutTaskCaches({ GOENV, GOFLAGS: '-race' }).GOFLAGS).toBe('-race -count=1');
});

test("the user's own count of Go's tests stays", () => {
  expect(withoutTaskCaches({ GOFLAGS: '-count=5 -v' }).GOFLAGS).toBe('-count=5 -v');
});

test.skipIf(!existsSync('/bin/bash'))('a stand-in keeps odd variables, and leaves PATH', () => {
  const PATH = temporaryFolder();
  symlinkSync(process.execPath, join(PATH, 'node'));
  const env = {
    ...adapterEnvironment({ PATH, 'app.redis-db': '3' }, ['node']),
    NODE_OPTIONS: '--no-warnings',
  };
  const printed = execFileSync('node', ['-p', 'JSON.stringify(process.env)'], { env, encoding: 'utf8' });
  expect(JSON.parse(printed)).toMatchObject({
    PATH,
    'app.redis-db': '3',
    NODE_OPTIONS: `--no-warnings ${loaderOf('node').value}`,
  });
});

test.each([
  ['node /app/.bin/jest NODE_OPTIONS=--a SOCKET', 0, ['node']],
  ['node /app/.bin/jest NODE_OPTIONS=--a PRELOAD SOCKET', 1, []],
  ['node /app/.bin/jest NODE_OPTIONS=--a', 1, []],
  ['node /app/.bin/tsc SOCKET', 0, []],
  ['node chosen.js SOCKET', 0, ['node']],
  ['/usr/bin/python3.11 -m pytest PYTHONPATH=. SOCKET', 0, ['python']],
  ['python script.py PYTHONPATH=. SOCKET', 1, ['python']],
  ['sh -c pytest SOCKET', 1, []],
])('the process "%s", during %i commands, has lost the adapters %j', (line, sent, lost) => {
  let commands = 0;
  const tests = [{ file: '/app/chosen.js', name: 'a' }];
  const watchdog = new AdapterWatchdog({ tests, isInTest: () => false, commands: () => commands, lost() {} });
  const text = line
    .replace('SOCKET', 'CONCLAVE_EXPLORE_SOCKET=/a')
    .replace('PRELOAD', loaderOf('node').value);
  watchdog.inspect([parsePsText(text)]);
  commands += sent;
  watchdog.stop();
  expect([...watchdog.lost]).toEqual(lost);
});

test('a runner without its adapter is noticed while it runs', async () => {
  const env = withMark({ CONCLAVE_EXPLORE_SOCKET: '/a' }, newMark());
  const child = spawn(process.execPath, ['-e', 'process.stdin.resume()', 'jest'], { env });
  onTestFinished(() => void child.kill());
  const watchdog: AdapterWatchdog = new AdapterWatchdog({
    tests: null,
    isInTest: () => false,
    commands: () => 0,
    lost: () => watchdog.stop(),
  });
  await watchdog.watch();
  expect([...watchdog.lost]).toEqual(['node']);
});

const LOST: Partial<Run> = { lostAdapters: ['python'] };

test.each<[string, (order: RunOrder) => Partial<Run>, number[]]>([
  ['no adapter is lost', () => ({}), [0, 0, 0]],
  ['they help', ({ standIns }) => (standIns.length > 0 ? {} : LOST), [0, 1, 1, 1]],
  ['they do not help', () => LOST, [0, 1, 0, 0]],
  [
    'they reach one of two runners',
    ({ standIns }) => (standIns.length > 0 ? LOST : { ...LOST, tests: new Map() }),
    [0, 1, 1, 1],
  ],
  ['the tests may use another server', () => ({ ...LOST, hasTraffic: false }), [0]],
])('the runs that have stand-ins if %s', async (_, change, counts) => {
  const { orders, warnings } = await exploreSuite([{ safe }], {}, change);
  expect(orders.map(({ standIns }) => standIns.length)).toEqual(counts);
  expect(warnings.join().includes('wrapper scripts')).toBe(counts.at(-1) === 1);
});

test('a run of chosen tests ends at a lost adapter, and no run has all tests', async () => {
  const tests = [{ file: `${process.cwd()}/shop.test.js`, name: 'safe' }];
  const { orders } = await exploreSuite([{ safe }], { tests }, ({ standIns }) =>
    standIns.length > 0 ? {} : { ...LOST, tests: new Map() },
  );
  expect(orders.slice(0, 2).map(({ watchdog }) => watchdog?.endsAt)).toEqual([['node', 'python'], ['node']]);
  expect(orders.map((order) => order.tests)).not.toContain(null);
});

test('coverage that a script deletes before each run is there in the end', async () => {
  let files: string[] = [];
  await exploreSuite(
    [{ safe }],
    { changedFiles: (sinceMs) => (sinceMs === 0 ? files : []) },
    ({ isRerun }) => {
      files = isRerun ? [] : ['coverage/lcov.info'];
      return {};
    },
  );
  expect(files).toEqual(['coverage/lcov.info']);
});

test.each(['passed', 'hung'] as const)(
  'a run looks for the place of a wait only if the test has hung (%s)',
  async (result) => {
    const { orders } = await exploreSuite([
      { pays: (fault, runs) => ({ ...unsafe(fault, runs), ...(fault && { result }) }) },
    ]);
    expect(orders.some(({ findsPlaces, mayHang }) => findsPlaces && mayHang)).toBe(result === 'hung');
  },
);
