import { expect, it, onTestFinished, vi } from 'vitest';
import { processScheduler } from '../../../../../src/base/system/process-timeouts.js';
import type { ClusterEvent } from '../../../../../src/contracts/trace/events.js';
import { EventFeed } from '../../../../../src/server/replica/services/feeds/event-feed.js';

it('numbers events from 1, and adds the time and the node', () => {
  const feed = new EventFeed('n2', { ...processScheduler, wallMs: () => 77 });
  feed.record({ type: 'nodeStarted', term: 0, lastLogIndex: 0 });
  expect(feed.recent(10)).toEqual([
    { type: 'nodeStarted', term: 0, lastLogIndex: 0, time: 77, node: 'n2', sequence: 1 },
  ]);
});

it('keeps the newest 2000 and no more than twice as many', () => {
  const feed = new EventFeed('n1', { ...processScheduler, wallMs: () => 0 });
  for (let peer = 1; peer <= 10_000; peer += 1) {
    feed.record({ type: 'peerUp', term: 1, peer: `n${peer}` });
  }
  const recent = feed.recent(1_000_000);
  expect(recent).toHaveLength(2000);
  expect(recent[0]?.sequence).toBe(8001);
  expect(recent.at(-1)?.sequence).toBe(10_000);
  expect(feed.recent(0)).toEqual([]);
});

it('commits do not crowd out other events', () => {
  const feed = new EventFeed('n1', { ...processScheduler, wallMs: () => 0 });
  feed.record({ type: 'peerUp', term: 1, peer: 'n2' });
  for (let index = 1; index <= 5000; index += 1) {
    feed.record({ type: 'commitAdvanced', term: 1, commitIndex: index });
  }
  feed.record({ type: 'peerDown', term: 1, peer: 'n2' });
  expect(feed.recent(10, false).map(({ sequence }) => sequence)).toEqual([1, 5002]);
  expect(feed.recent(3).map(({ sequence }) => sequence)).toEqual([5000, 5001, 5002]);
});

it('sends events to listeners until they unsubscribe', () => {
  const feed = new EventFeed('n1', { ...processScheduler, wallMs: () => 0 });
  const received: ClusterEvent[] = [];
  const leave = feed.subscribe((event) => received.push(event));
  feed.record({ type: 'nodeStopping', term: 1 });
  leave();
  feed.record({ type: 'nodeStopping', term: 2 });
  expect(received).toMatchObject([{ type: 'nodeStopping', term: 1 }]);
});

it('publishes only the newest sample of each shard in a period, and other events at once', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const feed = new EventFeed('n1', { ...processScheduler, wallMs: () => 0 });
  for (const commitIndex of [1, 2, 3]) {
    for (const shard of [0, 1]) feed.record({ type: 'commitAdvanced', term: 1, commitIndex, shard });
  }
  feed.record({ type: 'leaderChanged', term: 1, leader: 'n2', shard: 1 });
  vi.runAllTimers();
  expect(feed.recent(10)).toMatchObject([
    { type: 'leaderChanged', sequence: 1 },
    { shard: 0, commitIndex: 3, sequence: 2 },
    { shard: 1, commitIndex: 3, sequence: 3 },
  ]);
  expect(feed.lastLeader).toBeNull();
});

it('the events of a shard include those about the node, but none of another group', () => {
  const feed = new EventFeed('n1', { ...processScheduler, wallMs: () => 0 });
  const elected = { type: 'leaderChanged', term: 1, leader: 'n2' } as const;
  feed.record({ type: 'peerUp', term: 1, peer: 'n2' });
  feed.record({ ...elected, shard: 0 });
  feed.record({ ...elected, shard: 1 });
  feed.record(elected);
  expect(feed.recent(2, true, 0).map(({ sequence }) => sequence)).toEqual([1, 2]);
});
