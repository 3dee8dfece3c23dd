/** Runs small suites with each real test runner, and compares the adapter's messages, mixed with the suites' own (steps). */
import { once } from 'node:events';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:net';
import { join, relative, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { adapterEnvironment, type Language } from '../../../src/verify/explore/adapters/environment.js';
import {
  type BodyRecord,
  OVERLAP_VARIABLE,
  RUNTIME_NAME,
  recordsFile,
  transformedFile,
} from '../../../src/verify/explore/adapters/overlap/protocol.js';
import {
  type AdapterMessage,
  GATE_VARIABLE,
  RERUN_VARIABLE,
  SKIP_VARIABLE,
  SOCKET_VARIABLE,
  TESTS_VARIABLE,
  type TestId,
} from '../../../src/verify/explore/adapters/protocol.js';
import { CURRENT_PYTHON, NPM_INSTALL, NPM_PACKAGES } from '../../applications/programs.js';
import { hasProgram } from '../../process/cluster.js';
import { temporaryFolder } from '../../temporary-folder.js';

function noteOf(message: AdapterMessage, project: string): string {
  if (message.type === 'hello') return `\nhello ${message.runner}\n`;
  if (message.type === 'decline') return `decline ${message.runner}: ${message.reason}\n`;
  if (message.type === 'setup') return `\n${relative(project, message.file)} ${message.name}: `;
  if (message.type !== 'end') return `${message.type} `;
  return `${message.result} ${message.isAssertion ? 'assertion ' : ''}${message.result === 'failed' ? message.message?.replaceAll('\n', ' / ') : ''}\n`;
}

function newProject(fixture = ''): string {
  const project = join(realpathSync(temporaryFolder()), 'a project');
  cpSync(join('test/verify/explore/fixtures/runners', fixture), project, { recursive: true });
  return project;
}

interface Options {
  readonly closeAt?: string;
  /** The answer to the end of the first twin, if the adapter can pause. */
  readonly pauseMs?: number;
  /** The answer when the runner asks for its exit code. */
  readonly gate?: number;
  readonly project?: string;
  /** The variable that names the list of tests. */
  readonly list?: string;
  readonly standIns?: Language[];
  /** The path of the file with the order for overlapping calls. */
  readonly orderFile?: string;
}

/** With a list of tests, it is a rerun. */
async function run(
  [program, ...words]: string[],
  selected?: TestId[],
  {
    closeAt,
    gate,
    orderFile,
    pauseMs,
    project = newProject(),
    list = TESTS_VARIABLE,
    standIns,
  }: Options = {},
) {
  const folder = temporaryFolder();
  const [steps, path, tests] = [join(folder, 'steps'), join(folder, 'socket'), join(folder, 'tests')];
  writeFileSync(steps, '');
  if (selected)
    writeFileSync(
      tests,
      JSON.stringify(selected.map(({ file, name }) => ({ file: join(project, file), name }))),
    );
  let reported: string | undefined;
  let name = '';
  let pausedAtMs: number | undefined;
  let pausedMs: number | undefined;
  const definedIn = new Map<string, string>();
  let lastClosed: Promise<unknown> = Promise.resolve();
  const server = createServer((socket) => {
    const turn = lastClosed;
    lastClosed = Promise.all([turn, once(socket, 'close')]);
    createInterface(socket).on('line', async (line) => {
      await turn;
      const message: AdapterMessage = JSON.parse(line);
      appendFileSync(steps, noteOf(message, project));
      if (message.type === 'setup')
        definedIn.set(message.name, relative(project, message.definedIn ?? message.file));
      if (message.type === 'end') reported ??= message.reported;
      if (message.type === 'setup') name = message.name;
      if (message.type === 'body' && pausedAtMs) pausedMs ??= performance.now() - pausedAtMs;
      const pauses = pauseMs && message.type === 'end' && message.canPause && name.endsWith('.*');
      if (pauses) pausedAtMs = performance.now();
      if (message.type === closeAt) socket.end();
      else socket.write(`${pauses ? pauseMs : '{}'}\n`);
    });
  }).listen(path);
  const asked: (number | 'start')[] = [];
  const gateServer = createServer((socket) => {
    createInterface(socket).on('line', (line) => {
      asked.push(JSON.parse(line).code ?? 'start');
      socket.write(`${gate}\n`);
    });
  }).listen(join(folder, 'gate'));
  const env = adapterEnvironment(
    {
      PATH: process.env.PATH,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      TMPDIR: folder,
      STEPS: steps,
      [SOCKET_VARIABLE]: path,
      [GATE_VARIABLE]: gate === undefined ? undefined : join(folder, 'gate'),
      [OVERLAP_VARIABLE]: orderFile,
      [list]: selected && tests,
      [RERUN_VARIABLE]: selected && '1',
    },
    standIns,
  );
  const { exitCode, failed, all, timedOut } = await execa(program!, words, {
    cwd: project,
    env,
    extendEnv: false,
    reject: false,
    all: true,
    timeout: 150_000,
  });
  server.close();
  gateServer.close();
  expect(timedOut, all).toBe(false);
  return {
    ...(gate !== undefined && { asked, exitCode }),
    ...(pauseMs !== undefined && { pausedMs }),
    failed,
    output: all,
    reported,
    ...(definedIn.size > 0 && { definedIn }),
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
    'suite > asserts: (outer) (inner) body teardown (after) failed assertion AssertionError: wrong',
    'suite > hangs: (outer) (inner) body teardown (after) timeout',
    'special > works: (outer) body (work) teardown passed',
    'special > skips: (outer) body teardown skipped',
    'special > throws later: (outer) body teardown failed Error: stray',
    'broken > test: (outer) failed Error: no fixture',
  ],
});

