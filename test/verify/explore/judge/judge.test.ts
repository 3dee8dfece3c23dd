import { expect, test } from 'vitest';
import { judge } from '../../../../src/verify/explore/judge/judge.js';
import type { BaselineTest } from '../../../../src/verify/explore/record/baseline.js';
import type { Target } from '../../../../src/verify/explore/record/targets.js';
import type { TestRun } from '../../../../src/verify/explore/suite/suite-run.js';
import { knownTest, LOSE_REPLY, testRun } from '../recorded.js';

/** Loses the reply to the first request with this name. A slash separates two runs without faults that differ. */
function judged(usual: string, name: string, now: string, rest: Partial<TestRun>) {
  const known = knownTest(...(usual.split(' / ') as [string]));
  const target = known.targets.find(({ request }) => request.commands[0]!.name === name)!;
  return judgeRun(known, target, name, testRun(now, rest));
}

function judgeRun(test: BaselineTest, target: Target, name: string, run: TestRun, skip = 0) {
  const fault = { test, target, effect: LOSE_REPLY, filter: { name, glob: null, skip } };
  const summary = { exitCode: 0, durationMs: 1, commands: 1, output: '' };
  const { attempt, harm } = judge({
    fault,
    run,
    control: null,
    isInOrder: false,
    followsFault: false,
    summary,
    repeat: '',
  });
  return { ...attempt, harm };
}

test.each([
  ['INCR c', 'INCR', 'INCR c | INCR c', 'yes'],
  ['INCR c; INCR c', 'INCR', 'INCR c | INCR c', 'no'],
  ['INCR c; INCR c', 'INCR', 'INCR c | INCR c; INCR c', 'yes'],
  ['INCR c; INCR c / INCR c; INCR c; INCR c', 'INCR', 'INCR c | INCR c; INCR c', 'unclear'],
  ['INCR a:1; INCR a:2; INCR a:2', 'INCR', 'INCR a:1 | INCR a:1', 'yes'],
  ['INCR a:1; INCR a:2; INCR a:2', 'INCR', 'INCR a:3 | INCR a:3', 'no'],
  ['INCR c; SET a 1', 'SET', 'INCR c; SET a 1 | INCR c; SET a 1', 'yes'],
  ['SET a 1, INCR c', 'SET', 'SET a 1, INCR c | SET a 1, INCR c', 'yes'],
  ['RPUSH q 1', 'RPUSH', 'RPUSH q 1 | RPUSH q 2', 'yes'],
  ['RPUSH q 1', 'RPUSH', 'RPUSH q 1 | LREM q 0 1; RPUSH q 1', 'no'],
])('%s, with %s struck, becomes %s: applied twice? %s', (usual, name, now, verdict) => {
  expect(judged(usual, name, now, { hasChangedTwice: true }).appliedTwice).toBe(verdict);
});

test.each([
  ['SET c 0, INCR c', 'no'],
  ['INCR c, SET c 0', 'no'],
  ['DEL q, RPUSH q a', 'no'],
  ['HSET h f 0, HINCRBY h f 1', 'no'],
  ['ZADD z 0 m, ZINCRBY z 1 m', 'no'],
  ['HSET h other 0, HINCRBY h f 1', 'yes'],
  ['SET c 0 NX, INCR c', 'yes'],
])('a retry of %s as a whole, whichever is struck: applied twice? %s', (batch, verdict) => {
  for (const name of batch.match(/(?<=^|, )\w+/g)!)
    expect(judged(batch, name, `${batch} | ${batch}`, { hasChangedTwice: true }).appliedTwice, name).toBe(
      verdict,
    );
});

const [PUSH, MOVE, ACK] = ['RPUSH q j', 'RPOPLPUSH q p = j', 'LREM p 1 j = 1'];
const WORK = `${MOVE}; SADD done j; ${ACK}`;

test.each([
  ['no', 'RPOPLPUSH', `${PUSH}; ${MOVE} | RPOPLPUSH p q = j; ${WORK}`],
  ['no', 'RPOPLPUSH', `${PUSH}; ${MOVE} | ${ACK}; ${PUSH}; ${WORK}`],
  ['no', 'RPOPLPUSH', `${PUSH}; ${MOVE} | ${PUSH}; ${ACK}; ${WORK}`],
  ['no', 'SADD', `${PUSH}; ${MOVE}; SADD done j | ${ACK}; ${PUSH}; ${WORK}`],
  ['no', 'LREM', `${PUSH}; ${WORK} | ${PUSH}; ${WORK}`],
  ['no', 'LREM', `${PUSH} | ${WORK} | ${PUSH}; ${WORK}`],
  // The copy of the worker stays.
  ['yes', 'RPOPLPUSH', `${PUSH}; ${MOVE} | ${PUSH}; ${WORK}`],
  // It is put back twice.
  ['yes', 'RPOPLPUSH', `${PUSH}; ${MOVE} | ${ACK}; ${PUSH}; ${PUSH}; ${WORK}; ${WORK}`],
  // The worker was undisturbed, and so runs the job twice.
  ['yes', 'RPUSH', `${PUSH} | ${WORK} | ${PUSH} | ${WORK}`],
  ['yes', 'LREM', `${PUSH}; ${WORK} | ${ACK}`],
])('a job that is moved and acknowledged: applied twice? %s, if %s is struck in %s', (verdict, name, now) => {
  expect(judged(`${PUSH}; ${WORK}`, name, now, { hasChangedTwice: true }).appliedTwice).toBe(verdict);
});

