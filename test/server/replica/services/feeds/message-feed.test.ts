import { expect, it } from 'vitest';
import { groupOf } from '../../../../../src/contracts/shards/slots.js';
import type { SentMessage } from '../../../../../src/contracts/trace/peer-message.js';
import { EntryKind, LogEntry } from '../../../../../src/protocols/consensus/types.js';
import type { RaftMessage } from '../../../../../src/protocols/raft/messages.js';
import type { ReplicaMessage } from '../../../../../src/server/replica/contract/replica-message.js';
import { MessageFeed } from '../../../../../src/server/replica/services/feeds/message-feed.js';

function raft(message: Partial<RaftMessage>): ReplicaMessage {
  return { type: 'raft', message: { groupId: 1, from: 'n1', to: 'n2', term: 4, ...message } as RaftMessage };
}

const HEARTBEAT = raft({ type: 'appendEntries', entries: [], prevLogIndex: 7 });
const VOTE_REQUEST = raft({ type: 'requestVote', preVote: false });

function followed(): { feed: MessageFeed; received: SentMessage[]; clock: { nowMs: number } } {
  const clock = { nowMs: 1000 };
  const feed = new MessageFeed('n1', () => clock.nowMs);
  const received: SentMessage[] = [];
  feed.subscribe((message) => received.push(message));
  return { feed, received, clock };
}

it('does no work while no one follows', () => {
  const feed = new MessageFeed('n1', () => {
    throw new Error('the clock was read');
  });
  const travelMs = (): number => {
    throw new Error('the delay was computed');
  };
  feed.sent('n2', VOTE_REQUEST, travelMs);
  const leave = feed.subscribe(() => undefined);
  expect(() => feed.sent('n2', VOTE_REQUEST, travelMs)).toThrow();
  leave();
  feed.sent('n2', VOTE_REQUEST, travelMs);
});

it('reports when a message arrives, or that it is lost', () => {
  const { feed, received } = followed();
  const entries = [8, 9].map((index) => new LogEntry(index, 4, EntryKind.Command, new Uint8Array(3)));
  feed.sent('n2', raft({ type: 'appendEntries', entries, prevLogIndex: 7 }), () => 500);
  feed.sent('n3', VOTE_REQUEST, () => null);
  expect(received).toEqual([
    {
      from: 'n1',
      to: 'n2',
      timeMs: 1000,
      arrivesMs: 1500,
      message: { type: 'appendEntries', term: 4, firstIndex: 8, lastIndex: 9 },
    },
    {
      from: 'n1',
      to: 'n3',
      timeMs: 1000,
      arrivesMs: null,
      message: { type: 'requestVote', term: 4, preVote: false },
    },
  ]);
});

it('thins out frequent messages by peer and kind, but never votes', () => {
  const { clock, feed, received } = followed();
  const counts = (): readonly number[] => {
    const types = received.splice(0).map(({ message }) => message.type);
    return ['appendEntries', 'requestVote'].map((type) => types.filter((each) => each === type).length);
  };
  const send = (): void => {
    for (let count = 0; count < 100; count += 1) {
      feed.sent('n2', HEARTBEAT, () => 0);
      feed.sent('n2', VOTE_REQUEST, () => 0);
    }
  };
  send();
  expect(counts()).toEqual([8, 100]);
  clock.nowMs += 500;
  send();
  expect(counts()).toEqual([2, 100]);
  feed.sent('n3', HEARTBEAT, () => 0);
  expect(counts()).toEqual([1, 0]);
});

it('a follower gets the messages of its group, also from bundles and wrapped frames', () => {
  const { feed, received } = followed();
  const ofShard: SentMessage[] = [];
  feed.subscribe((message) => ofShard.push(message), 3);
  const messages = [1, groupOf(2), groupOf(3)].map(
    (groupId) =>
      ({
        type: 'appendEntries',
        groupId,
        term: groupId,
        entries: [],
        prevLogIndex: 7,
      }) as unknown as RaftMessage,
  );
  feed.sent('n2', { type: 'heartbeats', messages }, () => 0);
  for (const shard of [2, 3]) {
    feed.sent(
      'n2',
      { type: 'shard', shard, message: { type: 'forwardReply', requestId: 1, reply: null } },
      () => 0,
    );
  }
  expect(received.map(({ message }) => message)).toMatchObject([{ term: 1 }]);
  expect(ofShard.map(({ message }) => message)).toMatchObject([
    { term: groupOf(3) },
    { type: 'forwardReply' },
  ]);
});
