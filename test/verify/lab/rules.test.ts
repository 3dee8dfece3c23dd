/** Each rule finds its breach at the last message of a story, and nothing in what a correct node may also do. */
import { describe, expect, test } from 'vitest';
import { RULES } from '../../../src/verify/lab/rules/finding.js';
import { ack, append, ask, judgeRecording, Story, vote } from './story.js';

type Tell = (story: Story) => unknown;

const write = (value: number) => ({ type: 'write', value });
const WRITTEN = { type: 'write_ok' };
const READ = { type: 'read' };
const value = (read: unknown) => ({ type: 'read_ok', value: read });
const error = (code?: number) => ({ type: 'error', code });

const BREACHES: readonly (readonly [
  kind: string,
  node: string,
  title: string,
  tell: Tell,
  nodes?: number,
])[] = [
  [
    'term-grows',
    'n0',
    'a restarted node stands in an earlier term',
    (s) => {
      s.send('n0', 'n1', ask(5));
      s.restart('n0');
      s.send('n0', 'n1', ask(1));
    },
  ],
  [
    'term-grows',
    'n0',
    'a reply has an earlier term than what the node sent before the request',
    (s) => {
      s.send('n0', 'n1', ask(5));
      s.tell('n1', 'n0', ask(2));
      s.send('n0', 'n1', vote(3, false));
    },
  ],
  [
    'refuse-old-term',
    'n1',
    'a follower obeys a deposed leader',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.elect('n2', 'n1', 2);
      s.tell('n0', 'n1', append(1, [0, 0]));
      s.send('n1', 'n0', ack(2));
    },
  ],
  [
    'one-vote',
    'n1',
    'a node votes for two candidates',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.tell('n2', 'n1', ask(1));
      s.send('n1', 'n2', vote(1));
    },
  ],
  [
    'one-vote',
    'n0',
    'a candidate votes for its rival',
    (s) => {
      s.send('n0', 'n1', ask(1));
      s.tell('n2', 'n0', ask(1));
      s.send('n0', 'n2', vote(1));
    },
  ],
  [
    'elected-by-majority',
    'n0',
    'a vote of an earlier term is counted',
    (s) => {
      s.tell('n0', 'n1', ask(1));
      const late = s.send('n1', 'n0', vote(1));
      s.send('n0', 'n1', ask(2));
      s.deliver(late);
      s.send('n0', 'n1', append(2, [0, 0]));
    },
  ],
  [
    'elected-by-majority',
    'n0',
    'a vote is counted twice',
    (s) => {
      s.tell('n0', 'n1', ask(1));
      s.deliver(s.tell('n1', 'n0', vote(1)));
      s.send('n0', 'n1', append(1, [0, 0]));
    },
    5,
  ],
  [
    'elected-by-majority',
    'n0',
    'a pre-vote is counted',
    (s) => {
      s.tell('n0', 'n1', ask(1, [0, 0], { preVote: true }));
      const late = s.send('n1', 'n0', vote(1, true, { preVote: true }));
      s.send('n0', 'n1', ask(1));
      s.deliver(late);
      s.send('n0', 'n1', append(1, [0, 0]));
    },
  ],
  [
    'one-leader',
    'n2',
    'a node that never stood leads too',
    (s) => {
      s.replicate();
      s.send('n2', 'n1', append(1, [0, 0]));
    },
  ],
  [
    'up-to-date-vote',
    'n1',
    'a vote goes to a shorter log',
    (s) => {
      s.replicate();
      s.tell('n2', 'n1', ask(2, [0, 0]));
      s.send('n1', 'n2', vote(2));
    },
  ],
  [
    'up-to-date-vote',
    'n1',
    'a vote goes to a longer log of an older term',
    (s) => {
      s.replicate();
      s.call('n0', 'n2', append(1, [0, 0], [1, 1, 1]), ack(1));
      s.elect('n2', 'n1', 2, [3, 1]);
      s.call('n2', 'n1', append(2, [3, 1], [2]), ack(2));
      s.tell('n0', 'n1', ask(3, [9, 1]));
      s.send('n1', 'n0', vote(3));
    },
  ],
  [
    'append-matches',
    'n2',
    'a follower accepts a gap, although it once stood in that term',
    (s) => {
      s.send('n2', 'n1', ask(1));
      s.replicate();
      s.tell('n0', 'n2', append(1, [3, 1]));
      s.send('n2', 'n0', ack(1));
    },
  ],
  [
    'append-matches',
    'n2',
    'a follower has got the missing entries only from a deposed leader',
    (s) => {
      s.replicate();
      s.elect('n1', 'n2', 2, [3, 1]);
      s.call('n0', 'n2', append(1, [0, 0], [1, 1, 1]), ack(2, false));
      s.tell('n1', 'n2', append(2, [3, 1]));
      s.send('n2', 'n1', ack(2));
    },
  ],
  [
    'keep-acknowledged',
    'n1',
    'a follower refuses what it has acknowledged',
    (s) => {
      s.replicate();
      s.tell('n0', 'n1', append(1, [3, 1]));
      s.send('n1', 'n0', ack(1, false));
    },
  ],
  [
    'keep-acknowledged',
    'n1',
    'a restarted follower stands with an empty log',
    (s) => {
      s.replicate();
      s.restart('n1');
      s.send('n1', 'n0', ask(2));
    },
  ],
  [
    'keep-acknowledged',
    'n1',
    'entries hide their terms, and a candidate has lost them',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.call(
        'n0',
        'n1',
        append(1, [0, 0], [], 0, {
          entries: [
            ['a', 1],
            ['b', 1],
            ['c', 1],
          ],
        }),
        ack(1),
      );
      s.call('n0', 'n1', append(1, [3, 1]), ack(1));
      s.send('n1', 'n0', ask(2, [1, 1]));
    },
  ],
  [
    'entries-from-leaders',
    'n1',
    'a follower has stored entries twice',
    (s) => {
      s.replicate();
      s.send('n1', 'n0', ask(2, [6, 1]));
    },
  ],
  [
    'commit-by-majority',
    'n0',
    'an acknowledgement counts for entries that came later',
    (s) => {
      s.replicate();
      s.send('n0', 'n1', append(1, [3, 1], [1, 1], 5));
    },
  ],
  [
    'commit-by-majority',
    'n0',
    'an acknowledgement is sent, but not delivered',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.tell('n0', 'n1', append(1, [0, 0], [1]));
      s.send('n1', 'n0', ack(1));
      s.send('n0', 'n1', append(1, [1, 1], [], 1));
    },
  ],
  [
    'commit-own-term',
    'n1',
    'a new leader counts the copies of old entries',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.tell('n0', 'n1', append(1, [0, 0], [1, 1]));
      s.elect('n1', 'n2', 2, [2, 1]);
      s.call('n1', 'n2', append(2, [0, 0], [1, 1]), ack(2));
      s.send('n1', 'n2', append(2, [2, 1], [], 2));
    },
  ],
  [
    'keep-committed',
    'n2',
    'a later leader overwrites a committed entry',
    (s) => {
      s.replicate();
      s.send('n0', 'n1', append(1, [3, 1], [], 3));
      s.elect('n2', 'n0', 2);
      s.send('n2', 'n1', append(2, [0, 0], [2]));
    },
  ],
  [
    'linearizable',
    'n1',
    'a read returns a value that was replaced',
    (s) => {
      s.serve('n0', write(1), WRITTEN);
      s.serve('n0', write(2), WRITTEN);
      s.serve('n1', READ, value(1));
    },
  ],
  [
    'linearizable',
    'n1',
    'a written key is missing',
    (s) => {
      s.serve('n0', write(1), WRITTEN);
      s.serve('n1', READ, error(20));
    },
  ],
  [
    'linearizable',
    'n1',
    'a refused write takes effect',
    (s) => {
      s.serve('n0', write(1), error(11));
      s.serve('n1', READ, value(1));
    },
  ],
  [
    'linearizable',
    'n1',
    'a cas replaces a value that is gone',
    (s) => {
      s.serve('n0', write(1), WRITTEN);
      s.serve('n0', write(2), WRITTEN);
      s.serve('n1', { type: 'cas', from: 1, to: 3 }, { type: 'cas_ok' });
    },
  ],
  ['wrong-reply', 'n0', 'a read is answered like a write', (s) => s.serve('n0', READ, WRITTEN)],
  ['unknown-address', 'n0', "a node calls one of Maelstrom's services", (s) => s.send('n0', 'lin-kv', READ)],
  ['old-state', 'n0', 'the first candidate has a long log', (s) => s.send('n0', 'n1', ask(9, [200, 8]))],
];

