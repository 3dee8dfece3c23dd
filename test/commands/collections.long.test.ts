/** The tools on collections, and the limits of Paxos, on one real node. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { COMMAND_GROUPS } from '../../src/base/resp/catalog/catalog.js';
import { shortestCall } from '../../src/base/resp/catalog/command-scope.js';
import { PAXOS_COLLECTION_BYTES_MAX } from '../../src/base/resp/limits.js';
import { isError, type Reply } from '../../src/base/resp/reply.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import type { NodeConnection } from '../../src/cluster/client/node-connection.js';
import { columnOf } from '../base/resp/engine-table.js';
import { connectToNode } from '../connect-to-node.js';
import { Conclave } from './conclave.js';

const CALL_MS_MAX = 20_000;
const conclave = new Conclave();
let node: NodeConnection;

const call = (...words: readonly string[]): Promise<Reply> => node.call(words, CALL_MS_MAX);

beforeAll(async () => {
  const { nodes }: ClusterStatus = await conclave.json('up', '--engine', 'paxos', '--nodes', '1');
  const { host, id, port } = nodes[0]!;
  node = await connectToNode({ id, host, clientPort: port }, { password: null, timeoutMs: CALL_MS_MAX });
  await call('HSET', 'a:hash', '__proto__', '\x1b[2J', 'bytes', '\xff');
  await call('ZADD', 'a:zset', 'inf', 'top', '1.5', 'low');
  await call('XADD', 'a:stream', '1-1', 'item', 'book');
  await call('SET', 'a:string', 'hash\t1');
  await call('RPUSH', 'list', ...Array.from({ length: 250 }, (_, number) => String(number)));
});

afterAll(() => {
  node.close();
  conclave.remove();
});

test('--db chooses the database of put, get, scan and del', async () => {
  await conclave.json('put', 'other', 'five', '--db', '5');
  expect(await call('EXISTS', 'other')).toBe(0);
  expect(await conclave.json('get', 'other', '--db', '5')).toMatchObject({ value: 'five' });
  expect(await conclave.json('scan', '--db', '5')).toMatchObject({ items: [{ key: 'other' }] });
  expect(await conclave.json('del', '--match', '*', '--yes', '--db', '5')).toEqual({ deleted: 1 });
  expect(await call('EXISTS', 'list')).toBe(1);
});

test('watch says why Paxos cannot offer it', async () => {
  expect(await conclave.failure('watch', 'a')).toMatchObject({
    exit: 1,
    code: 'NOT_SUPPORTED',
    message: expect.stringContaining('no common order'),
  });
});

test('get and scan show collections, and what users wrote stays text', async () => {
  expect(await conclave.output('get', 'a:hash')).toBe('__proto__\t"\\x1b[2J"\nbytes\t"\\xff"\n');
  expect(await conclave.json('get', 'a:hash')).toEqual({
    key: 'a:hash',
    type: 'hash',
    size: 2,
    elements: [
      { field: '__proto__', value: '\x1b[2J' },
      { field: 'bytes', valueBase64: '/w==' },
    ],
  });
  expect((await conclave.output('scan', 'a:', '--values')).split('\n').slice(1)).toEqual([
    'a:stream\tstream\t1\t1-1\titem\tbook',
    'a:string\t"hash\\t1"',
    'a:zset\tzset\t2\tlow\t1.5\ttop\tinf',
    '',
  ]);
});

test('get prints a long collection up to its limit, and says so', async () => {
  const { stderr, stdout } = await conclave.run(['get', 'list', '--limit', '205']);
  expect(stdout).toBe(Array.from({ length: 205 }, (_, number) => `${number}\n`).join(''));
  expect(stderr).toContain('205 of the 250 elements');
});

test('commands for strings name the type that they found', async () => {
  for (const command of [
    ['incr', 'list'],
    ['put', 'list', 'new', '--if-value', 'old'],
  ]) {
    expect(await conclave.failure(...command)).toMatchObject({
      code: 'WRONGTYPE',
      message: 'The key list holds a list, not a string. Nothing was done.',
    });
  }
});

test('the REPL lists a group of commands', async () => {
  expect(await conclave.output('repl', '-e', 'help @sorted-set')).toMatch(/^ {2}ZADD +\w/m);
});

test('Paxos knows the types of its keys, and refuses a collection beyond its limit', async () => {
  expect(await call('SCAN', '0', 'TYPE', 'zset', 'COUNT', '100')).toEqual(['0', ['a:zset']]);
  expect(JSON.stringify(await call('PAXOS', 'REGISTER', 'list'))).toMatch(/\(list of \d+ bytes\)/);
  expect(isError(await call('RPUSH', 'list', 'x'.repeat(PAXOS_COLLECTION_BYTES_MAX)), 'NOTSUPPORTED')).toBe(
    true,
  );
  expect(await call('LLEN', 'list')).toBe(250);
});

test('Paxos refuses exactly those commands on keys that the table in the manual excludes', async () => {
  const commands = [...COMMAND_GROUPS.values()].flat().filter(({ kind }) => kind !== 'node');
  const replies = await Promise.all(commands.map((command) => call(...shortestCall(command))));
  const refused = commands.filter((_, at) => isError(replies[at]!, 'NOTSUPPORTED'));
  const excluded = commands.filter((command) => !columnOf(command).startsWith('all'));
  expect(refused.map(({ name }) => name)).toEqual(excluded.map(({ name }) => name));
});

test('a script is called rejected only if it cannot have written', async () => {
  const endings = ["error('no')", "return redis.error_reply('MINE no')", "redis.call('LPOP', KEYS[1])"];
  for (const [at, ending] of endings.entries()) {
    const script = `redis.call('SET', KEYS[1], ${at}) ${ending}`;
    expect(await conclave.failure('exec', '--', 'eval', script, '1', 'half')).toMatchObject({
      code: ['REFUSED', 'MINE', 'WRONGTYPE'][at],
      message: expect.stringMatching(/^The script failed: /),
      hint: expect.stringContaining('wrote before the error is kept'),
    });
    expect(await call('GET', 'half')).toBe(String(at));
  }
  for (const line of [
    'EVAL ( 0',
    'EVAL return 1',
    'EVAL',
    `EVALSHA ${'0'.repeat(40)} 0`,
    'EVAL_RO error() 0',
  ]) {
    const { message } = await conclave.failure('exec', '--', ...line.split(' '));
    expect(message, line).toMatch(/^The cluster rejected the command: /);
  }
});

test('trace does not take a command that conclave lacks for a typo of its own', async () => {
  expect((await conclave.run(['trace', '--', 'arget'])).stderr).toContain(
    'does not support the Redis command',
  );
});
