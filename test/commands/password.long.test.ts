/** A cluster with a password: all commands use it, and other users cannot see it. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { IS_CAMPAIGN } from '../seed.js';
import { Conclave } from './conclave.js';

const PASSWORD = 'open-sesame-4711';
/** A node that restarts waits for an election, which takes seconds at the steady timing. */
const QUICK_NODE = ['--nodes', '1', '--tempo', 'normal'];
let conclave: Conclave;
let file: string;

beforeEach(() => {
  conclave = new Conclave();
  file = join(conclave.home.folder, 'password.txt');
  writeFileSync(file, `${PASSWORD}\n`);
});

afterEach(() => conclave.remove());

describe.each(['raft', ...(IS_CAMPAIGN ? ['paxos'] : [])])('%s', (engine) => {
  test('every command works on a protected cluster', async () => {
    const up = await conclave.output('up', '--engine', engine, '--password-file', file);
    expect(up).toMatch(/^cluster default .* password$/m);
    expect(up).toContain('--askpass');
    const status: ClusterStatus = await conclave.json('status');
    expect(status).toMatchObject({ password: true, quorum: true });
    expect(status.nodes.every((node) => node.reachable)).toBe(true);
    expect(await conclave.output('put', 'a', '1')).toBe('OK\n');
    expect(await conclave.output('get', 'a', '--at', 'n2')).toBe('1');
    expect(await conclave.output('incr', 'a')).toBe('2\n');
    expect(await conclave.output('exec', '--', 'APPEND', 'a', '0')).toContain('2');
    expect(await conclave.output('scan')).toBe('a\n');
    expect(await conclave.output('repl', '-e', 'get a', '-e', 'GET a')).toContain('20');
    expect(await conclave.output('trace', '--', 'put', 'a', '3')).toContain('OK');
    expect(await conclave.output('bench', '--requests', '10', '--clients', '2')).toContain('REQUESTS/S');
    expect(await conclave.json('events')).toEqual(expect.arrayContaining([expect.anything()]));
    expect(await conclave.json('doctor')).toMatchObject({ healthy: true });
    await conclave.output('wait', '--for', 'healthy');
    if (engine === 'raft') {
      await conclave.output('leader', 'show');
      await conclave.output('leader', 'transfer', 'n2');
    }
    await conclave.output('node', 'restart', 'n1');
    expect(await conclave.output('del', 'a')).toBe('1\n');
    expect(await conclave.output('up')).toContain('already running');
  });
});

test('the password is in no argument, log or environment, and in no file that others can read', async () => {
  await conclave.output('up', '--password-file', file);
  expect(await conclave.failure('exec', '--', 'AUTH', 'wrong')).toMatchObject({
    exit: 1,
    code: 'WRONG_PASSWORD',
  });
  const arguments_ = execFileSync('ps', ['-axww', '-o', 'command='], { encoding: 'utf8' });
  expect(arguments_).not.toContain(PASSWORD);
  const environments = conclave.pids().map((pid) => readFileSync(`/proc/${pid}/environ`, 'latin1'));
  for (const environment of environments) expect(environment).not.toContain(PASSWORD);
  const holders = filesBelow(conclave.home.folder).filter(
    (path) => path !== file && readFileSync(path, 'latin1').includes(PASSWORD),
  );
  expect(holders.map((path) => path.split('/').at(-1)).sort()).toEqual([
    'cluster.json',
    'node.json',
    'node.json',
    'node.json',
  ]);
  for (const path of holders) expect(statSync(path).mode & 0o777).toBe(0o600);
});

test('a file that gets the password or a copy of the keys is closed to other users', async () => {
  await conclave.output('up', ...QUICK_NODE, '--password-file', file);
  await conclave.output('put', 'a', '1');
  const target = join(conclave.home.folder, 'output');
  const modeAfter = async (...line: string[]): Promise<number> => {
    rmSync(target, { force: true });
    const wrapper = ['sh', ['-c', 'umask 022; exec "$@" >"$0"', target]] as const;
    expect(await conclave.run(line, { wrapper })).toMatchObject({ code: 0 });
    return statSync(target).mode & 0o777;
  };
  for (const line of [['env'], ['env', '--json'], ['repl', '-e', 'env'], ['backup', '-'], ['export', '-']])
    expect(await modeAfter(...line), line.join(' ')).toBe(0o600);
  expect(await modeAfter('repl', '-e', `.output ${target}.answers`, '-e', 'get a')).toBe(0o644);
  expect(statSync(`${target}.answers`).mode & 0o077).toBe(0);
});

test('the password can come from standard input or a setting', async () => {
  const piped = await conclave.run(['up', '--nodes', '1', '--password-file', '-'], {
    input: `${PASSWORD}\n`,
  });
  expect(piped.code).toBe(0);
  const protectedBy = async (cluster: string): Promise<string | undefined> =>
    JSON.parse(readFileSync(conclave.home.recordFile(cluster), 'utf8')).password;
  expect(await protectedBy('default')).toBe(PASSWORD);
  await conclave.output('config', 'set', 'password-file', file);
  await conclave.output('up', '--nodes', '1', '-c', 'second');
  expect(await protectedBy('second')).toBe(PASSWORD);
});

test('a wrong password in the record is reported with the command that fixes it', async () => {
  await conclave.output('up', ...QUICK_NODE, '--password-file', file);
  const recordFile = conclave.home.recordFile('default');
  writeFileSync(recordFile, readFileSync(recordFile, 'utf8').replace(PASSWORD, 'edited by hand'));
  const restart = expect.stringContaining('conclave node restart n1');
  const problem = expect.stringContaining('n1 uses a different password');
  expect(await conclave.failure('get', 'a')).toMatchObject({
    exit: 1,
    code: 'WRONG_PASSWORD',
    message: problem,
    hint: restart,
  });
  expect(await conclave.output('status')).toMatch(/n1 +wrong password/);
  const { stdout } = await conclave.run(['doctor']);
  expect(stdout).toEqual(problem);
  expect(stdout).toEqual(restart);
  await conclave.output('node', 'restart', 'n1');
  await conclave.output('put', 'a', '1');
});

test('a cluster without a password cannot listen on other interfaces', async () => {
  await conclave.output('up', '--nodes', '1');
  await conclave.output('down');
  const recordFile = conclave.home.recordFile('default');
  const text = readFileSync(recordFile, 'utf8');
  writeFileSync(recordFile, text.replace('"127.0.0.1"', '"0.0.0.0"'));
  expect(await conclave.failure('up')).toMatchObject({
    exit: 1,
    code: 'BAD_CONFIGURATION',
    message: expect.stringMatching(/0\.0\.0\.0.*without a password/),
  });
  expect(conclave.pids()).toEqual([]);
});

function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesBelow(path);
    return entry.isFile() ? [path] : [];
  });
}
