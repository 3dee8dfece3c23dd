/** The cluster as a test fixture, in this process. */
import { existsSync } from 'node:fs';
import { Redis } from 'ioredis';
import { afterAll, describe, expect, test } from 'vitest';
import {
  type RestartOptions,
  startCluster,
  type TestCluster,
  UserError,
} from '../../../src/cluster/library/index.js';

/** What an operation is rejected with. */
async function failureOf(work: () => Promise<unknown>): Promise<UserError> {
  const error = await work().then(
    () => null,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(UserError);
  return error as UserError;
}

describe('a Raft cluster', async () => {
  const cluster = await startCluster();
  afterAll(() => cluster.stop());

  test('accepts commands from any Redis client, and by itself', async () => {
    const redis = new Redis(cluster.url);
    expect(await redis.set('greeting', 'hello')).toBe('OK');
    redis.disconnect();
    expect(await cluster.get('greeting')).toBe('hello');
    expect(await cluster.put('greeting', 'hej – 嗨', { ifValue: 'hello' })).toBe(true);
    expect(await cluster.put('greeting', 'again', { ifAbsent: true })).toBe(false);
    expect(await cluster.exec('MGET', 'greeting', 'nothing')).toEqual(['hej – 嗨', null]);
    expect(await cluster.get('nothing')).toBeNull();
  });

  test('has an address that answers as one Redis, also without the first node', async () => {
    await cluster.kill('n1');
    await cluster.leader();
    const redis = new Redis(cluster.url, { retryStrategy: null });
    expect(await redis.info('server')).toContain('redis_mode:standalone');
    expect(await redis.set('without', 'n1')).toBe('OK');
    redis.disconnect();
    await cluster.start('n1');
    await cluster.waitFor('healthy');
  });

  test('loses and regains nodes', async () => {
    const killed = await cluster.kill('leader');
    expect(killed).toHaveLength(1);
    expect(killed).not.toContain(await cluster.leader());
    expect(await cluster.put('after', 'the crash')).toBe(true);
    expect(await cluster.start(killed)).toEqual(killed);
    const paused = await cluster.pause('followers');
    expect(await cluster.resume(paused)).toEqual(paused);
    expect(await cluster.stop('n1')).toEqual(['n1']);
    expect(await cluster.restart(['n1', 'n2'])).toEqual(['n1', 'n2']);
    await cluster.waitFor('converged');
  });

  test('restarts one node at a time, but not one that the majority needs', async () => {
    await cluster.stop('n3');
    expect(await failureOf(() => cluster.restart('n1', { rolling: true }))).toMatchObject({
      code: 'RESTART_REFUSED',
      hint: "Run: cluster.start('n3')",
    });
    const misspelled = { roling: true } as RestartOptions;
    expect(await failureOf(() => cluster.restart('all', misspelled))).toMatchObject({
      code: 'UNKNOWN_OPTION',
    });
    const restarted = await cluster.restart('all', { rolling: true });
    expect([restarted[0], [...restarted].sort()]).toEqual(['n3', ['n1', 'n2', 'n3']]);
    expect(await cluster.get('after')).toBe('the crash');
  });

  test('has the failures of Redis, which its own commands do not meet', async () => {
    const redis = new Redis(cluster.url);
    await redis.set('cache:1', 'a', 'EX', 1000);
    await cluster.fault('failover');
    await expect(redis.set('cache:2', 'b')).rejects.toThrow('READONLY');
    redis.disconnect();
    await cluster.fault('loading', '1m');
    expect(await cluster.put('cache:2', 'b')).toBe(true);
    expect([await cluster.evict(), await cluster.evict({ all: true, key: 'cache:*' })]).toEqual([1, 1]);
    await cluster.heal();
  });

  test('has faults in its network until they are healed', async () => {
    const leader = await cluster.leader();
    const isolation = await cluster.isolate(leader);
    expect(await cluster.leader()).not.toBe(leader);
    await cluster.heal(isolation);
    await cluster.waitFor('healthy');
    await cluster.partition('n1', ['n2', 'n3']);
    await cluster.delay('1ms');
    await cluster.heal();
    await cluster.waitFor('converged');
  });

  test('rejects with errors that have a code and a hint', async () => {
    expect(await failureOf(() => cluster.kill('n9'))).toMatchObject({
      code: 'UNKNOWN_NODE',
      hint: expect.stringContaining('n1, n2, n3'),
    });
    expect(await failureOf(() => cluster.fault('luck'))).toMatchObject({ code: 'UNKNOWN_FAULT' });
    expect(await failureOf(() => cluster.exec('INCR', 'greeting'))).toMatchObject({ code: 'REFUSED' });
    expect(await failureOf(() => startCluster({ nodes: 10 }))).toMatchObject({ code: 'BAD_NUMBER' });
    expect(await failureOf(() => cluster.heal('n1'))).toMatchObject({ code: 'UNKNOWN_FAULT' });
    expect(await failureOf(() => cluster.exec())).toMatchObject({ code: 'USAGE' });
    const five = 5 as unknown as string;
    for (const wrong of [() => cluster.put('five', five), () => cluster.delay(five)]) {
      expect(await failureOf(wrong)).toMatchObject({ message: 'Expected a string, not 5.' });
    }
  });
});

test('clusters of one program are independent of each other', async () => {
  const clusters = await Promise.all([
    startCluster({ nodes: 1 }),
    startCluster({ nodes: 1 }),
    startCluster({ nodes: 3, engine: 'paxos' }),
  ]);
  await Promise.all(clusters.map((cluster, place) => cluster.put('place', String(place))));
  expect(await Promise.all(clusters.map((cluster) => cluster.get('place')))).toEqual(['0', '1', '2']);
  await Promise.all(clusters.map((cluster) => cluster.stop()));
});

test('a stopped cluster has no files, and says that it was stopped', async () => {
  const cluster = await startCluster({ nodes: 1 });
  const { CONCLAVE_HOME = '' } = cluster.environment;
  expect(existsSync(CONCLAVE_HOME)).toBe(true);
  await Promise.all([cluster.stop(), cluster.stop()]);
  await cluster[Symbol.asyncDispose]();
  expect(existsSync(CONCLAVE_HOME)).toBe(false);
  expect(await failureOf(() => cluster.get('a'))).toMatchObject({ code: 'CLUSTER_STOPPED' });
});

test('a cluster without a majority says so', async () => {
  const cluster: TestCluster = await startCluster({ timeoutMs: 4000 });
  try {
    await cluster.kill('majority');
    const { code, hint } = await failureOf(() => cluster.get('a'));
    expect([code, hint]).toEqual(['NO_QUORUM', expect.stringContaining("cluster.start('n")]);
  } finally {
    await cluster.stop();
  }
});