test.each([
  ['no', 'RPUSH q j; LPOP q = j', 'RPUSH q j; LPOP q = j | RPUSH q j; LPOP q = j'],
  ['no', 'ZPOPMIN q = [j]', 'ZPOPMIN q = [j] | ZADD q 2 j; ZPOPMIN q = [j]'],
  ['yes', 'LPOP q = j', 'LPOP q = j | LPOP q = k'],
  ['yes', 'LPOP q = j', 'LPOP q = j | RPUSH q k; LPOP q = k'],
  // The test gives back the token that it got, and the other is lost.
  ['yes', 'LPOP q = 1; RPUSH q 1', 'LPOP q = 1 | LPOP q = 1; RPUSH q 1'],
  // The recovery also queues a job that was done.
  [
    'yes',
    'RPUSH q j; RPUSH q k; LPOP q = j; LPOP q = k',
    'RPUSH q j; RPUSH q k; LPOP q = j; LPOP q = k | RPUSH q j; RPUSH q k; LPOP q = j; LPOP q = k',
  ],
])('a job that is popped: applied twice? %s, if %s becomes %s', (verdict, usual, now) => {
  const name = /\w*POP\w*/.exec(usual)![0];
  const known = knownTest(usual);
  const targets = known.targets.filter(({ request }) => request.commands[0]!.name === name);
  const run = testRun(now, { hasChangedTwice: true });
  expect(judgeRun(known, targets.at(-1)!, name, run, targets.length - 1).appliedTwice).toBe(verdict);
});

test.each([
  ['no', '[[s, [[1-0, [j]]]]]', 'XACK s g 1-0; '],
  ['no', '1 fields', 'XACK s g 1-0; '],
  ['yes', '1 fields', ''],
])(
  'an entry that is added to its stream again: applied twice? %s, after %s and "%s"',
  (verdict, reply, ack) => {
    const usual = 'XADD s * j = 1-0; XREADGROUP s; XACK s g 1-0';
    const now = `XADD s * j = 1-0; XREADGROUP s | XADD s * j = 2-0; ${ack}XREADGROUP s; XACK s g 2-0`;
    const { recording } = testRun(now);
    const [first, second] = recording.requests.filter(({ digest }) => digest === 'XREADGROUP s');
    Object.assign(first!.answer!, { text: reply });
    Object.assign(second!.answer!, { text: reply.replace('1-0', '2-0') });
    expect(judged(usual, 'XREADGROUP', now, { hasChangedTwice: true, recording }).appliedTwice).toBe(verdict);
  },
);

test('a job that runs again is applied twice if its work is not safe to repeat', () => {
  const work = `${MOVE}; INCR paid; ${ACK}`;
  const { harm } = judged(`${PUSH}; ${work}`, 'LREM', `${PUSH}; ${work} | ${PUSH}; ${work}`, {
    hasChangedTwice: true,
  });
  expect([harm?.kind, harm?.write.digest]).toEqual(['applied twice', 'INCR paid']);
});

test('a loop that was too long to record proves no retry', () => {
  const known = knownTest('INCR c; INCR c');
  const cut = known.usual[0].map((request) => ({ ...request, isLastNoted: true }));
  const run = testRun('INCR c | INCR c; INCR c', { hasChangedTwice: true });
  expect(judgeRun({ ...known, usual: [cut, cut] }, known.targets[0]!, 'INCR', run).appliedTwice).toBe(
    'unclear',
  );
});

test.each([
  ['INCR c | DEL c', 'StoreError: not saved\nConnectionError: Connection closed by server.', 'no harm'],
  ['INCR c', 'AssertionError: expected 500 to be 200', 'undecided'],
  ['INCR c', 'AssertionError: expected AbortError UNCERTAIN_STATE to not exist', 'undecided'],
  ['INCR c | GET c', 'AssertionError: expected 1 to be 0', 'harm'],
  ['INCR c | DEL lock', 'Error: Could not save the order', 'no harm'],
  ['INCR c', 'AssertionError: 0 == 1', 'harm'],
  ['LPOP c', 'AssertionError: expected null to be "job"', 'harm'],
])('a test that sends %s and fails with %j: %s', (now, message, expected) => {
  const { passedOnError, verdict } = judged('INCR c; LPOP c', now.slice(0, 4), now, {
    result: 'failed',
    message,
    isAssertion: message.startsWith('Assertion'),
  });
  expect([verdict, passedOnError]).toEqual([expected, expected === 'no harm']);
});

test('without an adapter, only a program that sent nothing more has passed on the error', () => {
  const failed = { id: null, result: 'failed', message: 'Connection is closed.' } as const;
  expect(
    ['INCR c, GET c', 'INCR c | GET c'].map((now) => judged('INCR c', 'INCR', now, failed).passedOnError),
  ).toEqual([true, false]);
});

test('of a lost batch, it blames the write whose repeat got another reply', () => {
  const [batch, failed] = ['SET a 1, SADD b 1', { result: 'failed', message: 'expected 1' } as const];
  const { recording } = testRun(`${batch} | ${batch}`);
  Object.assign(recording.requests[1]!.answer!, { text: '1' });
  const { harm } = judged(batch, 'SET', batch, { ...failed, recording });
  expect([harm?.write.digest, harm?.remedy]).toEqual(['SADD b 1', 'reply']);
});