const RUNNERS = {
  jest: javaScript('with-jest.cjs', join(NPM_PACKAGES, '.bin/jest'), '--maxWorkers', '2', '-bw2'),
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
      'Plain::test_subtest: (before) body teardown (after) failed assertion AssertionError: inner',
      'Async::test_works: (before) body (work) teardown (after) passed',
    ],
  },
  rspec: {
    file: 'with_rspec.rb',
    command: ['rspec', '--fail-fast', '--order=rand', '--example=e', 'with_rspec.rb'],
    needs: 'ruby-rspec',
    isInstalled: hasProgram('rspec'),
    alone: 'suite > <anonymous> #2',
    tests: [
      'suite > <anonymous>: (outer) body (first) teardown (after) passed',
      'suite > <anonymous> #2: (outer) body (second) teardown (after) passed',
      'suite > shares: (outer) (shared) body (work) teardown (after) passed',
      'suite > asserts: (outer) body teardown (after) failed assertion RSpec::Expectations::ExpectationNotMetError: wrong',
      'suite > is pending: (outer) body teardown (after) skipped',
      'suite > fails: (outer) body (hidden) teardown (after) failed TypeError: red / RangeError: why',
      '#<Object> > test: (outer) failed RuntimeError: no fixture',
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
      'Parallel#test_asserts: (before) body teardown (after) failed assertion Minitest::Assertion: wrong',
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
      const { asked, definedIn, exitCode, lines, output, pausedMs } = await run(command, undefined, {
        gate: 0,
        pauseMs: 300,
      });
      if (/\.[cm]js$/.test(file)) expect(pausedMs, 'the pause that it was asked for').toBeGreaterThan(290);
      expect([exitCode, asked?.lastIndexOf('start'), Number(asked?.at(-1)) > 0], output).toEqual([
        0,
        0,
        true,
      ]);
      expect(lines.filter((line) => line.startsWith(file)).sort(), output).toEqual(expected.toSorted());
      if (/\.[cm]js$/.test(file))
        expect([definedIn?.get('suite > fails'), definedIn?.get('special > works')]).toEqual([
          'suite.cjs',
          file,
        ]);
    });

    test('runs a selected test without other tests, their hooks or their files, and exits as the explorer says', async () => {
      const result = await run(command, [{ file, name: alone }], { gate: 3 });
      const lines = [`hello ${runner}`, expected.find((line) => line.includes(`${alone}:`))];
      expect(result, result.output).toMatchObject({ exitCode: 3, lines });
      expect(result.asked?.at(-1), 'its own exit code').toBe(0);
    });

    test('succeeds if none of its tests is selected', async () => {
      const { failed, lines, output } = await run(command, [{ file: 'elsewhere', name: alone }]);
      expect(failed, output).toBe(false);
      expect(lines.filter((line) => !line.startsWith('hello'))).toEqual([]);
    });

    test('fails if the explorer says so, although the selection is empty', async () => {
      const { asked, exitCode, output } = await run(command, [], { gate: 3 });
      expect([exitCode, asked?.at(-1)], output).toEqual([3, 0]);
    });

    // The JavaScript adapters share this code.
    if (!['node:test', 'pytest', 'minitest'].includes(runner)) return;
    test('stops when the explorer has gone', async () => {
      const { failed, lines } = await run(command, [{ file, name: alone }], { closeAt: 'body' });
      expect([failed, lines.at(-1)]).toEqual([true, expect.stringMatching(/ body$/)]);
    });
  });
}

