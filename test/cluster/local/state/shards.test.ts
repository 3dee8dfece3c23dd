/** What the tools conclude about shards from the reports of nodes. */
import { expect, test } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import { shardProblems } from '../../../../src/cluster/local/doctor/shard-problems.js';
import { isFollowed } from '../../../../src/cluster/local/state/confirm.js';
import type { ObservedNode } from '../../../../src/cluster/local/state/observed-node.js';
import { shardGroups } from '../../../../src/cluster/local/state/shard-status.js';
import { summarize } from '../../../../src/cluster/local/state/status.js';
import { formatStatus } from '../../../../src/ui/cli/clusters/status-text.js';
import { ShardLookup } from '../../../../src/ui/cli/ring/shard-lookup.js';
import { observed, RECORD, SHARD } from './observed-shards.js';

type Nodes = readonly ObservedNode[];

const shardOf = (nodes: Nodes): unknown => summarize(RECORD, nodes).shards[SHARD];
const linesOf = (nodes: Nodes): readonly string[] =>
  formatStatus(summarize(RECORD, nodes), painter(false)).trimEnd().split('\n');
const findingsOf = (nodes: Nodes): unknown => shardProblems(RECORD, nodes, []).map(({ finding }) => finding);
const lookUp = (nodes: Nodes, listed?: number): ShardLookup =>
  new ShardLookup(summarize(RECORD, nodes), listed);
const ALL = RECORD.members.map(({ id }) => id);
/** The shard is to move from n1 to n2. */
const MOVING = {
  replica: (id: string) => (id === 'n2' ? null : { voters: ['n6', 'n4', 'n1'], learners: ['n2'] }),
};

test('a shard has a quorum without a majority of all nodes, and lacks one in spite of it', () => {
  const three = observed({ crashed: ['n1', 'n3', 'n5'] });
  expect(summarize(RECORD, three).quorum).toBe(false);
  expect(shardOf(three)).toMatchObject({
    id: SHARD,
    slots: [5120, 6143],
    leader: 'n6',
    term: 2,
    quorum: true,
  });
  const two = observed({ crashed: ['n2', 'n4'] });
  expect(summarize(RECORD, two).quorum).toBe(true);
  expect(shardOf(two)).toMatchObject({ quorum: false });
});

test('replicas that are cut off from each other, or recovering, are no quorum', () => {
  expect(shardOf(observed({ crashed: ['n2'] }))).toMatchObject({ quorum: true });
  expect(shardOf(observed({ crashed: ['n2'], cut: [['n4', 'n6']] }))).toMatchObject({ quorum: false });
  expect(shardOf(observed({ replica: (id) => ({ isRecovering: id !== 'n6' }) }))).toMatchObject({
    quorum: false,
  });
});

test('the shards are listed even if no node answers', () => {
  expect(shardOf(observed({ crashed: ALL }))).toMatchObject({
    replicas: ['n6', 'n4', 'n2'],
    leader: null,
    quorum: false,
  });
});

test('a Raft cluster without shards is its own shard 0', () => {
  const { shards, sharding } = summarize({ ...RECORD, sharding: undefined }, observed());
  expect(sharding).toBeUndefined();
  expect(shards).toMatchObject([{ id: 0, slots: [0, 16_383], leader: 'n1', replicas: ALL, quorum: true }]);
});

test('the leader of a shard is confirmed only by a majority that follows it and can reach it', () => {
  const isConfirmed = (nodes: Nodes): boolean => isFollowed(shardGroups(RECORD, nodes)[SHARD]?.nodes ?? []);
  expect(isConfirmed(observed({ crashed: ['n2'] }))).toBe(true);
  expect(isConfirmed(observed({ crashed: ['n2', 'n4'] }))).toBe(false);
  expect(isConfirmed(observed({ replica: (id) => (id === 'n6' ? {} : { term: 1 }) }))).toBe(false);
  expect(isConfirmed(observed({ replica: (id) => (id === 'n6' ? {} : null) }))).toBe(false);
  expect(
    isConfirmed(
      observed({
        cut: [
          ['n6', 'n2'],
          ['n6', 'n4'],
        ],
      }),
    ),
  ).toBe(false);
});

test('the status of 16 shards fits 80 by 24, and begins with the problems', () => {
  const lines = linesOf(observed({ crashed: ['n2', 'n4'] }));
  expect(lines.length).toBeLessThan(24);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80);
  expect(lines.slice(2, 4)).toEqual([
    'Shards 2, 5, 7 and 15 have no quorum.',
    'Run: conclave node start n2,n4',
  ]);
  expect(linesOf(observed())[2]).toBe('');
});

test('the status shows which replica comes and which leaves', () => {
  const lines = linesOf(observed(MOVING));
  expect(lines[2]).toBe('The replicas of shard 5 (n1, n4, n6) are moving.');
  expect(lines.join()).toContain('-n1,+n2,n4,n6');
});

test('doctor reports a move only if it cannot continue', () => {
  expect(findingsOf(observed())).toEqual([]);
  expect(findingsOf(observed(MOVING))).toEqual([]);
  expect(findingsOf(observed({ ...MOVING, crashed: ['n2'] }))).toMatchObject([
    {
      kind: 'stuck move',
      message: expect.stringContaining('shard 5 (n1, n4, n6)'),
      command: 'conclave node start n2',
    },
  ]);
});

test('doctor reports a replica that has a vote but is recovering', () => {
  expect(findingsOf(observed({ replica: (id) => ({ isRecovering: id === 'n4' }) }))).toMatchObject([
    { kind: 'recovering node', message: 'In "default", n4 is recovering shard 5 (n2, n4, n6).' },
  ]);
});

test('the owner of a key is the leader of its shard, or else the replica that should lead', () => {
  const elected = observed({
    replica: (id) => ({ role: id === 'n2' ? 'leader' : 'follower', leader: 'n2' }),
  });
  expect(JSON.parse(lookUp(elected).toJson('{user:1001}:cart'))).toEqual({
    ...{ key: '{user:1001}:cart', slot: 5712, shard: SHARD, replicas: ['n2', 'n4', 'n6'], leader: 'n2' },
    ...{
      hash: expect.any(Number),
      token: expect.any(Number),
      owner: 'n2',
      preferenceList: ['n2', 'n6', 'n4'],
    },
  });
  const line = lookUp(observed({ crashed: ['n2', 'n4'] }), 2)
    .formatter('tsv')
    .line('user:1001');
  expect(line.split('\t').slice(3)).toEqual(['n6', 'n6,n4', '5712', '5', '-\n']);
});
