/** The cause of a stall and the advice on a wrong answer follow the messages. */
import { expect, test } from 'vitest';
import { answerAdvice } from '../../../src/ui/cli/lab/advice.js';
import { diagnoseStall, type StallCause } from '../../../src/verify/lab/diagnosis.js';
import { Reader } from '../../../src/verify/lab/reader/reader.js';
import type { ReportedFinding } from '../../../src/verify/lab/reported-finding.js';
import { ack, append, ask, judgeRecording, Story, vote } from './story.js';

type Round = (story: Story, term: number) => unknown;

function diagnose(round: Round) {
  const [story, reader] = [new Story(), new Reader()];
  for (let term = 4; term <= 20; term += 2) round(story, term);
  const atMs = story.events.length;
  return diagnoseStall(
    story.events.map((event) => reader.read(event)),
    ['n0', 'n1', 'n2'],
    { atMs, waitedMs: atMs },
  );
}

const refusals =
  (step: number, last: [number, number]): Round =>
  (s, term) => {
    s.call('n0', 'n1', ask(term, [5, 1]), vote(term, false));
    s.call('n1', 'n0', ask(term + step, last), vote(term + step, false));
  };

test.each<[StallCause | null, Round]>([
  ['free-vote-refused', refusals(1, [5, 1])],
  ['shorter-log-refused', refusals(1, [3, 2])],
  ['split-votes', refusals(0, [5, 1])],
  ['voter-never-stands', (s, term) => s.call('n0', 'n1', ask(term), vote(term, false))],
  ['votes-unused', (s, term) => s.elect('n0', 'n1', term)],
  ['unanswered', (s, term) => s.tell('n0', 'n1', ask(term))],
  ['nobody-stands', (s, term) => s.send('n0', 'n1', ask(term))],
  ['later-term-ignored', (s) => s.call('n0', 'n1', append(1, [3, 1]), ack(2, false))],
  ['same-append-refused', (s) => s.call('n0', 'n1', append(1, [3, 1]), ack(1, false))],
  ['not-committed', (s) => s.call('n0', 'n1', append(1, [3, 1]), ack(1))],
  [null, (s) => s.call('n0', 'n1', append(1, [3, 1], [], 3), ack(1))],
  [null, (s) => s.call('n0', 'n1', append(1, [3, 1]), ack(1, true, { matchIndex: 0 }))],
  [null, (s, step) => s.call('n0', 'n1', append(1, [30 - step, 1]), ack(1, false))],
])('stall %# has the cause %s', (cause, round) => {
  expect(diagnose(round).cause).toBe(cause);
});

test('a stall shows the roles, the terms and the failing exchange', () => {
  expect(diagnose(refusals(1, [5, 1]))).toMatchObject({
    standings: [{ role: 'follower', term: 21 }, { role: 'candidate', term: 21 }, { role: null }],
    exchange: [
      { message: { type: 'request_vote' } },
      { message: { quote: JSON.stringify(vote(21, false)) } },
    ],
  });
});

test.each([
  ['A cas succeeds only', { type: 'write_ok' }, { type: 'cas', from: 8, to: 9 }, { type: 'cas_ok' }],
  ['the value 0', { type: 'write_ok' }, { type: 'read' }, { type: 'error', code: 20 }],
  ['refused with error 11', { type: 'error', code: 11 }, { type: 'read' }, { type: 'read_ok', value: 0 }],
])('a wrong answer is told "%s"', (advice, written, request, answer) => {
  const story = new Story();
  story.serve('n0', { type: 'write', value: 0 }, written);
  story.serve('n0', request, answer);
  expect(answerAdvice(judgeRecording(story.events).finding as ReportedFinding)).toContain(advice);
});
