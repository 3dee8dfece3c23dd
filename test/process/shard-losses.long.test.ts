/** What the commands do when nodes of a cluster with shards have lost data. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { shardOfKey } from '../../src/contracts/shards/slots.js';
import { GROUP_ID } from '../../src/protocols/consensus/types.js';
import { LOSS_FILE } from '../../src/server/wal/loss.js';
import { groupFolder } from '../../src/server/wal/shared/group-folders.js';
import { wipeLastBatch } from '../../src/server/wal/wipe-last-batch.js';
import { Cluster } from './cluster.js';

const SHARDS = 6;
const KEYS = Array.from({ length: 24 }, (_, key) => `key${key}`);
const PATIENCE = ['--timeout', '60s'];

async function filled(nodes: number, replicas: number): Promise<Cluster> {
  const cluster = await Cluster.up({
    timing: 'default',
    nodes,
    flags: ['--shards', `${SHARDS}`, '--replicas', `${replicas}`],
  });
  for (const key of KEYS) await cluster.command('put', key, 'value');
  return cluster;
}

async function json(cluster: Cluster, ...words: string[]) {
  return JSON.parse((await cluster.run(...words, ...PATIENCE, '--json')).stdout);
}

async function keysOf(cluster: Cluster): Promise<readonly string[]> {
  await cluster.healthy();
  const outcomes = await Promise.all(KEYS.map((key) => cluster.run('get', key)));
  return KEYS.filter((_, at) => outcomes[at]?.stdout === 'value');
}

function dataOf(cluster: Cluster, id: string): string {
  return cluster.configuration(id).dataFolder;
}

async function loseDisk(cluster: Cluster, id: string): Promise<void> {
  await cluster.signal(id, 'SIGKILL');
  rmSync(dataOf(cluster, id), { recursive: true });
}

/** Whether every shard could do without any one node now. */
async function isWhole(cluster: Cluster, id: string): Promise<boolean> {
  const { shards }: ClusterStatus = await json(cluster, 'status');
  const held = (await cluster.status(id, 'without digest'))?.sharding?.held ?? [];
  return shards
    .filter(({ replicas }) => replicas.includes(id))
    .every((shard) => held.some((one) => one.shard === shard.id && !one.isRecovering && one.commitIndex > 0));
}

test('a lost disk is rebuilt; if a shard loses its majority, recover keeps the other shards and its last copy', async () => {
  const cluster = await filled(5, 3);
  const { shards }: ClusterStatus = await json(cluster, 'status');
  const [one = '', other = ''] = shards[0]?.replicas ?? [];
  await loseDisk(cluster, one);
  expect((await json(cluster, 'recover', '--yes')).error.code).toBe('HAS_MAJORITY');
  await cluster.command('node', 'rebuild', one, '--yes', ...PATIENCE);
  expect(await isWhole(cluster, one)).toBe(true);
  await cluster.command('node', 'restart', other, ...PATIENCE);
  expect(await isWhole(cluster, other)).toBe(true);

  await loseDisk(cluster, one);
  await cluster.signal(other, 'SIGKILL');
  // `rebuild` waits only briefly for an election, and would then name that as its reason.
  await cluster.leader();
  expect((await json(cluster, 'node', 'rebuild', one, '--yes')).error).toMatchObject({
    code: 'NO_QUORUM',
    message: expect.stringMatching(/cannot be rebuilt while shard 0 has no majority/),
    hint: `Run: conclave node start ${other}`,
  });
  expect((await json(cluster, 'recover', '--yes')).error.code).toBe('HAS_MAJORITY');
  rmSync(dataOf(cluster, other), { recursive: true });
  const { stderr, code } = await cluster.run('recover', '--yes', ...PATIENCE);
  expect([code, stderr]).toEqual([0, expect.stringMatching(/The last writes to shards? 0\b/)]);
  await cluster.command('node', 'add', ...PATIENCE);
  expect(await keysOf(cluster)).toEqual(KEYS);
});

test('the only replica of a shard is given up only by a person who was told', async () => {
  const cluster = await filled(3, 1);
  await cluster.signal('n3', 'SIGTERM');
  // The last batch of n3 is then one that no key depends on.
  await cluster.start('n3');
  await cluster.healthy();
  await cluster.signal('n3', 'SIGKILL');
  expect(wipeLastBatch(join(dataOf(cluster, 'n3'), 'log'), 0.5)).toBe(true);
  expect((await json(cluster, 'node', 'start', 'n3')).error).toMatchObject({
    code: 'LOST_WRITES',
    hint: expect.stringContaining('conclave node start n3 --accept-loss'),
  });
  const { control } = cluster.backend;
  for (const loss of (await control?.losses('n3')) ?? [])
    await control?.acceptLoss(loss, { timeoutMs: 60_000 });
  // The two other nodes can restore the metadata group, so its loss is not accepted.
  expect(existsSync(join(groupFolder(dataOf(cluster, 'n3'), GROUP_ID), LOSS_FILE))).toBe(true);
  await cluster.start('n3');
  expect(await keysOf(cluster)).toEqual(KEYS);

  const { shards }: ClusterStatus = await json(cluster, 'status');
  const lost = shards.filter(({ replicas }) => replicas.includes('n2')).map(({ id }) => id);
  await loseDisk(cluster, 'n2');
  for (const words of [
    ['rebuild', 'n2', '--yes'],
    ['remove', 'n2'],
    ['replace', 'n2'],
  ]) {
    expect((await json(cluster, 'node', ...words)).error).toMatchObject({
      code: 'NO_QUORUM',
      hint: expect.stringMatching(/^Restore the data of n2.*conclave recover$/),
    });
  }
  expect(await json(cluster, 'status')).not.toHaveProperty('unfinished');
  await cluster.signal('n3', 'SIGKILL');
  expect((await cluster.run('recover')).stderr).toContain(`No copy is left of shards ${lost.join(', ')}:`);
  await cluster.command('recover', '--yes', ...PATIENCE);
  expect(await keysOf(cluster)).toEqual(KEYS.filter((key) => !lost.includes(shardOfKey(key, SHARDS))));
});