const HARMLESS: readonly (readonly [title: string, tell: Tell, nodes?: number])[] = [
  [
    'a node grants pre-votes to two nodes, and keeps its term',
    (s) => {
      s.replicate();
      s.call('n2', 'n1', ask(2, [3, 1], { type: 'pre_vote' }), vote(2, true, { type: 'pre_vote_res' }));
      s.call('n0', 'n1', ask(2, [3, 1], { preVote: true }), vote(2, true, { preVote: true }));
      s.send('n1', 'n2', ask(7, [3, 1], { preVote: true }));
      s.call('n0', 'n1', append(1, [3, 1]), ack(1));
    },
  ],
  [
    'only the request shows that a reply is a pre-vote',
    (s) => {
      for (const node of ['n0', 'n2']) s.call(node, 'n1', ask(1, [0, 0], { preVote: true }), vote(1));
    },
  ],
  [
    'a request for votes has a switch with an unknown name',
    (s) => {
      for (const node of ['n0', 'n2']) s.call(node, 'n1', ask(1, [0, 0], { trial: true }), vote(1));
    },
  ],
  [
    'a voter answers with the term that it had before',
    (s) => {
      s.call('n0', 'n1', ask(1), vote(0));
      s.call('n2', 'n1', ask(2), vote(1));
      s.send('n2', 'n1', append(2, [0, 0]));
    },
  ],
  [
    'a vote that names no request may be for either of two terms',
    (s) => {
      s.tell('n0', 'n1', ask(1));
      s.tell('n0', 'n1', ask(2));
      s.tell('n1', 'n0', { type: 'vote_reply', granted: true });
      s.elect('n2', 'n1', 2);
    },
  ],
  [
    'a candidate asks itself, and has voted for a rival by then',
    (s) => {
      s.send('n0', 'n1', ask(1));
      const own = s.send('n0', 'n0', ask(1));
      s.elect('n2', 'n0', 1);
      s.deliver(own);
      s.tell('n0', 'n0', vote(1, false));
    },
  ],
  [
    'the votes cannot be read',
    (s) => {
      s.call('n0', 'n1', ask(1), { type: 'ballot', choice: 'n0' });
      s.send('n0', 'n1', append(1, [0, 0]));
    },
  ],
  [
    'the winner gets its vote again, when the voter has its new entries',
    (s) => {
      const request = s.tell('n0', 'n1', ask(1));
      s.tell('n1', 'n0', vote(1));
      s.call('n0', 'n1', append(1, [0, 0], [1, 1, 1]), ack(1));
      s.deliver(request);
      s.send('n1', 'n0', vote(1));
    },
  ],
  [
    'a thread writes its reply after a message of a later term',
    (s) => {
      s.replicate();
      s.tell('n0', 'n1', append(1, [3, 1], [1, 1, 1]));
      s.send('n1', 'n2', ask(2, [6, 1]));
      s.send('n1', 'n0', ack(1));
    },
  ],
  [
    'a refusal is written after the acknowledgement of a request that was handled later',
    (s) => {
      s.replicate();
      s.tell('n0', 'n1', append(1, [4, 1], [], 0, { msg_id: 1 }));
      s.tell('n0', 'n1', append(1, [3, 1], [1], 0, { msg_id: 2 }));
      s.send('n1', 'n0', ack(1, true, { in_reply_to: 2 }));
      s.send('n1', 'n0', ack(1, false, { in_reply_to: 1 }));
    },
  ],
  [
    'entries are delivered, but not yet handled when the node stands',
    (s) => {
      s.replicate();
      s.tell('n0', 'n1', append(1, [3, 1], [1, 1, 1]));
      s.send('n1', 'n2', ask(2, [3, 1]));
    },
  ],
  [
    'a success that names no request may answer the earlier of two',
    (s) => {
      s.replicate();
      s.tell('n0', 'n1', append(1, [3, 1]));
      s.tell('n0', 'n1', append(1, [3, 1], [1, 1, 1]));
      s.send('n1', 'n0', ack(1));
      s.restart('n1');
      s.send('n1', 'n2', ask(2, [3, 1]));
    },
  ],
  [
    'a follower acknowledges only what is on its disk',
    (s) => {
      s.replicate();
      s.call('n0', 'n1', append(1, [3, 1], [1, 1, 1]), ack(1, true, { matchIndex: 3 }));
      s.restart('n1');
      s.send('n1', 'n2', ask(2, [3, 1]));
    },
  ],
  [
    'a refusal repeats the term of its request',
    (s) => {
      s.replicate();
      s.elect('n1', 'n2', 2, [3, 1]);
      s.call('n0', 'n1', append(1, [3, 1]), ack(1, false));
    },
  ],
  [
    'a repeated request gets the reply that it got before',
    (s) => {
      s.elect('n0', 'n1', 1);
      const request = s.tell('n0', 'n1', append(1, [0, 0]));
      s.tell('n1', 'n0', ack(1));
      s.elect('n2', 'n1', 2);
      s.deliver(request);
      s.send('n1', 'n0', ack(1));
    },
  ],
  [
    'a deposed leader still sends its old log',
    (s) => {
      s.replicate();
      s.elect('n1', 'n2', 2, [3, 1]);
      s.call('n1', 'n0', append(2, [3, 1], [2]), ack(2));
      s.send('n1', 'n0', append(2, [4, 2], [], 4));
      s.send('n0', 'n2', append(1, [3, 1], [1, 1]));
    },
  ],
  [
    'a later leader replaces acknowledged entries',
    (s) => {
      s.call('n0', 'n1', ask(1), vote(1));
      s.call('n0', 'n2', ask(1), vote(1));
      s.call('n0', 'n1', append(1, [0, 0], [1, 1, 1]), ack(1));
      for (const voter of ['n3', 'n4']) s.elect('n2', voter, 2);
      s.tell('n2', 'n1', append(2, [0, 0]));
      s.send('n1', 'n0', ask(3));
    },
    5,
  ],
  [
    'a leader announces an index that it committed in an earlier term',
    (s) => {
      s.replicate();
      s.elect('n0', 'n2', 3, [3, 1]);
      s.send('n0', 'n2', append(3, [3, 1], [], 3));
    },
  ],
  [
    'a no-op entry commits the old ones',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.tell('n0', 'n1', append(1, [0, 0], [1, 1]));
      s.elect('n1', 'n2', 2, [2, 1]);
      s.call('n1', 'n2', append(2, [0, 0], [1, 1, 2]), ack(2));
      s.send('n1', 'n2', append(2, [3, 2], [], 3));
    },
  ],
  [
    'an old entry is committed because every node has it',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.tell('n0', 'n1', append(1, [0, 0], [1, 1]));
      s.elect('n1', 'n2', 2, [2, 1]);
      for (const node of ['n0', 'n2']) s.call('n1', node, append(2, [0, 0], [1, 1]), ack(2));
      s.send('n1', 'n2', append(2, [2, 1], [], 2));
    },
  ],
  [
    'indexes count from 0, and the commit index is a number of entries',
    (s) => {
      s.elect('n0', 'n1', 1, [-1, -1]);
      s.call('n0', 'n1', append(1, [-1, -1], [1, 1]), ack(1));
      s.send('n0', 'n1', append(1, [1, 1], [1], 2));
    },
  ],
  [
    'a sentinel has index 1 and term 1',
    (s) => {
      s.elect('n0', 'n1', 2, [1, 1]);
      s.call('n0', 'n2', append(2, [1, 1], [2], 1), ack(2));
      s.send('n0', 'n2', append(2, [2, 2], [], 2));
    },
  ],
  [
    'lastLogIndex is one more than the last index',
    (s) => {
      s.replicate();
      s.send('n1', 'n2', ask(2, [4, 1]));
    },
  ],
  [
    'lastLogIndex counts from 0, and prevLogIndex from 1',
    (s) => {
      s.replicate();
      s.send('n1', 'n2', ask(2, [2, 1]));
    },
  ],
  [
    'a prevLogIndex of 0 is left out',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.call('n0', 'n1', { type: 'append_entries', term: 1, entries: [{ term: 1 }] }, ack(1));
      s.call('n0', 'n1', append(1, [1, 1], [1], 1), ack(1));
      s.send('n0', 'n1', append(1, [2, 1], [], 2));
    },
  ],
  [
    'the entries are encoded as text',
    (s) => {
      s.elect('n0', 'n1', 1);
      s.call('n0', 'n1', append(1, [0, 0], [], 0, { entries: 'W3sidGVybSI6MX1d' }), ack(1));
      s.call('n0', 'n1', append(1, [4, 1], [], 4), ack(1));
    },
  ],
  [
    'a follower has got the entries in a snapshot',
    (s) => {
      s.replicate();
      s.tell('n0', 'n2', { type: 'install_snapshot', term: 1, lastIncludedIndex: 3, data: {} });
      s.call('n0', 'n2', append(1, [3, 1], [], 3), ack(1));
    },
  ],
  [
    'a snapshot has replaced the entries that a follower had acknowledged',
    (s) => {
      s.replicate();
      s.tell('n0', 'n1', { type: 'install_snapshot', term: 1, lastIncludedIndex: 9, data: {} });
      s.call('n0', 'n1', append(1, [3, 1], [], 3), ack(1, false));
    },
  ],
  [
    'a follower refuses an index that has gone into its snapshot',
    (s) => {
      s.replicate();
      s.call('n0', 'n1', append(1, [1, 1], [], 3), ack(1, false));
    },
  ],
  [
    'a follower has got the entries in a message that cannot be read',
    (s) => {
      s.replicate();
      s.tell('n0', 'n2', { type: 'catch_up', items: [1, 2, 3] });
      s.call('n0', 'n2', append(1, [3, 1]), ack(1));
    },
  ],
  [
    'heartbeats have no previous index, or one that asks for no check',
    (s) => {
      s.replicate();
      s.call('n0', 'n2', { type: 'append_entries', term: 1, entries: [] }, ack(1));
      s.call('n0', 'n2', append(1, [3, 1], [], 0, { type: 'heartbeat' }), ack(1));
    },
  ],
  [
    'followers send heartbeats too',
    (s) => {
      s.send('n2', 'n0', ask(1));
      s.tell('n2', 'n1', { type: 'heartbeat', term: 1 });
      s.replicate();
      s.send('n0', 'n1', append(1, [3, 1], [], 3));
    },
  ],
  [
    "a follower passes the leader's entries on",
    (s) => {
      s.replicate();
      s.tell('n1', 'n2', append(1, [0, 0], [1, 1, 1], 0, { leaderId: 'n0' }));
      s.call('n0', 'n2', append(1, [3, 1]), ack(1));
    },
  ],
  [
    'a write takes effect after an error that leaves its outcome open, or without a reply',
    (s) => {
      s.serve('n0', write(1), error(13));
      s.serve('n1', READ, value(1));
      s.serve('n0', write(2), error());
      s.serve('n1', READ, value('2'));
      s.serve('n0', write(3));
      s.serve('n1', READ, value(3));
    },
  ],
];

