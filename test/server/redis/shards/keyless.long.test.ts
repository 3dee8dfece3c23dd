/** Commands without a key in a cluster with shards: what they cover, and what they refuse. */
import { beforeAll, describe, expect, test } from 'vitest';
import { coversDatabases } from '../../../../src/base/resp/catalog/command-keys.js';
import { keySlot } from '../../../../src/base/resp/key-slot.js';
import { groupOf, shardOfKey } from '../../../../src/contracts/shards/slots.js';
import { commandTable } from '../../../../src/server/store/commands/command-table.js';
import { single } from '../../replica/virtual-cluster.js';
import { type Ask, ServedShards } from './served-shards.js';

const SHARDS = 6;
const KEYS = Array.from({ length: 40 }, (_, at) => `key${at}`).sort();
const GET = "return redis.call('get', KEYS[1]) or 'none'";

let nodes: ServedShards;

beforeAll(async () => {
  nodes = await new ServedShards(5, SHARDS).up();
});

async function filled(id: string): Promise<Ask> {
  const ask = await nodes.connect(id);
  await ask('FLUSHALL', ...KEYS.map((key) => `SET ${key} value`));
  return ask;
}

/** The connections take turns. */
async function scan(connections: readonly Ask[], options = 'COUNT 3'): Promise<string[]> {
  const found: string[] = [];
  for (let turn = 0, cursor = '0'; turn === 0 || cursor !== '0'; turn += 1) {
    const [page] = await connections[turn % connections.length]!(`SCAN ${cursor} ${options}`);
    const [next, keys] = page as [string, string[]];
    cursor = next;
    found.push(...keys);
  }
  return found.sort();
}

test('every command of the store names its keys, except those that shards handle together', () => {
  const keyless = [...commandTable].filter(([, { specification }]) =>
    coversDatabases(specification.description),
  );
  expect(
    keyless
      .map(([name]) => name)
      .sort()
      .join(' '),
  ).toBe('DBSIZE FLUSHALL FLUSHDB KEYS RANDOMKEY SCAN SWAPDB');
});

test('a client that asks every node sees each key once', async () => {
  await filled('n1');
  const all = await Promise.all(nodes.ids.map((id) => nodes.connect(id)));
  const scanned: string[] = [];
  for (const ask of all) {
    const own = await scan([ask]);
    const [size, keys, info] = await ask('DBSIZE', 'KEYS *', 'INFO keyspace');
    expect([size, (keys as string[]).sort()]).toEqual([own.length, own]);
    expect(info).toContain(`db0:keys=${own.length},`);
    scanned.push(...own);
  }
  expect(scanned.sort()).toEqual(KEYS);
});

test('with all shards selected, a cursor of one node is good on any other', async () => {
  const both = [await filled('n1'), await nodes.connect('n4')] as const;
  for (const ask of both) await ask('SHARD SELECT ALL');
  expect(await scan(both)).toEqual(KEYS);
  expect(await scan(both, 'MATCH key1* TYPE string')).toEqual(KEYS.filter((key) => key.startsWith('key1')));
  const slot = `CLUSTER COUNTKEYSINSLOT ${keySlot('key7')}`;
  expect(await both[1]('DBSIZE', slot, 'SCAN x', 'SCAN 0 COUNT 0', 'SCAN 18446744073709551615')).toEqual([
    ...[KEYS.length, 1, '-ERR invalid cursor', '-ERR syntax error'],
    ['0', []],
  ]);
  expect(await both[1]('FLUSHDB', 'RANDOMKEY', 'SET only 1', 'RANDOMKEY')).toEqual([
    'OK',
    null,
    'OK',
    'only',
  ]);
});

test('a selected shard is listed, swapped and flushed alone, also through a node without a replica', async () => {
  const ask = await filled(nodes.stranger(2));
  const own = KEYS.filter((key) => shardOfKey(key, SHARDS) === 2);
  expect(await ask('SWAPDB 0 1', 'SHARD SELECT 6', 'SHARD SELECT 2', 'RAFT LEADER')).toEqual([
    '-ERR SWAPDB is not allowed in cluster mode',
    '-ERR no such shard; expected 0 to 5, ALL or LED',
    'OK',
    expect.stringMatching(/^-TRYAGAIN n\d has no replica of shard 2/),
  ]);
  expect(await scan([ask])).toEqual(own);
  expect(await ask('SWAPDB 0 1', 'DBSIZE', 'SWAPDB 0 1', 'FLUSHALL', 'SHARD SELECT ALL', 'DBSIZE')).toEqual([
    ...['OK', 0, 'OK', 'OK', 'OK'],
    KEYS.length - own.length,
  ]);
});

