/** What a shell script needs of the commands. */

import { execFileSync } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { attempt } from '../../src/base/errors/user-error.js';
import { identityOf } from '../../src/base/process/process-identity.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { releaseLock, takeFreeLock } from '../../src/cluster/local/registry/operation-lock.js';
import { freeBasePort, freePort } from '../cluster/local/free-ports.js';
import { hasProgram } from '../process/cluster.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave();
const LOCK = join(conclave.home.folder, 'lock of the script');
const output = (line: string) => conclave.output(...line.split(' '));
let awaited: ClusterStatus;

beforeAll(async () => {
  const words = `up -n 1 --port ${await freePort()} --base-port ${await freeBasePort(1)}`.split(' ');
  [awaited] = await Promise.all([
    conclave.json('wait', '--for', 'healthy', '--timeout', '100s'),
    conclave.run(words, { wrapper: ['bash', ['-c', '"$@" 9>"$0" 40>"$0" 200>"$0"', LOCK]] }),
  ]);
});
afterAll(() => conclave.remove());

test('a wait that has begun before "up" ends only when the endpoint answers too', () => {
  expect(awaited).toMatchObject({ leader: 'n1', endpoint: { reachable: true } });
});

test('a cluster is not healthy while "up" is still at work in another process', async () => {
  takeFreeLock(conclave.home, 'default', { operation: 'up', process: identityOf(process.ppid)! });
  onTestFinished(() => releaseLock(conclave.home, 'default'));
  expect(await conclave.failure('wait', '--for', 'healthy', '--timeout', '1s')).toMatchObject({
    code: 'TIMEOUT',
  });
});

test.runIf(process.platform === 'linux')(
  'neither a node nor the endpoint keeps a descriptor of the script',
  () => {
    const filesOf = (pid: number) =>
      readdirSync(`/proc/${pid}/fd`).map((number) =>
        attempt(() => readlinkSync(`/proc/${pid}/fd/${number}`)),
      );
    expect(conclave.pids().map((pid) => filesOf(pid).includes(LOCK))).toEqual([false, false, false]);
  },
);

test.runIf(hasProgram('redis-cli'))(
  'exec --raw prints what redis-cli --raw does (needs redis-cli)',
  async () => {
    const redisCli = (words: string[], input = '') =>
      execFileSync('redis-cli', ['-p', String(awaited.endpoint?.port), '--raw', ...words], {
        input,
      }).toString('latin1');
    redisCli([], 'HSET h a 1 b "\\xff\\n"\nZADD z 1.1 a inf b\nXADD s 1-1 f v\nSADD t x\n');
    for (const line of [
      'HLEN h',
      'HGETALL h',
      'ZRANGE z 0 -1 WITHSCORES',
      'XREAD STREAMS s 0',
      'SMEMBERS t',
      'LRANGE none 0 -1',
      'GET none',
      'TYPE h',
      'EVAL return{1,{},true,{err="x"},2} 0',
    ])
      expect(await output(`exec --raw -- ${line}`), line).toBe(redisCli(line.split(' ')));
    expect(await conclave.run(['exec', '--raw', 'GET', 'h'])).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('wrong kind of value'),
    });
  },
);

test('incr, exec and watch work on the database of --db', async () => {
  await output('incr n --db 2');
  expect([await output('exec --db 2 --raw GET n'), await output('exec --raw GET n')]).toEqual(['1\n', '\n']);
  expect(await output('watch n --db 2 --initial --limit 1 --time 1m')).toMatch(/\tput\tn\t1\n$/);
});

test('--time ends watch and monitor, and is an error if --limit was not reached', async () => {
  for (const words of [['watch', 'quiet'], ['monitor']]) {
    const { code, stderr } = await conclave.run([...words, '--count', '1', '--time', '100ms']);
    expect([code, stderr]).toEqual([1, expect.stringContaining('Timed out after 100 ms')]);
  }
  expect(await output('monitor --time 100ms')).toBe('');
});

test('events begin at --since, and logs end with --limit lines', async () => {
  expect(await output('events --since 1h')).toContain('roleChanged');
  expect(await output('events --since 2999-01-01')).toBe('');
  expect(await conclave.json('logs', '--limit', '2')).toHaveLength(2);
});

test('a cluster in another home leaves the ports of a killed node alone, and env warns while it is down', async () => {
  const other = new Conclave();
  onTestFinished(() => other.remove());
  await output('node kill n1,proxy');
  for (const words of [['watch', 'k'], ['monitor']])
    expect(await conclave.run([...words, '--time', '100ms'])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('while no node answered'),
    });
  const env = { CONCLAVE_BASE_PORT: String(awaited.nodes[0]?.port) };
  const { stderr, stdout } = await other.run(['up', '-n', '1', '--json'], { env });
  expect(JSON.parse(stdout)).toMatchObject({ quorum: true });
  expect(stderr).toContain(conclave.home.folder);
  expect(await output('node start n1')).toContain('n1 started');
  expect(await other.run(['env'])).toMatchObject({ code: 0, stderr: '' });
  await other.output('node', 'kill', 'n1');
  expect((await other.run(['env'])).stderr).toContain('n1, which is not running');
  await other.output('down');
  expect(await other.run(['env', '--json'])).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('"default" is stopped'),
  });
});
