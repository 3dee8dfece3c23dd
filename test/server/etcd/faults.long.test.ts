/** Gateways keep their promises while members of etcd, and gateways themselves, are killed and paused. */

import { afterEach, beforeEach, describe, it } from 'vitest';
import { HistoryClients } from '../../process/history-clients.js';
import { Load } from '../../process/load.js';
import type { ObservedCluster } from '../../process/target.js';
import { Generator } from '../../protocols/raft/generator.js';
import { TEST_SEED } from '../../seed.js';
import { EtcdCluster, hasEtcd } from './etcd-cluster.js';
import { connectTo, portsFor, ready } from './ready-gateways.js';

const ROUNDS = Number(process.env.KILL_ROUNDS ?? 30);
/** How many acknowledged operations each half of a round waits for. */
const PROGRESS = 20;
const ROUNDS_MS_MAX = 1_200_000;

function gatewaysOf({ nodes }: EtcdCluster): ObservedCluster {
  return { members: nodes.map(({ id, port }) => ({ id, host: '127.0.0.1', clientPort: port, peerPort: 0 })) };
}

describe.skipIf(!hasEtcd)('gateways under faults (needs etcd)', () => {
  let cluster: EtcdCluster;
  let generator: Generator;
  let seed: number;

  beforeEach(async () => {
    seed = TEST_SEED;
    console.log(`seed ${seed}; replay: TEST_SEED=${seed}`);
    generator = new Generator(seed);
    cluster = EtcdCluster.start(await portsFor(3));
    cluster.startGateways();
    await ready(cluster);
  });

  afterEach(() => cluster.stop());

  it(
    `${ROUNDS} rounds of killing random members lose no acknowledged write`,
    async () => {
      const load = new Load(gatewaysOf(cluster));
      for (let round = 0; round < ROUNDS; round += 1) {
        const { gateway, member } = generator.pick(cluster.nodes);
        const victims = generator.chance(0.3) ? [member, gateway] : [member];
        await Promise.all(victims.map((victim) => victim.kill()));
        await load.progress(PROGRESS);
        for (const victim of victims) victim.start();
        await load.progress(PROGRESS);
      }
      await load.stop();
      await ready(cluster);
      for (const node of cluster.nodes) {
        const connection = await connectTo(node);
        await load.verify(connection);
        connection.close();
      }
    },
    ROUNDS_MS_MAX,
  );

  it(
    'the history of clients of different gateways is linearizable while members are killed and paused',
    async () => {
      const clients = new HistoryClients(gatewaysOf(cluster), 'etcd', seed);
      for (let round = 0; round < ROUNDS; round += 1) {
        const { gateway, member } = generator.pick(cluster.nodes);
        const victim = generator.chance(0.2) ? gateway : member;
        const isPaused = generator.chance(0.5);
        if (isPaused) await victim.pause();
        else await victim.kill();
        await clients.progress(3 * PROGRESS);
        if (isPaused) victim.resume();
        else victim.start();
        await clients.progress(3 * PROGRESS);
      }
      await clients.verify();
    },
    ROUNDS_MS_MAX,
  );
});
