/** Nodes come and go in a cluster with shards, and its replicas follow them. */
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { controlOf } from '../../src/cluster/api/backend.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { groupOf } from '../../src/contracts/shards/slots.js';
import { groupFolder } from '../../src/server/wal/shared/group-folders.js';
import { Generator } from '../protocols/raft/generator.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { Cluster } from './cluster.js';
import { HistoryClients } from './history-clients.js';
import { Load } from './load.js';

const PROGRESS = 20;
const PAUSE_MS = IS_CAMPAIGN ? 0 : 30;
/** The later changes repeat the first ones with more nodes, so only the campaigns go up to the limit. */
const SIZES = IS_CAMPAIGN
  ? {
      added: ['2', '4'],
      largest: 9,
      removed: [
        ['n1', 'n3', 'n5', 'n8'],
        ['n2', 'n9'],
      ],
      left: ['n4', 'n6', 'n7'],
    }
  : { added: ['2'], largest: 5, removed: [['n1', 'n3']], left: ['n2', 'n4', 'n5'] };
const PATIENCE = ['--timeout', '60s'];

async function json(cluster: Cluster, ...words: string[]) {
  return JSON.parse((await cluster.run(...words, ...PATIENCE, '--json')).stdout);
}

async function placementVersion(cluster: Cluster, id: string): Promise<number> {
  return (await cluster.status(id, 'without digest'))?.sharding?.placementVersion ?? 0;
}

/** Kills `victim` as soon as replicas begin to move, and starts it again. The command fails only if it has to wait for the victim. */
async function changeAndKill(cluster: Cluster, victim: string, ...words: string[]): Promise<void> {
  const version = await placementVersion(cluster, victim);
  const changing = json(cluster, 'node', ...words);
  await expect.poll(() => placementVersion(cluster, victim), { timeout: 120_000 }).toBeGreaterThan(version);
  await cluster.signal(victim, 'SIGKILL');
  const { error } = await changing;
  await cluster.revive(victim);
  if (error === undefined) return;
  expect(error).toMatchObject({
    code: 'UNKNOWN_OUTCOME',
    message: expect.stringContaining(`${victim} crashed`),
  });
  await cluster.command('node', ...words, ...PATIENCE);
}

test(`grows from 3 to ${SIZES.largest} nodes and shrinks to 3 under load with kills, and loses nothing (seed ${TEST_SEED})`, async () => {
  const generator = new Generator(TEST_SEED);
  const cluster = await Cluster.up({ nodes: 3, flags: ['--shards', '8', '--election-timeout', '600'] });
  const load = new Load(cluster);
  const clients = new HistoryClients(cluster, 'raft', TEST_SEED, PAUSE_MS);
  for (const count of SIZES.added) {
    await load.progress(PROGRESS);
    await changeAndKill(cluster, generator.pick(cluster.ids), 'add', count);
  }
  const grown: ClusterStatus = await json(cluster, 'status');
  expect(new Set(grown.shards.flatMap(({ replicas }) => replicas)).size).toBeGreaterThan(SIZES.largest - 2);
  expect((await json(cluster, 'node', 'add', String(10 - SIZES.largest))).error.code).toBe('TOO_MANY_NODES');
  for (const leaving of SIZES.removed) {
    await load.progress(PROGRESS);
    const victim = generator.pick(cluster.ids.filter((id) => !leaving.includes(id)));
    await changeAndKill(cluster, victim, 'remove', leaving.join());
  }
  expect(cluster.ids).toEqual(SIZES.left);
  await clients.progress(PROGRESS);
  await load.stop();
  await clients.verify();
  await cluster.command('wait', '--for', 'converged', ...PATIENCE);
  await load.verify(await cluster.connect('n4'));
  expect(await json(cluster, 'status')).not.toHaveProperty('unfinished');
}, 400_000);

test('moves what ring diff has shown, frees what it gave up, and replaces a dead node with its weight', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--shards', '8'] });
  for (let key = 0; key < 24; key += 1) await cluster.command('put', `key${key}`, 'x'.repeat(10_000));
  await cluster.command('snapshot', ...PATIENCE);
  const heldBy = async (id: string) => (await cluster.status(id, 'without digest'))?.sharding?.held ?? [];
  const predicted = await json(cluster, 'ring', 'diff', '--add', 'n4:2');
  const { moves } = await json(cluster, 'node', 'add', '--weight', '2');
  expect(moves).toEqual(predicted.moves);
  expect(moves.length).toBeGreaterThan(4);
  // A node has at most one replica of each shard, so n4 gets 8.
  expect(predicted).toMatchObject({
    replicas: 24,
    replicasMovedMin: 8,
    replicasMovedByModulo: expect.any(Number),
  });
  for (const {
    from: [former],
    shard,
  } of moves) {
    expect((await heldBy(former)).map((replica) => replica.shard)).not.toContain(shard);
    const folder = groupFolder(cluster.configuration(former).dataFolder, groupOf(shard));
    await expect.poll(() => readdirSync(folder)).toEqual([]);
  }

  await cluster.signal('n4', 'SIGKILL');
  expect(await cluster.command('node', 'replace', 'n4', ...PATIENCE)).toMatch(
    /n4 removed\n\n\d+ replicas moved\n.*\n *\d+ of 24 replicas moved\n *\d+ is the fewest .*\n *\d+ would move with hash mod N\n/s,
  );
  expect((await json(cluster, 'status')).holders).toContainEqual({ name: 'n5', weight: 2 });

  // Without n5, every shard needs n1.
  const back = await json(cluster, 'ring', 'diff', '--remove', 'n5');
  expect(back.moves).toContainEqual(expect.objectContaining({ to: ['n1'] }));
  await cluster.signal('n1', 'SIGKILL');
  expect((await json(cluster, 'node', 'remove', 'n5')).error).toMatchObject({
    code: 'UNKNOWN_OUTCOME',
    message: expect.stringMatching(/shard \d cannot move to n1: n1 crashed/),
    hint: expect.stringContaining('conclave node start n1'),
  });
  await cluster.start('n1');
  await cluster.command('node', 'remove', 'n5', ...PATIENCE);
  expect(cluster.ids).toEqual(['n1', 'n2', 'n3']);
  expect((await cluster.command('scan')).trim().split('\n')).toHaveLength(24);
});

test('a failed add is undone before the vote, and finished by the same command after it', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 1, flags: ['--shards', '2'] });
  const control = controlOf(cluster.backend);
  const interruption = new AbortController();
  const learner = { count: 1, name: null, asLearners: true };
  const patience = { timeoutMs: 60_000 };
  await expect(
    control.add(learner, { ...patience, signal: interruption.signal }, () => interruption.abort()),
  ).rejects.toThrow();
  expect(cluster.ids).toEqual(['n1']);

  const failing = control.add({ ...learner, asLearners: false }, patience, ([progress]) => {
    if (progress?.unit === 'replicas') throw new Error('the command ends here');
  });
  await expect(failing).rejects.toThrow('the command ends here');
  await cluster.signal('n3', 'SIGKILL');
  expect((await json(cluster, 'status')).unfinished).toMatchObject([{ command: 'conclave node add' }]);
  expect(await cluster.command('node', 'add', ...PATIENCE)).toMatch(/^n3 added/);
  const { shards, unfinished }: ClusterStatus = await json(cluster, 'status');
  expect([cluster.ids, unfinished]).toEqual([['n1', 'n3'], undefined]);
  expect(shards.map(({ replicas }) => replicas.length)).toEqual([2, 2]);
});
