/** Clusters whose members change under load, with real processes that are killed meanwhile. */

import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Generator } from '../protocols/raft/generator.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { Cluster } from './cluster.js';
import { HistoryClients } from './history-clients.js';
import { Load } from './load.js';

const PROGRESS = 20;
const MINUTES = 60_000;
/** Each round adds or removes two nodes. */
const ROUNDS = IS_CAMPAIGN ? 2 : 1;
const NODES_MAX = 3 + 2 * ROUNDS;

/** Runs a command that changes members, kills a node in the middle of it, and starts the node again if it stayed. */
async function changeAndKill(
  cluster: Cluster,
  load: Load,
  victim: string,
  ...words: string[]
): Promise<void> {
  const changing = cluster.command('node', ...words, '--timeout', '60s');
  await load.progress(1);
  if (cluster.pid(victim) !== null) await cluster.signal(victim, 'SIGKILL');
  await changing;
  await load.progress(PROGRESS);
  if (cluster.ids.includes(victim) && cluster.pid(victim) === null) await cluster.revive(victim);
  await load.progress(PROGRESS);
}

test(
  `a cluster grows from 3 to ${NODES_MAX} nodes and shrinks to 3, loses no acknowledged write and stays linearizable`,
  async () => {
    const seed = TEST_SEED;
    const generator = new Generator(seed);
    const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
    const load = new Load(cluster);
    const clients = new HistoryClients(cluster, 'raft', seed);
    await load.progress(PROGRESS);
    for (let round = 0; round < ROUNDS; round += 1) {
      const victim = generator.chance(0.5) ? (await cluster.leader()).id : generator.pick(cluster.ids);
      await changeAndKill(cluster, load, victim, 'add', '2');
    }
    expect(cluster.ids).toHaveLength(NODES_MAX);
    for (let round = 0; round < ROUNDS; round += 1) {
      const leaving = [(await cluster.leader()).id];
      leaving.push(generator.pick(cluster.others(leaving[0]!)));
      const victim = generator.pick(cluster.ids.filter((id) => !leaving.includes(id)));
      await changeAndKill(cluster, load, victim, 'remove', leaving.join(','));
    }
    expect(cluster.ids).toHaveLength(3);
    await clients.progress(PROGRESS);
    await load.stop();
    await clients.verify();
    await cluster.converged();
    for (const id of cluster.ids) await load.verify(await cluster.connect(id));
  },
  5 * MINUTES,
);

test(
  'a node whose whole folder is deleted under load is replaced, and every acknowledged write is there',
  async () => {
    const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
    const load = new Load(cluster);
    await load.progress(PROGRESS);
    await cluster.signal('n2', 'SIGKILL');
    rmSync(cluster.home.nodeFolder('default', 'n2'), { recursive: true });
    await load.progress(PROGRESS);
    expect(await cluster.command('node', 'replace', 'n2')).toMatch(/^n4 added/);
    expect(cluster.ids).toEqual(['n1', 'n3', 'n4']);
    await load.progress(PROGRESS);
    await load.stop();
    await cluster.converged();
    for (const id of cluster.ids) await load.verify(await cluster.connect(id));
  },
  3 * MINUTES,
);
