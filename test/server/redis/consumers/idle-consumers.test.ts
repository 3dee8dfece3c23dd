/** A consumer that finds nothing changes no key, and XINFO shows it all the same. */
import { expect, test } from 'vitest';
import { ErrorReply, NULL_ARRAY } from '../../../../src/base/resp/reply.js';
import { Sightings } from '../../../../src/server/replica/contract/sightings.js';
import { Effects } from '../../../../src/server/store/commands/scripts/effects.js';
import { UNTIMED } from '../../replica/script-cluster.js';
import { startHost, until } from '../harness.js';
import { ServedShards } from '../shards/served-shards.js';

const POLLS = [
  ['XREADGROUP GROUP g c STREAMS s >', NULL_ARRAY],
  ['XREADGROUP GROUP g c STREAMS s 0', [['s', []]]],
  ['XREADGROUP GROUP g c BLOCK 1 STREAMS s >', NULL_ARRAY],
  ['XAUTOCLAIM s g c 0 0', ['0-0', [], []]],
  ['XCLAIM s g c 0 1-1', []],
] as const;

async function start() {
  const clock = { aheadMs: 0 };
  const sightings = new Sightings(
    () => Date.now() + clock.aheadMs,
    () => undefined,
  );
  const host = await startHost({ sightings });
  const [client, other] = [await host.connect(), await host.connect()];
  await client.ask('HELLO 3', 'XGROUP CREATE s g $ MKSTREAM');
  const consumers = async () =>
    (await client.call('XINFO CONSUMERS s g')) as { name: string; idle: number }[];
  const names = async () => (await consumers()).map(({ name }) => name);
  return { client, clock, consumers, engine: host.engine, names, other, server: host.server, sightings };
}

test.each(POLLS)('%s writes nothing, and shows its consumer', async (poll, reply) => {
  const { client, consumers, engine, other } = await start();
  const { lastApplied } = engine.store;
  expect(await other.ask(poll, poll)).toEqual([reply, reply]);
  expect(engine.store.lastApplied).toBe(lastApplied);
  expect(await consumers()).toEqual([{ name: 'c', pending: 0, idle: expect.any(Number), inactive: -1 }]);
  expect(
    await client.ask('XINFO GROUPS s', 'XINFO STREAM s FULL', 'XGROUP CREATECONSUMER s g c'),
  ).toMatchObject([
    [{ consumers: 1 }],
    { groups: [{ consumers: [{ name: 'c', 'active-time': -1, 'pel-count': 0, pending: [] }] }] },
    0,
  ]);
  expect(await client.call('XINFO GROUPS s')).toMatchObject([{ consumers: 1 }]);
});

test.each(POLLS)('%s in a transaction does not abort one that watches the stream', async (poll) => {
  const { client, other } = await start();
  await client.call('WATCH s');
  await other.ask('MULTI', poll, 'EXEC');
  expect((await client.ask('MULTI', 'XINFO CONSUMERS s g', 'EXEC'))[2]).toMatchObject([[{ name: 'c' }]]);
});

test('a blocked consumer is seen when it begins to wait, and not when its wait ends', async () => {
  const { client, clock, consumers, other, sightings } = await start();
  const id = await other.call('CLIENT ID');
  other.send('XREADGROUP GROUP g c BLOCK 0 STREAMS s >');
  await until(() => [...sightings.all()].length > 0);
  clock.aheadMs = 3_600_000;
  await client.call(`CLIENT UNBLOCK ${id}`);
  await other.next(1);
  expect((await consumers())[0]!.idle).toBeGreaterThanOrEqual(3_600_000);
});

test('a deleted consumer stays away until it asks again, and a new group has none', async () => {
  const { client, names } = await start();
  const poll = (name: string) => `XREADGROUP GROUP g ${name} STREAMS s >`;
  await client.ask(poll('b'), poll('a'), 'XGROUP DELCONSUMER s g b');
  expect(await names()).toEqual(['a']);
  await client.call(poll('b'));
  expect(await names()).toEqual(['a', 'b']);
  await client.ask('FLUSHALL', 'MULTI', 'XGROUP CREATE s g $ MKSTREAM', poll('c'), 'EXEC');
  expect(await names()).toEqual(['c']);
});