test('only the default scope can be set without the password, and it outlasts RESET', async () => {
  await filled('n1');
  const ask = await nodes.connect('n1', { password: 'secret' });
  const replies = await ask('SHARD DEFAULT ALL', 'SHARD LIST', 'RESET', 'AUTH secret', 'DBSIZE');
  expect(replies).toEqual(['OK', '-NOAUTH Authentication required.', 'RESET', 'OK', KEYS.length]);
});

test('a transaction takes neither keys of two slots nor a command that covers several shards', async () => {
  const ask = await filled('n2');
  const crossSlot = "-CROSSSLOT Keys in request don't hash to the same slot";
  const aborted = expect.stringMatching(/^-EXECABORT/);
  expect(await ask('WATCH a b', 'BLPOP a b 0', 'MULTI', 'SET a 1', 'SET b 1', 'EXEC')).toEqual([
    ...[crossSlot, crossSlot, 'OK', 'QUEUED', 'QUEUED', crossSlot],
  ]);
  expect(await ask('MULTI', 'MSET a 1 b 1', 'EXEC')).toEqual(['OK', crossSlot, aborted]);
  expect(await ask('MULTI', 'SET a 1', 'FLUSHALL', 'EXEC', 'GET a', 'GET key1')).toEqual([
    ...['OK', 'QUEUED', '-NOTSUPPORTED FLUSHALL covers several shards, but a transaction runs in one'],
    ...[aborted, null, 'value'],
  ]);
});

test('a relayed reply that is too long, or finds no room, is an error', async () => {
  const key = nodes.keyOf(0);
  const ask = await nodes.connect(nodes.stranger(0));
  await ask(['SET', key, 'x'.repeat(100_000)]);
  expect(await nodes.ask(nodes.stranger(0), `MGET${` ${key}`.repeat(700)}`)).toEqual([
    expect.stringMatching(/ERR .*reply/),
  ]);
  nodes.frameBytesMax = 50_000;
  expect(await ask(`GET ${key}`)).toEqual([expect.stringMatching(/^-TRYAGAIN too many long replies/)]);
  nodes.frameBytesMax = Number.POSITIVE_INFINITY;
});

test('WAIT counts the followers of the shards that the connection has written to', async () => {
  const [behind] = nodes.followers(0);
  const ask = await nodes.connect(nodes.stranger(0));
  expect(await ask(`SET ${nodes.keyOf(0)} 1`, 'WAIT 2 0')).toEqual(['OK', 2]);
  nodes.carries = ({ message, to }) => to !== behind || !JSON.stringify(message).includes('"entries":[{');
  expect(await ask(`SET ${nodes.keyOf(0)} 2`, 'WAIT 2 1000')).toEqual(['OK', 1]);
  nodes.carries = () => true;
  await nodes.settle();
});

