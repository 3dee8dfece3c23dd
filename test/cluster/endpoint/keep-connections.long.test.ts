/** A client that never connects again gets every reply of a cluster that keeps connections. */
import { expect, test, vi } from 'vitest';
import { hasEtcd } from '../../server/etcd/etcd-cluster.js';
import { EndpointCluster, WITHOUT_PROXY } from './endpoint-cluster.js';

const WAIT = { timeout: 20_000 };

test.for([
  ['--nodes', '3'],
  ['--shards', '2'],
])('with %s %s, the loss of a leader costs only time', async (flags) => {
  const cluster = new EndpointCluster();
  await cluster.up(...flags);
  const [{ node, redis }, blocked, subscriber] = await Promise.all([
    cluster.connect(),
    cluster.connect(),
    cluster.connect(),
  ]);
  expect(node).toBe('p1');
  const popped = blocked.redis.blpop('{a}jobs', 0);
  let messages = 0;
  await subscriber.redis.on('message', () => (messages += 1)).subscribe('news');
  let isOver = false;
  let count = 0;
  const counting = (async () => {
    while (!isOver) {
      expect(await redis.incr('{a}')).toBe(3 * count + 1);
      expect(await redis.multi().incr('{a}').exec()).toEqual([[null, 3 * count + 2]]);
      expect(await redis.eval("return redis.call('INCR', KEYS[1])", 1, '{a}')).toBe(3 * count + 3);
      await redis.publish('news', 'more');
      count += 1;
    }
  })();
  const goesOn = async (...words: string[]) => {
    await cluster.json(...words);
    const before = count;
    await Promise.race([counting, vi.waitUntil(() => count > before + 1, WAIT)]);
  };
  await goesOn('node', 'kill', 'leader:key=a');
  await goesOn('node', 'start', 'all');
  await goesOn('wait', '--for', 'healthy');
  await goesOn('fault', 'partition', 'leader:key=a');
  isOver = true;
  await counting;
  await redis.rpush('{a}jobs', 'last');
  expect(await popped).toEqual(['{a}jobs', 'last']);
  await vi.waitUntil(() => messages === count, WAIT);
});

test.skipIf(!hasEtcd)('on etcd, the loss of a member costs only time (needs etcd)', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--engine', 'etcd');
  const { node, redis } = await cluster.connect();
  expect(node).toBe('p1');
  let [count, isOver] = [0, false];
  const counting = (async () => {
    while (!isOver) expect(await redis.incr('a')).toBe(++count);
  })();
  for (const words of ['node kill leader', 'node start all', 'node restart leader']) {
    await cluster.json(...words.split(' '));
    const before = count;
    await Promise.race([counting, vi.waitUntil(() => count > before + 1, WAIT)]);
  }
  isOver = true;
  await counting;
  const { findings }: { findings: { isOver?: true }[] } = await cluster.json('doctor');
  expect(findings.filter(({ isOver }) => !isOver)).toEqual([]);
});

test('clients move to a new proxy, leave one that is killed, and return once it is repaired', async () => {
  const cluster = new EndpointCluster();
  await cluster.up(...WITHOUT_PROXY, '--nodes', '1');
  let client = await cluster.connect();
  for (const [words, node] of [
    ['up --keep-connections', 'p1'],
    ['node kill p1', 'n1'],
    ['doctor --fix', 'p1'],
  ] as const) {
    await cluster.json(...words.split(' '));
    await client.closed;
    client = await cluster.connect();
    expect(client.node).toBe(node);
  }
});
