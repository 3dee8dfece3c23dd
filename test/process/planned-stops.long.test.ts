/** An application with ioredis, which sends unanswered commands again, notices no planned stop. */

import { Redis } from 'ioredis';
import { expect, onTestFinished, test } from 'vitest';
import { findProgram } from '../../src/base/system/programs.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { EndpointCluster, WITHOUT_PROXY } from '../cluster/endpoint/endpoint-cluster.js';
import { eventually } from '../eventually.js';

const DEPTH = 50;

/** Each adds 1 to its key for every reply that it returns. */
const WORK: Readonly<Record<string, (redis: Redis, key: string) => Promise<unknown[]>>> = {
  single: async (redis, key) => [await redis.incr(key)],
  script: async (redis, key) => [await redis.eval(`return redis.call('incr', KEYS[1])`, 1, key)],
  transaction: async (redis, key) => (await redis.multi().incr(key).exec()) ?? [],
  pipeline: async (redis, key) =>
    (await redis.pipeline(Array.from({ length: DEPTH }, () => ['incr', key])).exec()) ?? [],
};

/** Runs `steps` beside busy clients of `port`, and expects that no command fails or counts twice. */
async function expectUnnoticed(port: number, steps: readonly (() => Promise<unknown>)[]): Promise<void> {
  const errors: unknown[] = [];
  let isOver = false;
  const workers = Object.entries(WORK).map(([key, work]) => {
    const redis = new Redis(port, { maxRetriesPerRequest: null, retryStrategy: () => 20 }).on(
      'error',
      () => undefined,
    );
    onTestFinished(() => redis.disconnect());
    const worker = { key, redis, count: 0, ended: Promise.resolve() };
    worker.ended = (async () => {
      while (!isOver && errors.length === 0) {
        const replies = await work(redis, key).catch((error: unknown) => [error]);
        errors.push(...replies.flat().filter((reply) => reply instanceof Error));
        worker.count += replies.length;
      }
    })();
    return worker;
  });
  for (const step of steps) {
    const before = workers.map(({ count }) => count);
    const areBusy = (): boolean => workers.every(({ count }, at) => count > (before[at] ?? 0) + 1);
    await eventually(() => expect(errors.length > 0 || areBusy()).toBe(true));
    await step();
  }
  isOver = true;
  await Promise.all(workers.map(({ ended }) => ended));
  expect(errors).toEqual([]);
  for (const { count, key, redis } of workers) expect([key, await redis.get(key)]).toEqual([key, `${count}`]);
}

test('through the endpoint, no command fails or counts twice when nodes or the endpoint leave', async () => {
  const cluster = new EndpointCluster();
  const { pid, port } = await cluster.up(...WITHOUT_PROXY, '--nodes', '2');
  await expectUnnoticed(port, [
    async () => {
      process.kill(Number(pid ?? Number.NaN), 'SIGTERM');
      await eventually(() => expect(cluster.pids()).not.toContain(pid));
      await cluster.output('up');
    },
    () => cluster.output('node', 'restart', 'all'),
    async () => cluster.output('node', 'remove', (await cluster.connect()).node),
    () => cluster.output('down').then(() => cluster.output('up')),
  ]);
});

test('on etcd, the clients of a node that stays notice nothing when the leader stops', async ({ skip }) => {
  skip(findProgram('etcd', process.env) === null, 'needs etcd');
  const cluster = new EndpointCluster();
  await cluster.up('--engine', 'etcd', '--no-endpoint');
  const { nodes }: ClusterStatus = await cluster.json('status');
  const port = nodes.find(({ role }) => role === 'follower')?.port ?? 0;
  await expectUnnoticed(port, [() => cluster.output('node', 'stop', 'leader')]);
});
