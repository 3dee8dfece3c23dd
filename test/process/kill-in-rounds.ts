/** Repeatedly kills and restarts nodes under load. No acknowledged write may be lost. */

import { expect } from 'vitest';
import type { LocalTestCluster } from '../../src/cluster/library/local-test-cluster.js';
import { connectToNode } from '../connect-to-node.js';
import { Generator } from '../protocols/raft/generator.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { Cluster } from './cluster.js';
import { Load } from './load.js';

export const ROUNDS = IS_CAMPAIGN ? 30 : 3;
export const ROUNDS_MS_MAX = 1_200_000;
/** How many acknowledged writes each half of a round waits for. */
const PROGRESS = 20;

interface Rounds {
  readonly rounds: number;
  readonly victimsMax: number;
  /** The victim of the first round; random by default. */
  readonly first?: string;
}

/** Kills one or two of five Raft nodes in each round, the leader in the first. */
export async function killRaftNodes(rounds: number): Promise<void> {
  const cluster = await Cluster.up({ timing: 'default', nodes: 5 });
  const { id: first } = await cluster.leader();
  const load = await killInRounds(cluster, { rounds, victimsMax: 2, first });
  await cluster.converged();
  for (const id of cluster.ids) await load.verify(await cluster.connect(id));
}

/**
 * Kills Paxos nodes. The acceptors may keep different states where no majority needs them, so only reads are
 * compared.
 */
export async function killPaxosNodes({
  nodes,
  ...options
}: Rounds & { readonly nodes: number }): Promise<void> {
  const cluster = await Cluster.up({ timing: 'default', nodes, flags: ['--engine', 'paxos'] });
  const load = await killInRounds(cluster, options);
  await cluster.healthy();
  for (const id of cluster.ids) await load.verify(await cluster.connect(id));
}

/** Kills all nodes at once in each round, so only what they have written to their files is left. */
export async function killAllNodes(cluster: LocalTestCluster, rounds: number): Promise<void> {
  const members = cluster.nodes.map(({ host, id, port }) => ({ id, host, clientPort: port }));
  const load = new Load({ members });
  try {
    await load.progress(PROGRESS);
    for (let round = 0; round < rounds; round += 1) {
      await cluster.kill('all');
      await cluster.start('all');
      await load.progress(PROGRESS);
    }
  } finally {
    await load.stop();
  }
  await cluster.waitFor('healthy');
  for (const member of members) {
    const connection = await connectToNode(member, { password: null, timeoutMs: 20_000 });
    await load.verify(connection).finally(() => connection.close());
  }
}

/** Returns the stopped load with its record of acknowledged writes. */
async function killInRounds(cluster: Cluster, { rounds, victimsMax, first }: Rounds): Promise<Load> {
  const generator = new Generator(TEST_SEED);
  const load = new Load(cluster);
  let victim = first ?? generator.pick(cluster.ids);
  for (let round = 0; round < rounds; round += 1) {
    const other = generator.pick(cluster.others(victim));
    const victims = victimsMax > 1 && generator.chance(0.5) ? [victim, other] : [victim];
    await Promise.all(victims.map((id) => cluster.signal(id, 'SIGKILL')));
    await load.progress(PROGRESS);
    await cluster.revive(...victims);
    await load.progress(PROGRESS);
    victim = generator.pick(cluster.ids);
  }
  await load.stop();
  expect(load.acknowledged).toBeGreaterThan(2 * rounds * PROGRESS);
  return load;
}