/** The text of each file, without the times and the folder, which differ from run to run. So do the names in Vitest's cache of modules. */
function filesOf(project: string): Record<string, string> {
  const names = readdirSync(project, { recursive: true, encoding: 'utf8' }).filter(
    (name) => !name.includes('.vitest-cache'),
  );
  const textOf = (name: string): string =>
    readFileSync(join(project, name), 'utf8')
      .replaceAll(project, '')
      .replace(/ (time|timestamp|file)="[^"]*"|(duration|lastRun)\D+[\d.]+/g, '');
  return Object.fromEntries(
    names.filter((name) => statSync(join(project, name)).isFile()).map((name) => [name, textOf(name)]),
  );
}

const STORING_FLAGS = [
  ['jest', '-u --coverage --coverageReporters=lcovonly'],
  ['mocha', 'stores.cjs'],
  ['vitest', 'run -u'],
  ['node:test', '--test-reporter junit --test-reporter-destination=report.xml stores.cjs'],
] as const;

for (const [runner, flags] of STORING_FLAGS) {
  const { command, isInstalled, needs } = RUNNERS[runner];
  describe.skipIf(!isInstalled)(`${runner} (needs ${needs})`, () => {
    const words = [command[1]!, ...flags.split(' ')];

    test('leaves the files of a plain run after a first run and reruns', async () => {
      const [plain, project] = [newProject('marks'), newProject('marks')];
      const env = { TMPDIR: temporaryFolder() };
      await execa(process.execPath, words, { cwd: plain, env, extendEnv: false });
      const storing = [process.execPath, ...words];
      await run(storing, undefined, { project });
      const rerun = await run(storing, [{ file: 'stores.cjs', name: 'passes' }], {
        project,
        list: SKIP_VARIABLE,
      });
      expect(filesOf(plain)).toHaveProperty(['report.xml']);
      expect(filesOf(project)).toEqual(filesOf(plain));
      expect(rerun.lines, rerun.output).toEqual([
        `hello ${runner}`,
        expect.stringMatching(/^stores.cjs stores: body/),
      ]);
    });

    test('exits at once for an empty list, even if a script replaces NODE_OPTIONS', async () => {
      const result = await run(['env', 'NODE_OPTIONS=--no-warnings', 'node', ...command.slice(1)], [], {
        standIns: ['node'],
      });
      expect(result).toEqual({ failed: false, output: '', lines: [] });
    });
  });
}

test.skipIf(!RUNNERS.mocha.isInstalled)(
  'tests that the hooks of Mocha define are reported and can be selected',
  async () => {
    const command = [...RUNNERS.mocha.command.slice(0, 2), 'late.cjs', 'other.cjs'];
    const names = ['from root > test', 'from suite > two'];
    const lines = names.map((name) => `late.cjs ${name}: body teardown passed`);
    expect((await run(command)).lines).toEqual(expect.arrayContaining(lines));
    const selected = names.map((name) => ({ file: 'late.cjs', name }));
    expect((await run(command, selected)).lines).toEqual(['hello mocha', ...lines]);
  },
);

test.for([
  ['pytest', ['shared.py', 'def test_it(): pass'], 'from shared import test_it'],
  [
    'rspec',
    ['shared.rb', 'RSpec.shared_examples("any") { it("e") {} }'],
    'require_relative "shared"; RSpec.describe("a") { include_examples "any" }',
  ],
] as const)('%s names the file of a shared test', async ([runner, [shared, source], using], { skip }) => {
  const { command, file, isInstalled, needs } = RUNNERS[runner];
  skip(!isInstalled, `needs ${needs}`);
  const project = newProject();
  writeFileSync(join(project, shared), source);
  writeFileSync(join(project, file), using);
  const { definedIn, output } = await run(
    command.filter((word) => word !== '-n2'),
    undefined,
    { project },
  );
  expect([...(definedIn?.values() ?? [])], output).toEqual([shared]);
});

test.skipIf(!RUNNERS.jest.isInstalled)(
  'Jest passes on the errors that came before a timeout, but not what was logged',
  async () => {
    const project = newProject();
    const body =
      "console.error('logged'); Promise.reject(new RangeError('unhandled')); return new Promise(() => {});";
    writeFileSync(join(project, 'with-jest.cjs'), `test('waits', () => { ${body} }, 50);`);
    const { reported, output } = await run([...RUNNERS.jest.command, '--verbose=false'], undefined, {
      project,
    });
    expect(reported, output).toBe('RangeError: unhandled');
  },
);