test.each([
  ['RENAME t s'],
  ['COPY t s REPLACE'],
  ['DEL s', 'MOVE t 1', 'SELECT 1', 'COPY t s DB 0', 'SELECT 0'],
  ['DEL s', 'RENAMENX t s'],
  ['COPY t s DB 1', 'SWAPDB 0 1'],
])('after %s, a stream has the consumers of its source, and none of the former one', async (...commands) => {
  const { client, names } = await start();
  await client.ask(
    'XGROUP CREATE t g $ MKSTREAM',
    'XCLAIM s g former 0 1',
    'XCLAIM t g source 0 1',
    ...commands,
  );
  expect(await names()).toEqual(['source']);
});

test('a rewind leaves no consumer from after its point, unless it has met a conflict', async () => {
  const { client, engine, names } = await start();
  await client.call('XCLAIM s g late 0 1');
  const commit = async (outcome: number | number[]) => {
    engine.write = (_, answer) => answer(outcome);
    expect(await client.call('STAGE COMMIT id 1 1')).toEqual(outcome);
    return names();
  };
  expect([await commit([3]), await commit(7)]).toEqual([['late'], []]);
});

test('a busy consumer needs no read before its writes, and survives a full disk once it finds nothing', async () => {
  const { client, engine } = await start();
  const poll = 'XREADGROUP GROUP g c COUNT 1 STREAMS s >';
  await client.ask('XADD s 1 f v', 'XADD s 2 f v');
  engine.asked.length = 0;
  await client.ask(poll, poll);
  expect(engine.asked).toEqual([`read #POLL ${poll}`, `write ${poll}`, `write ${poll}`]);
  const write = engine.write.bind(engine);
  engine.write = (_, answer) => answer(new ErrorReply('MISCONF the disk is full'));
  expect(await client.ask(poll, poll)).toEqual([null, null]);
  write({ kind: 'single', database: 0, arguments: ['XADD', 's', '3', 'f', 'v'] }, () => undefined);
  expect(await client.call(poll)).toMatch(/^-MISCONF/);
});

test('with shards, a script polls without a write, and its janitor deletes only the dead', async () => {
  const { clock, server } = await start();
  const nodes = new ServedShards(4, 1);
  nodes.interpreter = { ...UNTIMED, withSightings: server.withSightings };
  await nodes.up();
  const ask = await nodes.connect(nodes.stranger(0));
  const script = (text: string) => ['EVAL', text, '1', 's'];
  const poll = (name: string) =>
    script(`redis.call('xreadgroup', 'group', 'g', '${name}', 'streams', 's', '>')`);
  await ask('XGROUP CREATE s g $ MKSTREAM', 'WATCH s', poll('dead'), poll('live'));
  expect(await ask('XREADGROUP GROUP g c STREAMS s >', 'MULTI', 'XLEN s', 'EXEC')).toEqual([
    NULL_ARRAY,
    'OK',
    'QUEUED',
    [0],
  ]);
  const counted = script("return redis.call('xinfo', 'groups', 's')[1][4]");
  clock.aheadMs = 3_600_000;
  const janitor = script(`for _, c in ipairs(redis.call('xinfo', 'consumers', 's', 'g')) do
    if c[6] > 600000 then redis.call('xgroup', 'delconsumer', 's', 'g', c[2]) end end`);
  expect(await ask(poll('live'), counted, janitor, counted)).toEqual([null, 2, null, 1]);
});

test('a script that runs again finds the consumer that its first run has deleted', async () => {
  const { client, server } = await start();
  await client.call('XREADGROUP GROUP g c STREAMS s >');
  const commandArguments = ['EVAL'];
  const countAndDelete = () => {
    const run = { commandArguments, request: new Effects(Math.random) };
    const call = (text: string, reply: 0 | []) =>
      server.withSightings({ database: 0, words: text.split(' '), reply }, run, () => null);
    const count = () => (call('XINFO CONSUMERS s g', []) as unknown[]).length;
    const replies = [count(), call('XGROUP DELCONSUMER s g c', 0), count()];
    run.request.onFinish?.();
    return replies;
  };
  expect([...countAndDelete(), ...countAndDelete()]).toEqual([1, 0, 0, 1, 0, 0]);
});

test('the oldest sightings make room for new ones', () => {
  const sightings = new Sightings(Date.now, () => undefined, 600);
  const group = { database: 0, key: 's', group: 'g' };
  for (const consumer of 'abac') sightings.see({ ...group, consumer }, sightings.nextMs());
  expect([...sightings.timesIn(group).keys()].sort()).toEqual(['a', 'c']);
});
