/** The commands of one connection take effect in order on real nodes, while messages overtake each other. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { TestClient } from '../server/redis/harness.js';
import { Cluster } from './cluster.js';

const NUMBERS = Array.from({ length: 60 }, (_, number) => String(number));

/** Sends each command in a turn of its own, without waiting for replies. */
async function trickle(cluster: Cluster, id: string, commandOf: (number: string) => string[]) {
  const connection = await cluster.connect(id);
  const replies = [];
  for (const number of NUMBERS) {
    replies.push(connection.call(commandOf(number), 60_000));
    await sleep(2);
  }
  return Promise.all(replies);
}

async function expectPushesInOrder(cluster: Cluster, id: string): Promise<void> {
  const lengths = await trickle(cluster, id, (number) => ['RPUSH', `{list}${id}`, number]);
  expect(lengths).toEqual(NUMBERS.map((_, at) => at + 1));
}

describe('on a follower', () => {
  let cluster: Cluster;
  let follower: string;
  beforeAll(async () => {
    cluster = await Cluster.upForAll({ nodes: 3 });
    follower = cluster.others(JSON.parse(await cluster.command('status', '--json')).leader)[0]!;
    await cluster.command('fault', 'reorder', '20ms');
  });
  afterAll(() => cluster.close());

  async function connect(): Promise<TestClient> {
    const client = await TestClient.open(cluster.member(follower).clientPort);
    onTestFinished(() => client.destroy());
    await client.call('HELLO 3');
    return client;
  }

  test('writes keep their order', () => expectPushesInOrder(cluster, follower));

  test('messages keep their order', async () => {
    const subscriber = await connect();
    await subscriber.ask('MULTI', 'SUBSCRIBE c', 'EXEC');
    await trickle(cluster, follower, (number) => ['PUBLISH', 'c', number]);
    const received = () => subscriber.pushes.filter(([kind]) => kind === 'message').map(([, , text]) => text);
    await expect.poll(() => received().length).toBe(NUMBERS.length);
    expect(received()).toEqual(NUMBERS);
  });

  test('INFO sees the writes before it, and not those after it', async () => {
    const replies = await (await connect()).ask('SELECT 5', 'SET a 1', 'INFO keyspace', 'SET b 1');
    expect(JSON.stringify(replies[2])).toContain('db5:keys=1,');
  });

  test('CONFIG SET affects the events of later writes only', async () => {
    const [client, subscriber] = [await connect(), await connect()];
    await subscriber.ask('MULTI', 'SUBSCRIBE __keyevent@0__:set', 'EXEC');
    const notify = 'CONFIG SET notify-keyspace-events';
    const keys = NUMBERS.slice(0, 8);
    await client.ask(...keys.flatMap((key) => ['SET off 1', `${notify} EA`, `SET ${key} 1`, `${notify} A`]));
    await subscriber.call('GET off');
    expect(subscriber.pushes.filter(([kind]) => kind === 'message').map(([, , key]) => key)).toEqual(keys);
  });

  test("the invalidation by a client's own script precedes the next reply", async () => {
    const client = await connect();
    await client.call('CLIENT TRACKING ON');
    for (const key of NUMBERS.slice(0, 8)) {
      await client.ask(`GET ${key}`, `EVAL redis.call([[INCR]],ARGV[1]) 0 ${key}`, 'PING');
      expect(client.pushes.at(-1)).toEqual(['invalidate', [key]]);
    }
  });
});

test('writes and messages keep their order on their way to a shard on another node', async () => {
  const cluster = await Cluster.up({ nodes: 2, flags: ['--shards', '2', '--replicas', '1'] });
  await cluster.command('fault', 'reorder', '20ms');
  await Promise.all(cluster.ids.map((id) => expectPushesInOrder(cluster, id)));

  const subscriber = await TestClient.open(cluster.member('n2').clientPort);
  onTestFinished(() => subscriber.destroy());
  await subscriber.ask('HELLO 3', 'MULTI', 'SUBSCRIBE c', 'EXEC');
  const script = "return redis.call('PUBLISH', 'c', ARGV[1])";
  // The keys a and b are in different shards.
  const ways = [
    ['EVAL', script, '1', 'a'],
    ['EVAL', script, '1', 'b'],
    ['EVAL', script, '0'],
    ['PUBLISH', 'c'],
  ];
  const numbers = NUMBERS.slice(0, 12);
  const publisher = await cluster.connect('n1');
  await publisher.callAll(
    numbers.map((number, at) => [...ways[at % ways.length]!, number]),
    60_000,
  );
  const received = () => subscriber.pushes.filter(([kind]) => kind === 'message').map(([, , text]) => text);
  await expect.poll(() => received().length).toBe(numbers.length);
  expect(received()).toEqual(numbers);
});
