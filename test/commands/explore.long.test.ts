/** `conclave explore`, test by test. `run-explore.long.test.ts` has what it shares with a command that counts as one test. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Exploration } from '../../src/verify/explore/exploration.js';
import { REMEDIES } from '../../src/verify/explore/judge/harm.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave, type Outcome } from './conclave.js';

/** An exploration lists the files below its working folder several times, and runs the command again if another test has changed one. */
const FIXTURES = resolve('test/commands/fixtures');
const BUGGY = [process.execPath, join(FIXTURES, 'remedies.js')];
const FIXED = ['env', 'FIXED=1', ...BUGGY];
const WINDOWS = [process.execPath, join(FIXTURES, 'windows.js')];
const ON_WRITES = ['--effects', 'lose-reply,lose-request,failover'];
const SHARING = [process.execPath, join(FIXTURES, 'shared-client.js')];
/** Dozens of runs take more than a minute, and several on a busy machine. */
const MANY_RUNS = { timeout: 600_000 };

let conclave: Conclave;
beforeEach(() => {
  conclave = new Conclave();
});
afterEach(() => conclave.remove());

const inHome = (name: string): string => join(conclave.home.folder, name);

async function explore(flags: readonly string[], command: readonly string[]): Promise<Exploration & Outcome> {
  const outcome = await conclave.start(['explore', '--json', ...flags, '--', ...command], { cwd: FIXTURES })
    .outcome;
  return { ...JSON.parse(outcome.stdout), ...outcome };
}

test('each bug gets one entry with its remedy, worst first', MANY_RUNS, async () => {
  const { code, findings } = await explore(ON_WRITES, BUGGY);
  const rows = findings.map(({ harm, test }) => `${harm}: ${test?.name}`);
  expect([code, ...rows.slice(0, 2).sort(), ...rows.slice(2).sort()]).toEqual([
    ...[1, 'applied twice: once', 'applied twice: reserve'],
    ...['reconnect', 'reply', 'retry', 'script', 'token', 'unchanged'].map((name) => `wrong result: ${name}`),
  ]);
  for (const { remedy, test } of findings) expect(remedy).toBe(Reflect.get(REMEDIES, test!.name));
  expect(findings.find(({ commands }) => commands === 'INCRBY')).toMatchObject({
    changes: [{ key: 'till', withFault: '10', withoutFault: '5' }],
    trace: [{ reply: '5', isStruck: true }, { reply: '10', connection: 2 }, { request: 'GET till' }],
  });
});

