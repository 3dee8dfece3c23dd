/** Who led which shard when, and the figures that follow from it. */
import { expect, it } from 'vitest';
import type { ClusterEvent } from '../../../../src/contracts/trace/events.js';
import { leaderPeriods } from '../../../../src/verify/torture/cluster/leader-periods.js';
import { figuresOf } from '../../../../src/verify/torture/figures.js';
import { pictureOf } from '../../../../src/verify/torture/timeline/picture-of-run.js';
import { sampleRun } from '../timeline/sample-run.js';

function won(shard: number, node: string, term: number, time: number): ClusterEvent {
  return {
    type: 'roleChanged',
    shard,
    node,
    term,
    from: 'candidate',
    to: 'leader',
    reason: '',
    time,
    sequence: 1,
  };
}

const first = [
  { leader: 'n1', term: 9 },
  { shard: 0, leader: 'n2', term: 5 },
  { shard: 1, leader: 'n2', term: 1 },
];
const faults = [{ text: 'kill leader:0', nodes: ['n2'], fromMs: 100, untilMs: 900 }];
const leaders = leaderPeriods(first, [won(0, 'n3', 6, 400), won(1, 'n1', 2, 600)], faults, {
  startedAt: 0,
  endedMs: 1000,
});
const run = {
  ...sampleRun({ durationMs: 1000 }),
  endedMs: 1000,
  sharding: { shards: 2, replicas: 3 },
  leaders,
};

it('each shard has its own leaders and terms, and a kill ends all leaderships of its node', () => {
  expect(leaders).toEqual([
    { leader: 'n1', term: 9, fromMs: 0, untilMs: 1000 },
    { shard: 0, leader: 'n2', term: 5, fromMs: 0, untilMs: 100 },
    { shard: 1, leader: 'n2', term: 1, fromMs: 0, untilMs: 100 },
    { shard: 0, leader: 'n3', term: 6, fromMs: 400, untilMs: 1000 },
    { shard: 1, leader: 'n1', term: 2, fromMs: 600, untilMs: 1000 },
  ]);
});

it('the time without a leader is that of the worst shard', () => {
  expect(figuresOf(run).leadership).toEqual({ elections: 2, longestGapMs: 500, gapsMs: 500 });
});

it('each group has its own row in the picture', () => {
  expect(pictureOf(run, []).leaders.map(({ row }) => row)).toEqual([0, 1, 2, 1, 2]);
});

it('a node that a fault has added goes on leading', () => {
  const added = { text: 'members add', nodes: ['n4'], fromMs: 300, untilMs: 900 };
  const events = [won(0, 'n4', 6, 200), won(0, 'n1', 7, 800)];
  expect(leaderPeriods([], events, [added], { startedAt: 0, endedMs: 1000 })).toMatchObject([
    { leader: 'n4', fromMs: 200, untilMs: 800 },
    { leader: 'n1', fromMs: 800, untilMs: 1000 },
  ]);
});
