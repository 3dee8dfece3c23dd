/** `fault migrate` chooses a shard and a target that can work, or says what to do. */
import { expect, test } from 'vitest';
import type { Backend } from '../../../src/cluster/api/backend.js';
import { faultCluster } from '../../../src/cluster/api/faults/begin-fault.js';
import { parseSchedule } from '../../../src/cluster/schedule/schedule.js';
import { planFault } from '../../../src/contracts/faults/plan-fault.js';
import { decodeFault, encodeFault, type SavedFault } from '../../../src/contracts/faults/saved-fault.js';
import { keyInShard, type Sharding } from '../../../src/contracts/shards/slots.js';

const SHARDING: Sharding = { shards: 3, replicas: 3, redirects: true };
/** n4 leads nothing, and n5 is down. */
const SHARDS = [
  { id: 0, leader: 'n1', replicas: ['n1', 'n4', 'n5'] },
  { id: 1, leader: 'n2', replicas: ['n2', 'n4', 'n3'] },
  { id: 2, leader: 'n3', replicas: ['n3', 'n1', 'n5'] },
];

function backendOf(sharding: Sharding | null): Backend {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({ id, reachable: id !== 'n5' }));
  return {
    name: 'default',
    traits: { hasLeader: true },
    sharding,
    nodes,
    describe: async () => ({ nodes, shards: SHARDS }),
    resolve: async ([selector = '']: string[]) => (selector === 'random' ? ['n2'] : selector.split(',')),
  } as unknown as Backend;
}

const plan = (text: string, sharding: Sharding | null = SHARDING) =>
  planFault(text.split(' '), faultCluster(backendOf(sharding), 0));

test.each([
  ['', '--shard 1 --to n3'],
  [' --shard 0', '--shard 0 --to n4'],
  [` --shard key=${keyInShard(2, 3)}`, '--shard 2 --to n1'],
  [' --to n1', '--shard 2 --to n1'],
  [' --shard 1 --to n1,n2,n4', '--shard 1 --to n4'],
  [' --shard 2 --to random', '--shard 2 --to n1'],
])('migrate 5s%s means %s', async (given, meant) => {
  expect(await plan(`migrate 5s${given}`)).toMatchObject({ text: `migrate 5s ${meant}`, forMs: 5000 });
});

test.each([
  ['--shard 1 --to n2', 'NO_SUCCESSOR', 'Choose one of n3, n4.'],
  ['--shard 1 --to n1', 'NO_SUCCESSOR', 'Choose one of n3, n4.'],
  ['--to n5', 'NO_SUCCESSOR', 'Choose one of n1, n3, n4.'],
  ['--shard 3', 'UNKNOWN_SHARD', expect.any(String)],
])('migrate 5s %s is refused', async (given, code, hint) => {
  await expect(plan(`migrate 5s ${given}`)).rejects.toMatchObject({ code, hint });
});

test.each([
  [null, 'no shards'],
  [{ ...SHARDING, redirects: false }, 'no redirects'],
  [{ ...SHARDING, replicas: 1 }, 'only one replica'],
])('a cluster with %j is refused, by a schedule before its first step', async (sharding, reason) => {
  await expect(plan('migrate 5s', sharding)).rejects.toThrow(reason);
  await expect(parseSchedule('1m migrate 5s', backendOf(sharding))).rejects.toThrow(reason);
});

test('a schedule chooses only when the step begins', async () => {
  expect(await parseSchedule('1m migrate 5s --shard 0 --to n5', backendOf(SHARDING))).toHaveLength(1);
});

test('migrations of different shards do not replace each other', async () => {
  const plans = await Promise.all([0, 1, 1].map((shard) => plan(`migrate 5s --shard ${shard}`)));
  expect(new Set(plans.map(({ slot }) => slot)).size).toBe(2);
});

test('a migration is saved and read', async () => {
  const saved = async (text: string): Promise<SavedFault> => {
    const { parts, slot } = await plan(text);
    return { id: 'f1', text, slot, sinceMs: 1, untilMs: 5001, parts: parts.get('n1') ?? [] };
  };
  const file =
    '{"version":6,"id":"f1","text":"migrate 5s","slot":"migrate 1","sinceMs":1,"untilMs":5001,"parts":[{"of":"slots","rule":{"shard":1,"target":"n3","forMs":5000}}]}\n';
  expect(encodeFault(await saved('migrate 5s'))).toBe(file);
  expect(decodeFault(file, 'f1.json')).toEqual(await saved('migrate 5s'));
});
