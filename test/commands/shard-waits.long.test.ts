/** Watches, fences, blocked clients and messages on real nodes with shards. */
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { shardOfKey } from '../../src/contracts/shards/slots.js';
import { eventually } from '../eventually.js';
import { Conclave } from './conclave.js';

interface Line {
  readonly key: string;
  readonly value: string;
  readonly shard: number;
  readonly position?: string;
}

const SHARDS = 4;
const KEYS = ['p/a', 'p/b', 'p/c', 'p/d', 'p/e', 'p/f'];
const conclave = new Conclave();
let status: ClusterStatus;

beforeAll(async () => {
  status = await conclave.json('up', '--nodes', '4', '--shards', `${SHARDS}`, '--election-timeout', '1000');
  // Leaders may still hand over after the start, but the first tests expect each message exactly once.
  await eventually(async () => {
    const { shards }: ClusterStatus = await conclave.json('status');
    expect(shards.filter(({ leader, planned }) => leader !== planned[0])).toEqual([]);
  });
});
afterAll(() => conclave.remove());

const parse = (text: string): Line[] =>
  text.split('\n').flatMap((line, at, lines) => (at === lines.length - 1 ? [] : JSON.parse(line)));

function clientOf(id: string): Redis {
  const client = new Redis(status.nodes.find((node) => node.id === id)?.port ?? 0, '127.0.0.1');
  client.on('error', () => undefined);
  onTestFinished(() => client.disconnect());
  return client;
}

test('a script wakes a blocked client and reaches a subscriber on every node, and one node notifies', async () => {
  const ids = status.nodes.map(({ id }) => id);
  const received: string[] = [];
  for (const id of ids) {
    const subscriber = clientOf(id);
    for (const event of ['message', 'smessage'])
      subscriber.on(event, (_channel, payload) =>
        received.push(payload === 'marker' ? payload : `${id} ${payload}`),
      );
    await subscriber.config('SET', 'notify-keyspace-events', 'E$');
    await subscriber.subscribe('news', '__keyevent@0__:set');
    await subscriber.ssubscribe('sharded');
  }
  const pops = ids.map((id) => clientOf(id).blpop('jobs', 0));
  const script = `redis.call('RPUSH', KEYS[1], 1, 2, 3, 4)
    redis.call('PUBLISH', 'news', 'one') redis.call('SPUBLISH', 'sharded', 'two')`;
  await clientOf('n1').eval(script, 1, 'jobs');
  await clientOf('n2').set('marker', 1);
  expect((await Promise.all(pops)).map((pop) => pop?.[1]).sort()).toEqual(['1', '2', '3', '4']);
  const expected = ['marker', ...ids.flatMap((id) => [`${id} one`, `${id} two`])];
  await eventually(() => expect(received.sort()).toEqual(expected));
});

test('a lock fences the keys of its slot, and says what to do for others', async () => {
  const token = await clientOf('n1').call('LOCK', 'ACQUIRE', 'price', 'me', '60000');
  await conclave.output('put', '{price}:date', 'today', '--fence', `price:${token}`);
  expect(await conclave.failure('put', 'date', 'today', '--fence', `price:${token}`)).toMatchObject({
    code: 'CROSSSLOT',
    hint: expect.stringContaining('Give the lock and the keys the same hash tag'),
  });
  expect(await conclave.output('locks')).toContain('price');
});

test('a prefix is watched in all shards, through the loss of its node, and continues at any position', async () => {
  expect(new Set(KEYS.map((key) => shardOfKey(key, SHARDS))).size).toBe(SHARDS);
  let writer = clientOf('n1');
  // The condition makes it safe to repeat after an unknown outcome.
  const write = (value: number) =>
    Promise.all(KEYS.map((key) => eventually(() => writer.call('SET', key, value, 'IFEQ', value - 1))));
  for (const key of KEYS) await writer.set(key, 0);
  const { child } = conclave.start(['watch', '--prefix', 'p/', '--initial', '--json']);
  onTestFinished(() => void child.kill('SIGKILL'));
  let out = '';
  child.stdout?.on('data', (chunk) => (out += chunk));
  await eventually(() => expect(parse(out).map(({ key }) => key)).toEqual(KEYS));
  await write(1);
  const ids = status.nodes.map(({ id }) => id);
  const clients = await Promise.all(ids.map((id) => clientOf(id).client('LIST')));
  const watched = ids.find((_, at) => String(clients[at]).includes('cmd=changes')) as string;
  writer = clientOf(ids.find((id) => id !== watched) as string);
  await conclave.output('node', 'kill', watched);
  await write(2);
  await eventually(() => expect(parse(out).length).toBe(3 * KEYS.length));
  const lines = parse(out);
  for (const key of KEYS) {
    const own = lines.filter((line) => line.key === key);
    expect(own.map(({ shard, value }) => [shard, value])).toEqual(
      ['0', '1', '2'].map((value) => [shardOfKey(key, SHARDS), value]),
    );
  }

  const texts = (some: readonly Line[]) => some.map(({ key, value }) => `${key} ${value}`).sort();
  for (const at of [KEYS.length - 1, KEYS.length + 3]) {
    const rest = lines.slice(at + 1);
    const words = ['--prefix', 'p/', '--from', lines[at]?.position ?? '', '--count', `${rest.length}`];
    expect(texts(parse(await conclave.output('watch', ...words, '--json')))).toEqual(texts(rest));
  }
  const shown = await conclave.run(['watch', '--prefix', 'p/', '--from', '1', '--count', '1']);
  expect(shown.stdout).toMatch(/^\d:\d+\tput\tp\/\w\t0\n$/);
  expect(shown.stderr).toMatch(/To continue: --from \d+,\d+,\d+,\d+\n$/);
  for (const from of ['7', '1,2'])
    expect(await conclave.failure('watch', '--prefix', 'p/', '--from', from)).toMatchObject({ exit: 2 });
});
