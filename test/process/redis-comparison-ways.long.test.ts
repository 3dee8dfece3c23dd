/**
 * Sends random commands on every way that they can take through a cluster, and expects the replies of Redis and Valkey. Only some ways
 * encode a reply for another node, and only real nodes do that with bytes.
 */

import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import { keySlot } from '../../src/base/resp/key-slot.js';
import { PushReply } from '../../src/base/resp/reply.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { shardOfKey } from '../../src/contracts/shards/slots.js';
import { commandTable } from '../../src/server/store/commands/command-table.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { TestClient, until } from '../server/redis/harness.js';
import { Cluster, hasProgram } from './cluster.js';
import type { ServerAddress } from './redis-comparison/comparison.js';
import { playAtOnce } from './redis-comparison/conversation.js';
import { SCRIPTS, STRINGS, TRANSACTIONS } from './redis-comparison/random/any-type.js';
import { FAMILIES } from './redis-comparison/random/families.js';
import { HASH_TAG, randomScript } from './redis-comparison/random/random-script.js';
import { hasRivals, NEEDS_RIVALS, Rivals } from './redis-comparison/rivals.js';

const HOST = '127.0.0.1';
const ALL_FAMILIES = [...FAMILIES, STRINGS, TRANSACTIONS, SCRIPTS];
/** For each family and way. */
const RANDOM_SCRIPTS = Number(process.env.RANDOM_SCRIPTS || 1);
const RANDOM_SCRIPT_LINES = 150;
const SHARDS = 4;

type Status = Required<ClusterStatus>;

interface Setup {
  readonly name: string;
  readonly nodes: number;
  readonly flags: readonly string[];
  readonly refusal?: RegExp;
  readonly ways: Readonly<Record<string, (status: Status) => { readonly port: number } | undefined>>;
}

const shardIn = ({ shards }: Status) => shards[shardOfKey(HASH_TAG, SHARDS)]!;

const SETUPS: readonly Setup[] = [
  {
    name: 'Raft',
    nodes: 3,
    flags: [],
    ways: {
      'the leader': ({ leader, nodes }) => nodes.find(({ id }) => id === leader),
      'a follower': ({ leader, nodes }) => nodes.find(({ id }) => id !== leader),
      'the endpoint': ({ endpoint }) => endpoint,
    },
  },
  {
    name: 'shards',
    nodes: 4,
    flags: ['--shards', String(SHARDS)],
    refusal: /^-CROSSSLOT /,
    ways: {
      'the leader': (status) => status.nodes.find(({ id }) => id === shardIn(status).leader),
      'a follower': (status) =>
        status.nodes.find(({ id }) => id !== shardIn(status).leader && shardIn(status).replicas.includes(id)),
      'a node without a replica': (status) =>
        status.nodes.find(({ id }) => !shardIn(status).replicas.includes(id)),
      'the endpoint': ({ endpoint }) => endpoint,
    },
  },
  {
    name: 'Paxos',
    nodes: 3,
    flags: ['--engine', 'paxos'],
    refusal: /^-NOTSUPPORTED /,
    ways: { 'a node': ({ nodes }) => nodes[1], 'the endpoint': ({ endpoint }) => endpoint },
  },
  {
    name: 'etcd',
    nodes: 1,
    flags: ['--engine', 'etcd'],
    refusal: /^-NOTSUPPORTED /,
    ways: { 'a gateway': ({ nodes }) => nodes[0], 'the endpoint': ({ endpoint }) => endpoint },
  },
];

function familiesFor(setup: string, way: string): typeof ALL_FAMILIES {
  // The endpoint only leads to one of the other ways, and does not tell commands on keys apart.
  if (way === 'the endpoint') return IS_CAMPAIGN && setup === 'Raft' ? ALL_FAMILIES : [STRINGS];
  // Once a node has found its replica of the shard, a command takes the way that it takes without shards.
  const isLikeRaft = setup === 'shards' && way !== 'a node without a replica';
  // The leader also runs all that a follower gets, and Redis's own tests send it every type directly.
  return (isLikeRaft || way === 'the leader') && !IS_CAMPAIGN
    ? [STRINGS, TRANSACTIONS, SCRIPTS]
    : ALL_FAMILIES;
}

it('the random commands include all commands on keys whose reply is certain', () => {
  const words = new Set(
    ALL_FAMILIES.flatMap((family) => randomScript(family, new Random(1, 'all'), 1000).lines).flatMap(
      ({ source }) => source.split(' ', 1),
    ),
  );
  const missing = [...commandTable.keys()].filter((name) => !words.has(name));
  // Valkey does not have the first two: as-redis.test.ts has the replies of Redis.
  expect(missing).toEqual(['DELEX', 'DIGEST', 'FLUSHALL', 'FUNCTION', 'MEMORY', 'RANDOMKEY', 'SWAPDB']);
});