function told(tell: Tell, nodes?: number): ReturnType<typeof judgeRecording> {
  const story = new Story(nodes);
  tell(story);
  return judgeRecording(story.events);
}

describe('a finding', () => {
  test.for(BREACHES)('%s accuses %s when %s', ([kind, node, , tell, nodes]) => {
    expect(told(tell, nodes)).toMatchObject({ finding: { kind, node }, left: 0 });
  });

  test('is shown for every rule', () => {
    expect(BREACHES.map(([kind]) => kind)).toEqual(expect.arrayContaining([...RULES]));
  });
});

test.for(HARMLESS)('there is no finding when %s', ([, tell, nodes]) => {
  expect(told(tell, nodes).finding).toBeNull();
});

test('the commit rules count no check if leaders send no commit index', () => {
  const { judge } = told((s) => {
    s.elect('n0', 'n1', 1);
    for (const previous of [
      [0, 0],
      [1, 1],
    ] as const)
      s.call('n0', 'n1', append(1, previous, [1], 0, { leaderCommit: undefined }), ack(1));
  });
  expect(Object.fromEntries(judge.checks)).toMatchObject({
    'append-matches': 1,
    'commit-by-majority': 0,
    'commit-own-term': 0,
  });
});

test('the evidence of a leader without votes has the old vote that it may have read late', () => {
  const story = new Story();
  story.tell('n0', 'n1', ask(1));
  story.tell('n1', 'n0', vote(1));
  story.send('n0', 'n1', ask(2));
  story.send('n0', 'n1', append(2, [0, 0]));
  const { finding } = judgeRecording(story.events);
  expect(finding?.kind).toBe('elected-by-majority');
  expect(finding?.evidence).toContainEqual(
    expect.objectContaining({ message: expect.objectContaining({ from: 'n1', type: 'request_vote_res' }) }),
  );
});

test('fields that no message has are named, and those that some message has are not', () => {
  const story = new Story();
  story.elect('n0', 'n1', 1);
  story.tell('n0', 'n1', {
    type: 'heartbeat',
    term: 1,
    before_idx: 0,
    before_term: 0,
    entries: [],
    done_upto: 0,
  });
  expect(judgeRecording(story.events).judge.missingFields).toEqual([
    'prevLogIndex',
    'prevLogTerm',
    'leaderCommit',
  ]);
  story.call('n0', 'n1', append(1, [0, 0]), ack(1));
  expect(judgeRecording(story.events).judge.missingFields).toEqual([]);
});
