/** The tests of what clients are promised. Each has keys of its own, and each request may be repeated without changing its right answer. */
import type { Driver } from './nemesis/driver.js';
import type { Body } from './reader/reading.js';
import type { Clause } from './rules/finding.js';
import {
  answerText,
  DEFINITE_ERRORS,
  isConclusive,
  KEY_MISSING,
  OTHER_VALUE,
  requestText,
} from './rules/history.js';
import { Missed } from './scores.js';

/** A node that serves writes, but refuses a request this often, will not answer it. */
const REFUSALS_MAX = 3;

/** Maelstrom also takes a value of null for a missing key. */
const MISSING = [`error ${KEY_MISSING}`, 'read_ok null'];

export async function firstRequests(driver: Driver): Promise<void> {
  const { run } = driver;
  await driver.insist('no-service', 'write', driver.write);
  driver.hasServed = true;
  await driver.insist('no-service', 'read', driver.read);
  run.checkHistory();
  await driver.insist('no-service', 'cas', driver.swap);
  // A follower may refuse, but it must not give a wrong answer.
  for (const node of run.nodes) await driver.finish(driver.read(node));
  await driver.finish(driver.write(run.nodes.find((node) => node !== run.pace.leader?.node) ?? ''));
  await driver.beats(0);
  await driver.insist('no-service', 'read', driver.read);
}

export async function missingKey(driver: Driver): Promise<void> {
  const expect = expecting(driver, 'missing');
  await expect({ type: 'read' }, ...MISSING);
  // In some languages, a missing key reads as 0. It is true that its value is not `from`, so that error will do as well.
  for (const from of [1, 0])
    await expect({ type: 'cas', from, to: 2 }, `error ${KEY_MISSING}`, `error ${OTHER_VALUE}`);
  await expect({ type: 'read' }, ...MISSING);
}

export async function zeroValue(driver: Driver): Promise<void> {
  const expect = expecting(driver, 'zero');
  await expect({ type: 'write', value: 0 }, 'write_ok');
  await expect({ type: 'read' }, 'read_ok 0');
  await expect({ type: 'cas', from: 0, to: 0 }, 'cas_ok');
  await expect({ type: 'read' }, 'read_ok 0');
  // Repeating these would change their answers, so the history judges them.
  const key = driver.spareKey();
  for (const request of [
    { type: 'write', value: 1 },
    { type: 'cas', from: 1, to: 0 },
    { type: 'read' },
    { type: 'cas', from: 0, to: 2 },
    { type: 'read' },
  ])
    await answerTo(driver, { ...request, key });
}

export async function failingCas(driver: Driver): Promise<void> {
  const expect = expecting(driver, 'mismatch');
  await expect({ type: 'write', value: 2 }, 'write_ok');
  for (const [from, to] of [
    [3, 4],
    [0, 4],
    [1, 2],
  ])
    await expect({ type: 'cas', from, to }, `error ${OTHER_VALUE}`);
  await expect({ type: 'read' }, 'read_ok 2');
}

/** Returns a function that sends a request for a new key, and reports any other answer than the right ones. */
function expecting(driver: Driver, clause: Clause): (request: Body, ...right: string[]) => Promise<void> {
  const key = driver.spareKey();
  return async (request, ...right) => {
    const asked = { ...request, key };
    const answered = await answerTo(driver, asked);
    const [expected = ''] = right;
    if (answered === null) {
      if (expected.startsWith('error')) return;
      throw new Missed('refused');
    }
    const answer = answerText(answered.reply);
    // The history also takes "2" for 2.
    if (right.includes(answer.replaceAll('"', ''))) return;
    const evidence = driver.run.judge.history.answersFor(key);
    driver.fail({
      kind: 'wrong-answer',
      node: answered.node,
      clause,
      request: requestText(asked),
      answer,
      expected,
      evidence,
    });
  };
}

/** Null if the cluster keeps refusing the request. */
async function answerTo(
  driver: Driver,
  request: Body,
): Promise<{ readonly node: string; readonly reply: Body } | null> {
  let answered = null;
  let refusals = 0;
  await driver.insist('no-service', String(request.type), async (node, timeoutMs) => {
    const reply = await driver.run.request(node, request, timeoutMs);
    if (reply === null) return false;
    if (isConclusive(reply)) {
      answered = { node, reply };
      return true;
    }
    if (DEFINITE_ERRORS.includes(reply.code) && (await driver.write(node, timeoutMs))) refusals += 1;
    return refusals === REFUSALS_MAX;
  });
  return answered;
}
