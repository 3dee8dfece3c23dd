import { expect, test } from 'vitest';
import { keyInShard } from '../../../../src/contracts/shards/slots.js';
import {
  asSeenBy,
  leaderlessShards,
  type SeenLeader,
  withLeaderNews,
} from '../../../../src/ui/repl/session/leader-news.js';

/** A command that the test ends, and a cluster whose leader the test sets. */
function scene(): {
  reported: string[];
  seen: SeenLeader;
  polls: number;
  run: () => { outcome: Promise<string>; finish: () => void; fail: (error: Error) => void };
} {
  const self = {
    reported: [] as string[],
    seen: { leader: null, term: 3, quorum: true, engine: 'raft' } as SeenLeader,
    polls: 0,
    run: () => {
      let resolve: (value: string) => void = () => {};
      let reject: (error: Error) => void = () => {};
      const promise = new Promise<string>((onDone, onFailure) => {
        resolve = onDone;
        reject = onFailure;
      });
      const look = async (): Promise<SeenLeader> => {
        self.polls += 1;
        return self.seen;
      };
      const outcome = withLeaderNews(promise, look, (sentence) => self.reported.push(sentence));
      return { outcome, finish: () => resolve('done'), fail: reject };
    },
  };
  return self;
}

async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise((resolve) => setTimeout(resolve, 5));
}

test('reports nothing for a fast command, and does not query the cluster', async () => {
  const quick = scene();
  const { outcome, finish } = quick.run();
  finish();
  expect(await outcome).toBe('done');
  expect(quick).toMatchObject({ reported: [], polls: 0 });
});

test('reports once that there is no leader, and then the new one', async () => {
  const waiting = scene();
  const { outcome, finish } = waiting.run();
  await until(() => waiting.polls >= 3);
  expect(waiting.reported).toEqual(['No leader; waiting for one …']);
  waiting.seen = { leader: 'n2', term: 4, quorum: true, engine: 'raft' };
  await until(() => waiting.reported.length === 2);
  expect(waiting.reported[1]).toMatch(/^Found leader n2 \(term 4\) after \d+\.\d s\.$/);
  finish();
  expect(await outcome).toBe('done');
  expect(waiting.reported).toHaveLength(2);
});

test('reports the new leader even if the command finishes before the next poll', async () => {
  const waiting = scene();
  const { outcome, finish } = waiting.run();
  await until(() => waiting.reported.length === 1);
  waiting.seen = { leader: 'n3', term: 5, quorum: true, engine: 'raft' };
  finish();
  await outcome;
  expect(waiting.reported[1]).toMatch(/^Found leader n3 \(term 5\)/);
});

test('passes a failure on, and reports no leader that does not exist', async () => {
  const failing = scene();
  const { outcome, fail } = failing.run();
  await until(() => failing.reported.length === 1);
  fail(new Error('no quorum'));
  await expect(outcome).rejects.toThrow('no quorum');
  expect(failing.reported).toEqual(['No leader; waiting for one …']);
});

test('reports nothing for a slow command if there is a leader', async () => {
  const slow = scene();
  slow.seen = { leader: 'n1', term: 1, quorum: true, engine: 'raft' };
  const { outcome, finish } = slow.run();
  await until(() => slow.polls >= 2);
  finish();
  await outcome;
  expect(slow.reported).toEqual([]);
});

test('reports nothing under Paxos, which has no leaders', async () => {
  const slow = scene();
  slow.seen = { leader: null, term: null, quorum: true, engine: 'paxos' };
  const { outcome, finish } = slow.run();
  await until(() => slow.polls >= 1);
  finish();
  await outcome;
  expect(slow.reported).toEqual([]);
});

test('with shards, reports their leaders, whether or not the metadata group has one', async () => {
  const waiting = scene();
  const seen = (leader: string | null): SeenLeader => ({
    ...waiting.seen,
    sharding: { shards: 2, replicas: 3, redirects: false },
    shards: [
      { id: 0, leader: 'n1' },
      { id: 1, leader },
    ],
  });
  waiting.seen = seen(null);
  const { outcome, finish } = waiting.run();
  await until(() => waiting.reported.length > 0);
  waiting.seen = seen('n2');
  finish();
  await outcome;
  expect(waiting.reported).toEqual([
    'No leader for shard 1; its keys wait for one …',
    expect.stringMatching(/^Found a leader for every shard after /),
  ]);
});

test.each([
  [['GET', keyInShard(0, 3)], []],
  [['SET', keyInShard(1, 3), 'v'], [1]],
  [['MGET', keyInShard(0, 3), keyInShard(2, 3)], [2]],
  [['LOCK', 'INFO', keyInShard(0, 3)], []],
  [['PUBLISH', 'news', 'x'], []],
  [['PING'], []],
  [
    ['SCAN', '0'],
    [1, 2],
  ],
])('%j waits only for the shards %j', (command, waiting) => {
  const shards = ['n1', null, null].map((leader, id) => ({ id, leader }));
  expect(leaderlessShards(asSeenBy([command], { ...scene().seen, shards }))).toEqual(waiting);
});