test('the remedies for faults on writes work', async () => {
  const fixed = await explore(ON_WRITES, FIXED);
  expect(fixed).toMatchObject({ code: 0, findings: [], tests: 9, faultsStruck: 30 });
  expect(fixed.runs.filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
});

test('each harm between two requests is found at its line, and the remedies work', async () => {
  const flags = ['--effects', 'cut-off,expire,steal-lock,stale-read'];
  const { findings, folder } = await explore(flags, WINDOWS);
  const lines = readFileSync(WINDOWS[1]!, 'utf8').split('\n');
  expect(findings.map(({ harm, test }) => `${harm}: ${test?.name}`).sort()).toEqual([
    ...['lock of another owner: owner', 'lost: move'],
    ...['never expires: renew', 'never expires: together', 'race: atomic'],
  ]);
  for (const { commands, place, remedy, test } of findings) {
    expect(remedy).toBe(Reflect.get(REMEDIES, test!.name));
    expect(lines[place[0]!.line - 1]).toContain(`redis.${commands.toLowerCase()}(`);
  }
  expect(readFileSync(join(folder, 'report.txt'), 'utf8')).toMatch(/^1\. lost: LPOP move/);
  expect(await explore(flags, ['env', 'FIXED=1', ...WINDOWS])).toMatchObject({
    code: 0,
    runs: [{ note: expect.stringContaining('the next call repairs that') }],
  });
});

test('silence finds a client without a timeout', async () => {
  const flags = ['--effects', 'silence', '--test', `${BUGGY[1]}::timeout`];
  const { findings } = await explore([...flags, '--time-limit', '4s'], BUGGY);
  expect(findings).toMatchObject([{ harm: 'hung', remedy: REMEDIES.timeout }]);
  expect(await explore(flags, FIXED)).toMatchObject({ code: 0, runs: [{ outcome: 'passed' }] });
});

test('a failover strikes only in the body of a test, and is over before the next', async () => {
  const { code, runs } = await explore(['--effects', 'failover', '--commands', 'INCR,SET'], SHARING);
  expect(code).toBe(0);
  const passedOn = { passedOnError: true, commands: 1, output: runs[0]?.output };
  expect(runs).toMatchObject([passedOn, passedOn]);
});

test('a test that needs the one before gets its fault, and the line of its finding repeats that', async () => {
  const cwd = temporaryFolder();
  const suite = `const test = require('node:test');
    const { execSync } = require('node:child_process');
    const redis = 'redis-cli -u $REDIS_URL';
    test('opens', () => { execSync(redis + ' set open 1'); });
    test('pays', () => {
      if (String(execSync(redis + ' get open')).trim()) execSync(redis + ' incr paid || ' + redis + ' incr paid');
    });`;
  writeFileSync(join(cwd, 'unit.cjs'), suite);
  const words = [
    'explore',
    '--json',
    '--effects',
    'lose-reply',
    '--commands',
    'INCR',
    '--',
    'node',
    'unit.cjs',
  ];
  const found: Exploration = JSON.parse((await conclave.start(words, { cwd }).outcome).stdout);
  const findings = [{ harm: 'applied twice', test: { name: 'pays' } }];
  expect(found).toMatchObject({ findings, setAside: [] });
  const program = `'${process.execPath}' '${resolve('bin/run.js')}' explore --json`;
  const line = found.findings[0]!.repeat.replace('conclave explore', program);
  const { stdout } = await conclave.start([], { cwd, wrapper: ['sh', ['-c', line]] }).outcome;
  expect(JSON.parse(stdout)).toMatchObject({ findings, tests: 1, faultsStruck: 1, isComplete: true });
});

test(
  'tests that cannot be trusted are skipped, and a finding can be repeated and accepted',
  MANY_RUNS,
  async () => {
    const found = await explore(['--effects', 'lose-reply', '--junit', inHome('report.xml')], SHARING);
    expect(found.setAside.map(({ reason, test }) => `${test.name}: ${reason}`)).toEqual([
      'fails: fails without faults',
      'passes once: varies without faults',
    ]);
    expect(found).toMatchObject({
      code: 1,
      faultsStruck: 4,
      findings: [{ commands: 'RPUSH', message: null }],
      undecided: [{ exemption: 'stays-closed', test: { name: 'counts' } }],
    });
    const xml = readFileSync(inHome('report.xml'), 'utf8');
    expect(xml).toContain('tests="7" failures="1" errors="0" skipped="4"');
    expect(xml).toContain('pushes &lt;a> &amp; &quot;b&quot; \\x1b[2J');
    expect(xml).not.toContain('<jobs>');

    const file = inHome('accepted.json');
    const other = {
      harm: 'applied twice',
      commands: 'RPUSH',
      keys: ['log'],
      reason: 'Only a log.',
      by: 'ada',
    };
    writeFileSync(file, JSON.stringify({ accepted: [other] }));
    const repeat = (flags: string): Promise<Outcome> => {
      const program = `'${process.execPath}' '${resolve('bin/run.js')}' explore --accepted '${file}' ${flags}`;
      return conclave.start([], {
        cwd: FIXTURES,
        wrapper: ['sh', ['-c', found.findings[0]!.repeat.replace('conclave explore', program)]],
      }).outcome;
    };
    const accepting = await repeat('--accept Harmless.');
    expect(accepting.stdout).toMatch(
      /^1\. the client \(ioredis\) resends.*applied twice: RPUSH <jobs>:\*.*1 fault struck in 1 of 1 test/s,
    );
    expect(accepting.stdout + accepting.stderr).not.toContain('\u001b');
    expect(JSON.parse(readFileSync(file, 'utf8')).accepted).toMatchObject([other, { reason: 'Harmless.' }]);
    expect(await repeat('')).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/not seen.*RPUSH on log.*No findings, besides 1 accepted/s),
    });
  },
);

test('a race between different calls is found, and its name tries only that overlap', async () => {
  const command = [process.execPath, join(FIXTURES, 'logout.js')];
  expect(await explore(['--effects', 'overlap'], command)).toMatchObject({
    code: 1,
    overlaps: { pairs: 1, tests: 1 },
    findings: [{ harm: 'race', fault: 'overlap 19 20 request 2', place: [{ line: 11 }] }],
  });
  const repeat = ['--strict', '--repeat', 'overlap 19 20 request 2'];
  expect(await explore(repeat, ['env', 'FIXED=1', ...command])).toMatchObject({ code: 0, faultsStruck: 1 });
});