describe('scripts', () => {
  const evalIn = (name: unknown, shard: number) => `EVALSHA ${name} 1 {${nodes.keyOf(shard)}}missing`;

  test('a loaded script runs in any shard through any node, until it is flushed', async () => {
    const [one, other] = [await nodes.connect('n1'), await nodes.connect('n5')];
    const [name] = await one(['SCRIPT', 'LOAD', GET]);
    const exists = `SCRIPT EXISTS ${name} ${'0'.repeat(40)}`;
    expect(await other(evalIn(name, 0), evalIn(name, 5), exists)).toEqual(['none', 'none', [1, 0]]);
    await other('SCRIPT FLUSH');
    expect(await one(exists, evalIn(name, 3))).toEqual([[0, 0], expect.stringMatching(/^-NOSCRIPT/)]);
  });

  test('after EVAL, its node runs EVALSHA with a key of any other shard, also in a transaction', async () => {
    const ask = await nodes.connect('n3');
    const name = nodes.interpreter.nameOf('return 7');
    await ask(['EVAL', 'return 7', '1', nodes.keyOf(0)]);
    expect(await ask(evalIn(name, 1), 'MULTI', evalIn(name, 2), 'EXEC')).toEqual([7, 'OK', 'QUEUED', [7]]);
  });

  test('a script stores no key outside its shard, and none in the metadata group', async () => {
    const ask = await nodes.connect('n1');
    const [own, far] = [nodes.keyOf(0), nodes.keyOf(1)];
    const near = KEYS.find((key) => shardOfKey(key, SHARDS) === 0) ?? '';
    const set = "return redis.call('set', ARGV[1], 1)";
    const call = (script: string, key: string) => ['EVAL', script, '1', own, key];
    await ask('FLUSHALL');
    expect(await ask(call(set, far), call(`#!lua\n${set}`, near), call(set, `{${own}}:1`))).toEqual([
      expect.stringContaining('-ERR Script attempted to access a non local key in a cluster node'),
      expect.stringContaining('-ERR Script attempted to access keys that do not hash to the same slot'),
      'OK',
    ]);
    expect(await ask(call(set, near))).toEqual(['OK']);
    const keys = "return redis.call('keys', ARGV[1])";
    const crossing = `#!lua flags=allow-cross-slot-keys\n${set}`;
    expect(await ask(call(keys, `{${own}}:*`), call(keys, '*'), call(crossing, near))).toEqual([
      ...[[`{${own}}:1`], '-NOTSUPPORTED KEYS covers several shards, but a script runs in one', 'OK'],
    ]);
    expect(await ask('SHARD SELECT 1', ['EVAL', set, '0', far], `GET ${far}`)).toEqual(['OK', 'OK', '1']);
    const sizes: unknown[] = [];
    nodes.node('n1').cluster.engine.read(single('DBSIZE'), 'stale', (size) => sizes.push(size));
    expect(sizes).toEqual([0]);
  });
});

test('a message does not overtake the writes before it in a pipeline', async () => {
  const ask = await nodes.connect('n1');
  const group = groupOf(shardOfKey('price', SHARDS));
  const untilMs = nodes.nowMs + 100;
  let deliveredMs = 0;
  nodes.node('n1').engine.messages.listen({
    deliver: () => {
      deliveredMs = nodes.nowMs;
    },
    missed: () => {},
  });
  nodes.carries = ({ message }) =>
    nodes.nowMs >= untilMs || message.type !== 'raft' || message.message.groupId !== group;
  expect(await ask('SET price 2', 'PUBLISH changed price')).toEqual(['OK', 0]);
  expect(deliveredMs).toBeGreaterThan(untilMs);
});

test('SORT reads keys by a pattern only within its slot, also in a script', async () => {
  const ask = await nodes.connect('n1');
  await ask('RPUSH {s}list 1 2', 'MSET {s}1 9 {s}2 3');
  const script = "return redis.call('sort', KEYS[1], 'get', ARGV[1])";
  const replies = await ask(
    'SORT {s}list BY {s}*',
    'SORT {s}list BY *',
    ['EVAL', script, '1', '{s}list', '{s}*'],
    ['EVAL', script, '1', '{s}list', '{t}*'],
  );
  expect(replies).toEqual([
    ['2', '1'],
    expect.stringMatching(/^-ERR BY option of SORT denied/),
    ['9', '3'],
    expect.stringMatching(/^-ERR GET option of SORT denied/),
  ]);
});

test('while a shard is down, a flush says what it has left out, and scripts work in the others', async () => {
  const ask = await nodes.connect(await nodes.breakShard(0));
  const up = nodes.states().findIndex(({ leader }) => leader !== null);
  const [flushed, size, name] = await ask('FLUSHALL', 'DBSIZE', ['SCRIPT', 'LOAD', GET]);
  expect(flushed).toMatch(/^-UNKNOWNOUTCOME FLUSHALL was done in all but shards? 0\b.*shard 0 \(n/);
  expect(size).toMatch(/^-CLUSTERDOWN shard 0 \(n/);
  const sinceMs = nodes.nowMs;
  const replies = await ask(`SCRIPT EXISTS ${name}`, `EVALSHA ${name} 1 ${nodes.keyOf(up)}`);
  expect(replies).toEqual([[1], 'none']);
  expect(nodes.nowMs - sinceMs).toBeLessThan(3000);
});
