/** A legal style of messages is judged exactly as the names of Figure 2 are. */
import { expect, test } from 'vitest';
import { parseLine } from '../../../src/verify/lab/parse-line.js';
import type { Body } from '../../../src/verify/lab/reader/reading.js';
import { readBody } from '../../../src/verify/lab/reader/spellings.js';
import { ack, append, ask, judgeRecording, Story, vote } from './story.js';

const isReply = (body: Body) => String(body.type).endsWith('_res');
const renamed =
  (names: Record<string, string>) =>
  (body: Body): Body =>
    JSON.parse(JSON.stringify(body).replace(/\w+/g, (word) => names[word] ?? word));
const UNSET = { success: false, voteGranted: false };
const etcd = renamed({
  request_vote: 'MsgVote',
  request_vote_res: 'MsgVoteResp',
  append_entries: 'MsgApp',
  append_entries_res: 'MsgAppResp',
  lastLogIndex: 'index',
  prevLogIndex: 'index',
  lastLogTerm: 'logTerm',
  prevLogTerm: 'logTerm',
});

const STYLES: Record<string, (body: Body) => Body> = {
  'one reply': (body) => (isReply(body) ? { ...UNSET, ...body } : body),
  'one reply without a type': (body) => (isReply(body) ? { ...UNSET, ...body, type: undefined } : body),
  'one structure': (body) => ({ ...ask(0), ...append(0, [0, 0]), ...UNSET, ...body }),
  tags: ({ type, ...rest }) => ({ type: 'raft', msg: { [String(type)]: rest } }),
  'an inner type': (msg) => ({ type: 'raft', msg }),
  etcd: ({ success, voteGranted, ...rest }) => etcd({ ...rest, reject: (success ?? voteGranted) === false }),
  lectures: renamed({
    term: 'cTerm',
    lastLogIndex: 'cLogLength',
    lastLogTerm: 'cLogTerm',
    prevLogIndex: 'logLength',
    prevLogTerm: 'logTerm',
  }),
  positions: ({ prevLogIndex: index, prevLogTerm: term, ...rest }) =>
    rest.entries ? { ...rest, prev_log_id: { term, index } } : rest,
};

function judgeLoss(style: (body: Body) => Body, meanwhile?: (story: Story) => void) {
  const story = new Story();
  const call = (request: Body, reply: Body) => story.call('n0', 'n1', style(request), style(reply));
  call(ask(1), vote(1));
  call(append(1, [0, 0], [1]), ack(1, true, { matchIndex: 1 }));
  call(append(1, [1, 1], [1, 1], 1), ack(1, true, { matchIndex: 3 }));
  meanwhile?.(story);
  call(append(1, [3, 1], [], 3), ack(1, false));
  const { finding, judge, left } = judgeRecording(story.events);
  return {
    kind: finding?.kind,
    left,
    checks: judge.checks,
    unread: judge.unread,
    missing: judge.missingFields,
  };
}
const EXPECTED = { ...judgeLoss((body) => body), kind: 'keep-acknowledged' };

test.each(Object.entries(STYLES))('the rules stay on with %s', (_, style) => {
  expect(judgeLoss(style)).toEqual(EXPECTED);
});

test('a refusal is read although all that is false is left out', () => {
  const style = (body: Body) => Object.fromEntries(Object.entries(body).filter(([, value]) => value));
  expect(judgeLoss(style).kind).toBe('keep-acknowledged');
});

test.each([
  [
    { type: 'propose', op: { type: 'read', key: 1 } },
    { type: 'done', result: { type: 'read_ok' } },
  ],
  [
    { type: 'submit', term: 1, ops: [{ key: 1 }] },
    { type: 'submit_done', term: 1, results: [7] },
  ],
  [
    { type: 'pass', msg_id: 5, entry: { key: 1 } },
    { in_reply_to: 5, outcome: { value: 7 } },
  ],
])('forwarding as %j leaves the rules on', (request, reply) => {
  expect(
    judgeLoss(
      (body) => body,
      (story) => story.call('n1', 'n0', request, reply),
    ),
  ).toEqual(EXPECTED);
});

test.each(['term', 'epoch', 'era'])('named fields replace no name, so %s is read', (name) => {
  expect(readBody({ type: 'request_vote', [name]: 3 }, 'n0', { term: ['epoch', 'era'] })).toMatchObject({
    term: 3,
  });
});

test('only a message to a client needs a type', () => {
  expect(parseLine('{"src":"n0","dest":"n1","body":{}}')).toMatchObject({ to: 'n1' });
  expect(parseLine('{"src":"n0","dest":"c1","body":{}}')).toBe('type');
});

test('an acknowledgement that repeats its entries still counts towards a commit', () => {
  const story = new Story();
  story.elect('n0', 'n1', 1);
  story.call('n0', 'n1', append(1, [0, 0]), { type: 'stored', items: [] });
  story.call('n0', 'n1', append(1, [0, 0], [1]), { type: 'stored', items: [{ key: 1 }] });
  story.send('n0', 'n1', append(1, [1, 1], [], 1));
  expect(judgeRecording(story.events).finding).toBeNull();
});