test('with --keep-going, a script behind a failing runner is explored, and its report is that of a plain run', async () => {
  const project = temporaryFolder();
  writeFileSync(join(project, 'unit.cjs'), "require('node:test')('broken', () => { throw new Error(); });");
  const pay = 'redis-cli -u $REDIS_URL incr paid';
  const script = `node unit.cjs && { ${pay} || ${pay}; }; code=$?; echo $code > report; exit $code`;
  const words = [
    'explore',
    '--json',
    '--strict',
    '--keep-going',
    '--accept',
    'Seen.',
    '--effects',
    'lose-reply',
    '--',
    'sh',
    '-c',
    script,
  ];
  const { code, stdout } = await conclave.start(words, { cwd: project }).outcome;
  expect({ code, ...JSON.parse(stdout) }).toMatchObject({
    code: 1,
    isComplete: false,
    findings: [
      {
        harm: 'applied twice',
        request: 'INCR paid',
        test: null,
        repeat: expect.stringContaining(' --keep-going '),
      },
    ],
  });
  expect(readFileSync(join(project, 'report'), 'utf8')).toBe('1\n');
});

test('neither an exploration nor the repeat of its finding runs the posttest of a failing suite', async () => {
  const cwd = temporaryFolder();
  const pay = 'redis-cli -u $REDIS_URL incr paid';
  const suite = `const test = require('node:test');
    test('pays', () => { require('node:child_process').execSync('${pay} || ${pay}'); });
    test('broken', () => { throw new Error(); });`;
  writeFileSync(join(cwd, 'unit.cjs'), suite);
  const scripts = { test: 'node unit.cjs', posttest: 'touch published' };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ scripts }));
  const exploreWith = async (...flags: string[]): Promise<Exploration> => {
    const words = ['explore', '--json', ...flags, '--', 'npm', 'test', '--no-update-notifier'];
    const { stdout } = await conclave.start(words, { cwd }).outcome;
    expect(existsSync(join(cwd, 'published'))).toBe(false);
    return JSON.parse(stdout);
  };
  const findings = [{ harm: 'applied twice' }];
  const found = await exploreWith('--effects', 'lose-reply');
  expect(found).toMatchObject({ findings, warnings: [expect.stringContaining('nothing behind it')] });
  const repeated = await exploreWith('--test', 'unit.cjs::pays', '--repeat', found.findings[0]!.fault);
  expect(repeated).toMatchObject({ findings, isComplete: true });
});

test('an adapter that cannot ask for its exit code is ended with its last test', async () => {
  const cwd = temporaryFolder();
  const script = `node '${join(FIXTURES, 'own-adapter.js')}' && touch published`;
  const words = ['explore', '--json', '--effects', 'lose-reply', '--', 'sh', '-c', script];
  const { stdout } = await conclave.start(words, { cwd }).outcome;
  expect([JSON.parse(stdout).faultsStruck, existsSync(join(cwd, 'published'))]).toEqual([1, false]);
});

test('it never passes if nothing was tested', async () => {
  expect(await explore([], ['true'])).toMatchObject({ code: 1, verdict: 'empty', runners: [] });
});

test.each([
  ['--accepted @wrong.json', 'accepted.0.reason'],
  ['--accepted @missing.json', 'missing.json'],
  ['--junit @missing/report.xml', 'report.xml', 1],
  ['--keep-going --no-adapters', 'Only an adapter'],
  ['--in-order --no-adapters', 'Only an adapter'],
  ['--test name', 'FILE::NAME'],
  ['--repeat failover', 'one named command'],
])('%s is refused before any run', async (flags, message, exitCode = 2) => {
  writeFileSync(inHome('wrong.json'), '{"accepted": [{"harm": "hung", "commands": "SET", "keys": ["a"]}]}');
  const { code, stdout } = await explore(flags.replace('@', inHome('/')).split(' '), [
    'touch',
    inHome('ran'),
  ]);
  expect([code, stdout, existsSync(inHome('ran'))]).toEqual([
    exitCode,
    expect.stringContaining(message),
    false,
  ]);
});
