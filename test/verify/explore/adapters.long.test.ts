/** Runs small suites with each real test runner, and compares the adapter's messages, mixed with the suites' own (steps). */
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join, relative, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { adapterEnvironment } from '../../../src/verify/explore/adapters/environment.js';
import {
  type AdapterMessage,
  SOCKET_VARIABLE,
  TESTS_VARIABLE,
  type TestId,
} from '../../../src/verify/explore/adapters/protocol.js';
import { CURRENT_PYTHON, NPM_INSTALL, NPM_PACKAGES } from '../../applications/programs.js';
import { hasProgram } from '../../process/cluster.js';
import { temporaryFolder } from '../../temporary-folder.js';

function noteOf(message: AdapterMessage, project: string): string {
  if (message.type === 'hello') return `\nhello ${message.runner}\n`;
  if (message.type === 'setup') return `\n${relative(project, message.file)} ${message.name}: `;
  if (message.type !== 'end') return `${message.type} `;
  return `${message.result} ${message.result === 'failed' ? message.message?.replaceAll('\n', ' / ') : ''}\n`;
}

async function run([program, ...words]: string[], selected?: TestId[], closeAt?: string) {
  const folder = realpathSync(temporaryFolder());
  const [project, steps, path, tests] = [
    join(folder, 'a project'),
    join(folder, 'steps'),
    join(folder, 'socket'),
    join(folder, 'tests'),
  ];
  cpSync('test/verify/explore/fixtures/runners', project, { recursive: true });
  writeFileSync(steps, '');
  if (selected)
    writeFileSync(
      tests,
      JSON.stringify(selected.map(({ file, name }) => ({ file: join(project, file), name }))),
    );
  let lastClosed: Promise<unknown> = Promise.resolve();
  const server = createServer((socket) => {
    const turn = lastClosed;
    lastClosed = Promise.all([turn, once(socket, 'close')]);
    createInterface(socket).on('line', async (line) => {
      await turn;
      const message: AdapterMessage = JSON.parse(line);
      appendFileSync(steps, noteOf(message, project));
      if (message.type === closeAt) socket.end();
      else socket.write('{}\n');
    });
  }).listen(path);
  const env = adapterEnvironment({
    PATH: process.env.PATH,
    TMPDIR: folder,
    STEPS: steps,
    [SOCKET_VARIABLE]: path,
    [TESTS_VARIABLE]: selected && tests,
  });
  const { failed, all, timedOut } = await execa(program!, words, {
    cwd: project,
    env,
    extendEnv: false,
    reject: false,
    all: true,
    timeout: 150_000,
  });
  server.close();
  expect(timedOut, all).toBe(false);
  return {
    failed,
    output: all,
    lines: readFileSync(steps, 'utf8')
      .split(/ *\n| $/)
      .filter(Boolean),
  };
}

/** What all JavaScript runners report for suite.cjs. */
const javaScript = (file: string, program: string, ...words: string[]) => ({
  file,
  command: [process.execPath, program, ...words],
  needs: program.startsWith(NPM_PACKAGES) ? NPM_INSTALL : 'Node.js',
  isInstalled: !program.startsWith(NPM_PACKAGES) || existsSync(program),
  alone: 'suite > twin "é".* #2',
  tests: [
    'suite > twin "é".*: (outer) (inner) body (first) teardown (after) passed',
    'suite > twin "é".* #2: (outer) (inner) body (second) teardown (after) passed',
    'suite > fails: (outer) (inner) body (hidden) teardown (after) failed TypeError: red / RangeError: why',
    'suite > hangs: (outer) (inner) body teardown (after) timeout',
    'special > works: (outer) body (work) teardown passed',
    'special > skips: (outer) body teardown skipped',
    'special > throws later: (outer) body teardown failed Error: stray',
    'broken > test: (outer) failed Error: no fixture',
  ],
});

