/** Choices about shards: flags, selectors, conditions, schedules, and the record of a cluster. */
import { expect, test } from 'vitest';
import { parseCondition } from '../../../src/cluster/api/condition.js';
import { normalSelector, resolveSelector, type SelectorContext } from '../../../src/cluster/api/selectors.js';
import { shardingOf } from '../../../src/cluster/api/sharding.js';
import { startLocalCluster } from '../../../src/cluster/library/start-cluster.js';
import { isRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { summarize } from '../../../src/cluster/local/state/status.js';
import { readSchedule } from '../../../src/cluster/schedule/schedule.js';
import { versionFor } from '../../../src/contracts/versions/formats.js';
import { observed, RECORD } from '../local/state/observed-shards.js';

const members = RECORD.members.map(({ id }) => id);
const { shards } = summarize(RECORD, observed());

function select(typed: string, changes: Partial<SelectorContext> = {}): readonly string[] {
  const nodes = { members, voters: members, eligible: members, leader: 'n1', shards };
  return resolveSelector(normalSelector(typed, members), {
    cluster: 'default',
    engine: 'raft',
    random: () => 0,
    ...nodes,
    ...changes,
  });
}

test.each([
  ['leader', ['n1']],
  ['leader:5', ['n6']],
  ['Leader:key=user:1001', ['n6']],
  ['leader:user:1001', ['n6']],
  ['leader:key={user:1001}, and more', ['n6']],
  ['followers:5', ['n2', 'n4']],
  ['replicas:key=user:1001', ['n2', 'n4', 'n6']],
])('%s selects %j', (selector, nodes) => {
  expect(select(selector)).toEqual(nodes);
});

test.each([
  ['leader:16', /no shard 16: the shards are 0 to 15/],
  ['leader:-1', /no shard -1/],
  ['leader:', /does not name one shard/],
  ['leader:1,leader:2', /does not name one shard/],
  ['n1,leader:2', /cannot be combined/],
])('%s is refused', (selector, message) => {
  expect(() => select(selector)).toThrow(message);
});

test('without shards, every key is in shard 0, on all nodes', () => {
  expect(select('leader:key=a', { shards: [] })).toEqual(['n1']);
  expect(select('replicas:0', { shards: [] })).toEqual(members);
  expect(() => select('leader:1', { shards: [] })).toThrow('only shard 0');
});

test('a condition may name a shard', () => {
  expect(parseCondition('leader:key=a:b')).toMatchObject({ type: 'leader', shard: 'key=a:b' });
  expect(parseCondition('commit:3>=100')).toMatchObject({ type: 'commit', shard: '3', index: 100 });
  expect(() => parseCondition('commit:3')).toThrow('is not a condition');
});

test('a schedule with a shard that does not exist is refused before it runs', async () => {
  const cluster = { members, shards: 16, resolve: () => Promise.reject(new Error('asked too early')) };
  await expect(readSchedule('1s kill leader:15', cluster, true)).resolves.toHaveLength(1);
  await expect(readSchedule('1s kill leader:16', cluster, true)).rejects.toThrow(
    'Line 1: there is no shard 16',
  );
});

test.each([
  [{ shards: 4 }, { engine: 'paxos' }, /Paxos decides each key separately/],
  [{ shards: 4 }, { engine: 'etcd' }, /one Raft group/],
  [{ replicas: 2 }, {}, /--replicas needs --shards/],
  [{ redirects: true }, {}, /--redirects needs --shards/],
  [{ shards: 4, replicas: 3 }, { nodes: 2 }, /need 3 nodes, but the cluster would have 2/],
] as const)('%j is refused for %j', (choice, cluster, message) => {
  expect(() => shardingOf(choice, cluster)).toThrow(message);
});

test('the library refuses bad options in its own words', async () => {
  await expect(startLocalCluster({ shards: 65 })).rejects.toThrow(
    'shards must be a whole number from 1 to 64',
  );
  await expect(startLocalCluster({ replicas: 2 })).rejects.toMatchObject({
    hint: 'Add, for example, shards: 16.',
  });
});

test('only a cluster with shards gets the new formats', () => {
  expect([versionFor('cluster', {}), versionFor('node', {})]).toEqual([2, 1]);
  expect([versionFor('cluster', RECORD), versionFor('node', RECORD)]).toEqual([3, 2]);
});

test('a record whose shards are missing or invalid is damaged', () => {
  expect(isRecord(RECORD)).toBe(true);
  for (const sharding of [
    undefined,
    null,
    { ...RECORD.sharding, shards: 0 },
    { ...RECORD.sharding, shards: 65 },
    { shards: 4 },
  ]) {
    expect(isRecord({ ...RECORD, sharding })).toBe(false);
  }
  expect(isRecord({ ...RECORD, engine: 'paxos' })).toBe(false);
});