test('--test-timeout reports a hang, and spares a file that waits for its turn', async () => {
  const project = newProject();
  cpSync(join(project, 'hangs.cjs'), join(project, 'waits.cjs'));
  const flags = ['--test', '--test-concurrency=2', '--test-timeout=200', '--test-force-exit'];
  const { lines } = await run([process.execPath, ...flags, 'hangs.cjs', 'waits.cjs'], undefined, { project });
  expect(lines.filter((line) => !line.startsWith('hello')).sort()).toEqual([
    'hangs.cjs hangs: body teardown timeout',
    'waits.cjs hangs: body teardown timeout',
  ]);
});

test.each([
  ['jest', '24.9.0', '-w1', 'Upgrade to jest 27'],
  ['jest', '30.0.0', '--testRunner=mine', 'Remove that flag'],
  ['mocha', '3.5.3', '-w', 'Upgrade to mocha 8.2'],
])(
  'the adapter declines %s %s with %s, and leaves its arguments alone',
  async (name, version, flag, cure) => {
    const folder = join(temporaryFolder(), name);
    const program = join(folder, 'bin', `${name}.js`);
    mkdirSync(join(folder, 'bin'), { recursive: true });
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ version }));
    writeFileSync(program, 'console.log(...process.argv.slice(2));');
    const lines = [expect.stringMatching(`^decline ${name}: .*${cure}`)];
    expect(await run([process.execPath, program, flag], [])).toEqual({ failed: false, output: flag, lines });
  },
);

test('a failed subtest of node:test fails its parent, and what it leaves open does not hold up the run', async () => {
  expect((await run([process.execPath, 'subtests.cjs'])).lines).toEqual([
    'hello node:test',
    'subtests.cjs parent: body teardown failed Error: inner',
    'subtests.cjs next: body teardown passed',
  ]);
});

for (const [runner, flags] of [
  ['jest', 'nothing'],
  ['mocha', 'other.cjs --fail-zero --grep nothing'],
  ['vitest', 'nothing'],
] as const) {
  const { command, isInstalled } = RUNNERS[runner];
  test.skipIf(!isInstalled)(`a first run of ${runner} without tests fails like a plain one`, async () => {
    const { failed, output } = await run([...command.slice(0, 2), ...flags.split(' ')]);
    expect(failed, output).toBe(true);
  });
}

test('an exit code that a late listener sets is reported, and is not the last word', async () => {
  const project = newProject();
  const text =
    "require('node:test')('passes', () => {}); process.on('exit', () => { process.exitCode = 4; });";
  writeFileSync(join(project, 'sets.cjs'), text);
  expect(await run([process.execPath, 'sets.cjs'], undefined, { gate: 3, project })).toMatchObject({
    asked: ['start', 0, 4],
    exitCode: 3,
  });
});

for (const [runner, flags, files] of [
  ['node:test', ['with-node.cjs'], ['store.cjs', 'with-node.cjs']],
  ['jest', [RUNNERS.jest.command[1]!], ['store.cjs', 'stores-in-jest.cjs']],
  ['vitest', [RUNNERS.vitest.command[1]!], ['store.mts', 'with-vitest.mts']],
] as const) {
  test.skipIf(!RUNNERS[runner].isInstalled)(
    `${runner} transforms the project's files for overlapping calls`,
    async () => {
      const [project, orderFile] = [newProject('overlap'), join(temporaryFolder(), 'order')];
      const before = filesOf(project);
      writeFileSync(orderFile, JSON.stringify('measure'));
      const { failed, lines, output } = await run([process.execPath, ...flags], undefined, {
        orderFile,
        project,
      });
      expect([failed, lines], output).toEqual([
        false,
        [`hello ${runner}`, `${files[1]} stores: body teardown passed`],
      ]);
      const paths = files.map((file) => join(project, file));
      expect(readFileSync(transformedFile(orderFile), 'utf8').trim().split('\n')).toEqual(paths);
      const record: BodyRecord = JSON.parse(readFileSync(recordsFile(orderFile), 'utf8'));
      const points = expect.arrayContaining([
        expect.objectContaining({ site: expect.stringContaining(`:put:${paths[0]}`) }),
      ]);
      expect(record).toMatchObject({ type: 'measured', statements: [{ points }, { points }] });
      expect(filesOf(project)).toMatchObject(before);
      // No cache in the project keeps transformed code.
      expect((await execa('grep', ['-rlF', RUNTIME_NAME, project], { reject: false })).stdout).toBe('');
    },
  );
}

test('a program that is no test runner says nothing', async () => {
  expect(await run([process.execPath, 'suite.cjs'])).toEqual({ failed: false, output: '', lines: [] });
});