const RUNNERS = {
  jest: javaScript('with-jest.cjs', join(NPM_PACKAGES, '.bin/jest'), '--maxWorkers', '2', '--bail'),
  mocha: javaScript('with-mocha.cjs', join(NPM_PACKAGES, '.bin/mocha'), 'other.cjs', 'with-mocha.cjs'),
  vitest: javaScript('with-vitest.mjs', resolve('node_modules/.bin/vitest')),
  'node:test': javaScript('with-node.mjs', '--test', 'with-node.mjs'),
  pytest: {
    file: 'with_pytest.py',
    command: [CURRENT_PYTHON.interpreter!, '-m', 'pytest', '-x', '-n2', 'other.py', 'with_pytest.py'],
    needs: 'pytest, pytest-xdist and pytest-timeout: CONCLAVE_PYTHON',
    isInstalled: CURRENT_PYTHON.interpreter !== undefined,
    alone: 'test_word[a::b]',
    tests: [
      'test_word[a::b]: (before) body (a::b) teardown (after) passed',
      'test_word[c d]: (before) body (c d) teardown (after) passed',
      'test_broken: failed OSError: no fixture',
      'test_expected: body teardown skipped',
      'test_hangs: body teardown timeout',
      'Plain::test_fails: (before) body (hidden) teardown (after) failed TypeError: red / ValueError: why',
      'Plain::test_subtest: (before) body teardown (after) failed AssertionError: inner',
      'Async::test_works: (before) body (work) teardown (after) passed',
    ],
  },
  minitest: {
    file: 'with_minitest.rb',
    command: ['ruby', 'with_minitest.rb'],
    needs: 'ruby-minitest',
    isInstalled: hasProgram('ruby'),
    alone: 'twin#test_0001_é #2',
    tests: [
      'Parallel#test_skips: (before) body teardown (after) skipped',
      'Parallel#test_forks: (before) body (child) teardown (after) passed',
      'Parallel#test_fails: (before) body (hidden) teardown (after) failed TypeError: red / RangeError: why',
      'Broken#test_it: failed RuntimeError: no fixture',
      'twin#test_0001_é: body (first) teardown passed',
      'twin#test_0001_é #2: body (second) teardown passed',
    ],
  },
};

for (const [runner, { file, command, needs, isInstalled, alone, tests }] of Object.entries(RUNNERS)) {
  describe.skipIf(!isInstalled)(`${runner} (needs ${needs})`, () => {
    const expected = tests.map((line) => `${file} ${line}`);

    test('runs each test once and in turn, with only its body between "body" and "teardown"', async () => {
      const { lines, output } = await run(command);
      expect(lines.filter((line) => line.startsWith(file)).sort(), output).toEqual(expected.toSorted());
    });

    test('runs a selected test without other tests, their hooks or their files', async () => {
      const result = await run(command, [{ file, name: alone }]);
      const lines = [`hello ${runner}`, expected.find((line) => line.includes(`${alone}:`))];
      expect(result, result.output).toMatchObject({ failed: false, lines });
    });

    test('succeeds if none of its tests is selected', async () => {
      const { failed, lines, output } = await run(command, [{ file: 'elsewhere', name: alone }]);
      expect(failed, output).toBe(false);
      expect(lines.filter((line) => !line.startsWith('hello'))).toEqual([]);
    });

    // The JavaScript adapters share this code.
    if (!['node:test', 'pytest', 'minitest'].includes(runner)) return;
    test('stops when the explorer has gone', async () => {
      const { failed, lines } = await run(command, [{ file, name: alone }], 'body');
      expect([failed, lines.at(-1)]).toEqual([true, expect.stringMatching(/ body$/)]);
    });
  });
}

test('a failed subtest of node:test fails its parent, and what it leaves open does not hold up the run', async () => {
  expect((await run([process.execPath, 'subtests.cjs'])).lines).toEqual([
    'hello node:test',
    'subtests.cjs parent: body teardown failed Error: inner',
    'subtests.cjs next: body teardown passed',
  ]);
});

test('a program that is no test runner says nothing', async () => {
  expect(await run([process.execPath, 'suite.cjs'])).toEqual({ failed: false, output: '', lines: [] });
});

test("the user's own settings stay", () => {
  const own = {
    NODE_OPTIONS: '--no-warnings',
    PYTHONPATH: 'src',
    PYTEST_PLUGINS: 'mine',
    RUBYOPT: '-w',
    GOFLAGS: '-race',
  };
  const environment = adapterEnvironment(own);
  for (const [name, value] of Object.entries(own))
    expect(environment[name]).toMatch(new RegExp(`^${value}[ :,]`));
  expect(environment.GOFLAGS).toBe('-race -count=1');
});