for (const { flags, name, nodes, refusal, ways } of SETUPS) {
  const canRun = hasRivals && (name !== 'etcd' || hasProgram('etcd'));
  describe.skipIf(!canRun)(
    `${name} answers like Redis and Valkey (${NEEDS_RIVALS}; TEST_SEED=${TEST_SEED})`,
    () => {
      let cluster: Cluster;
      let rivals: Rivals;

      beforeAll(async () => {
        rivals = await Rivals.start();
        cluster = await Cluster.upForAll({ nodes, flags: [...flags, '--endpoint'] });
      });

      afterAll(async () => {
        await rivals.stop();
        await cluster.close();
      });

      for (const [way, find] of Object.entries(ways)) {
        const families = familiesFor(name, way).filter(
          (family) => name !== 'Paxos' || family !== TRANSACTIONS,
        );
        it(`through ${way}: slots, links, memory and a transaction that subscribes`, async () => {
          const client = await TestClient.open(
            find(JSON.parse(await cluster.command('status', '--json')))!.port,
          );
          onTestFinished(() => client.destroy());
          await client.call('HELLO 3');
          await checkInspection(
            client,
            // Gateways have no links to each other.
            name === 'etcd' ? 0 : nodes - 1,
            name !== 'shards' || way === 'the leader' || way === 'a follower',
          );
          if (name !== 'Paxos') await checkSubscribing(client);
        });

        it.each(families)(`through ${way}: $name`, async (family) => {
          const node = {
            host: HOST,
            port: find(JSON.parse(await cluster.command('status', '--json')))!.port,
          };
          const random = new Random(TEST_SEED, `${name} ${way} ${family.name}`);
          for (let round = 0; round < RANDOM_SCRIPTS; round += 1) {
            const protocol = random.pick([2, 3] as const);
            const script = randomScript(family, random, RANDOM_SCRIPT_LINES);
            if (name === 'Paxos') await deleteEachKey(node);
            const found = await rivals.differencesInRandom(
              script,
              (agreed) => playAtOnce(agreed, node, protocol),
              { protocol, refusal, differences: family.differences },
            );
            expect(found).toEqual([]);
          }
        });
      }
    },
  );
}

/** Paxos has no FLUSHALL. A spoiled command may have made a key whose name is not UTF-8. */
async function deleteEachKey(node: ServerAddress): Promise<void> {
  const client = new Redis(node);
  await Promise.all((await client.keysBuffer('*')).map((key) => client.del(key)));
  client.disconnect();
}

/** A Redis without cluster support, or with another allocator, has no replies to compare these with. */
async function checkInspection(client: TestClient, peers: number, holdsKeys: boolean): Promise<void> {
  const keys = ['a', 'b', 'c'].map((name) => `${HASH_TAG}:slot:${name}`);
  const slot = keySlot(HASH_TAG);
  await client.ask(...keys.map((key) => `SET ${key} ${'v'.repeat(1000)}`));
  const [asking, count, all, two, none] = await client.ask(
    'ASKING',
    `CLUSTER COUNTKEYSINSLOT ${slot}`,
    ...[1000, 2, 0].map((limit) => `CLUSTER GETKEYSINSLOT ${slot} ${limit}`),
  );
  expect([asking, none]).toEqual(['OK', []]);
  expect(all).toEqual(expect.arrayContaining(keys));
  expect(all).toHaveLength(count as number);
  expect(two).toHaveLength(2);

  const links = async () => (await client.call('CLUSTER LINKS')) as Record<string, unknown>[];
  await expect.poll(links).toHaveLength(2 * peers);
  const lines = String(await client.call('CLUSTER NODES'))
    .trim()
    .split('\n');
  const others = lines
    .filter((line) => peers > 0 && !line.includes('myself'))
    .map((line) => line.slice(0, 40));
  expect((await links()).map(({ direction, node }) => `${node} ${direction}`).sort()).toEqual(
    others.sort().flatMap((id) => [`${id} from`, `${id} to`]),
  );

  const memory = (await client.call('MEMORY STATS')) as Record<string, number>;
  expect(memory['total.allocated']).toBeGreaterThan(memory['dataset.bytes']!);
  if (holdsKeys) expect(memory['keys.count']).toBeGreaterThanOrEqual(keys.length);
  if (holdsKeys && peers > 0) expect(memory['dataset.bytes']).toBeGreaterThan(3000);
}

async function checkSubscribing(client: TestClient): Promise<void> {
  const replies = await client.ask(
    'MULTI',
    `SET ${HASH_TAG}:state 1`,
    'SUBSCRIBE news',
    'EXEC',
    'PUBLISH news after',
  );
  expect(replies.slice(3)).toEqual([['OK', new PushReply(['subscribe', 'news', 1])], 1]);
  await until(() => client.pushes.length > 0);
  expect(client.pushes).toEqual([['message', 'news', 'after']]);
}
