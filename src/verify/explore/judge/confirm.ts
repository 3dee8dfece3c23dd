/**
 * Tests that share a process can disturb each other, so a harm counts only once it has come back in a run of its test alone. Further
 * runs then rule out the harmless reasons that one run cannot show.
 */
import { shapeOf } from '../../../contracts/recording/key-shape.js';
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import { type Exemption, exemptBy } from '../exemptions.js';
import type { Attempt } from '../exploration.js';
import type { Fault } from '../plan/faults.js';
import { struckIn } from '../plan/filters.js';
import { isConcurrent } from '../plan/sample.js';
import { Callers } from '../record/callers.js';
import { targetOf } from '../record/targets.js';
import { commandsOf, commandsOn, fetches, mainKeyOf } from '../requests.js';
import type { TrialRunner } from '../run/trials.js';
import type { TestRun } from '../suite/suite-run.js';
import { untilHealed } from './half-done.js';
import { healingIn } from './healing.js';
import { type Harmful, type Judgement, mereDelayIn } from './judge.js';
import { leavesOtherData } from './lost-update.js';

export interface Reruns extends Pick<TrialRunner, 'runAlone'> {
  /** Resolves with null if the test cannot run alone. */
  judgeAlone(fault: Fault): Promise<Judgement | null>;
}

const MISSED = 'The fault missed its request when the test ran alone.';
const NOT_ALONE = 'The test does not pass alone, even without a fault.';

/** Without a harm, the result `isDismissed` if a rule has cleared it, and is otherwise merely unconfirmed. */
export async function confirm(seen: Harmful, reruns: Reruns): Promise<Judgement> {
  const alone = seen.control === null ? await repeat(seen, reruns) : seen;
  if (alone === null) return harmless(seen, { note: NOT_ALONE }, false);
  if (alone.isDismissed) return alone;
  if (await failsAlikeWithoutKey(seen, reruns)) return harmless(seen, exemptBy('ordinary-miss'), true);
  const { attempt, harm } = alone;
  if (harm === null)
    return harmless(seen, attempt.verdict === null ? { note: MISSED } : exemptBy('not-repeated'), false);
  if (await keepsData(alone, reruns)) return harmless(alone, exemptBy('same-data'), true);
  const delay = mereDelayIn(harm);
  const delayed = delay && (await reruns.judgeAlone({ ...seen.fault, effect: delay }));
  if (delayed && delayed.run.result !== 'passed') return harmless(seen, exemptBy('late-reply'), false);
  const early = await tryEarlyExpiry(alone, reruns);
  if (early !== null) return harmless(alone, early, true);
  const healing = await tryHealing(alone, reruns);
  if (healing === 'healed')
    return {
      ...harmless(alone, exemptBy(healing), true),
      halfDone: untilHealed(harm, seen.fault.test.shaper),
    };
  return { ...alone, harm: { ...harm, doubt: harm.doubt ?? healing } };
}

function harmless(judged: Judgement, why: Partial<Attempt>, isDismissed: boolean): Judgement {
  return { ...judged, harm: null, isDismissed, attempt: { ...judged.attempt, ...why } };
}

/** A test may fail by chance, but a harm in a test that passed was in the data. That gets a second try, and so does a fault that misses. */
async function repeat({ attempt, fault }: Harmful, { judgeAlone }: Reruns): Promise<Judgement | null> {
  const alone = await judgeAlone(fault);
  // A test with workers may also fail twice by chance, when the fault shifts their timing.
  const isOnlyFailure =
    alone?.harm?.kind === 'wrong result' && alone.harm.repeat !== undefined && !fetches(alone.harm.write);
  if (isOnlyFailure && isConcurrent(fault.test)) return judgeAlone(fault);
  if (alone === null || alone.harm !== null || alone.isDismissed) return alone;
  if (alone.attempt.verdict === null) return judgeAlone(fault);
  const again = attempt.outcome === 'passed' && attempt.verdict === 'harm' ? await judgeAlone(fault) : null;
  return again?.harm ? again : alone;
}

/** Whether a race that the test has not noticed has left the usual data. */
async function keepsData(
  { control, fault: { test }, harm, run }: Judgement,
  reruns: Reruns,
): Promise<boolean> {
  if (harm?.kind !== 'race' || !harm.window || run.result !== 'passed' || control === null) return false;
  const again = await reruns.runAlone(test, {});
  return again?.result !== 'passed' || !leavesOtherData(run, [control, again], harm.window.key, test.shaper);
}

/** An application may throw on purpose if a key is missing. So this lets the key expire before the call first uses it, and compares the errors. */
async function tryEarlyExpiry(
  { fault, harm, run }: Judgement,
  reruns: Reruns,
): Promise<Partial<Attempt> | null> {
  const { effect, test, window } = fault;
  const opener = harm?.window?.story[0];
  if (window?.rule !== 'reread' || !harm?.window || !opener) return null;
  const first = new Callers(test, run).firstUseOf(harm.window.key, opener);
  const target = { ...targetOf(first, run.recording.requests, test.shaper), key: window.key };
  const early = await reruns.judgeAlone({ effect, target, test });
  if (early === null) return null;
  if (failsWith(early.run, run.message)) return exemptBy('ordinary-miss');
  // Among polls, the fault may strike before the key exists, which proves nothing.
  const struck = struckIn(early.run.recording.requests, early.fault.filter, effect);
  const isAlike =
    struck &&
    commandsOf(struck) === commandsOf(first) &&
    followsWrite(early.run, struck) === followsWrite(run, first);
  return isAlike || !isConcurrent(test) ? null : { outcome: 'never struck', verdict: null, note: MISSED };
}

/** Among polls, no count reliably finds the first read of a call. So this lets such keys expire before every read, and compares the errors. */
async function failsAlikeWithoutKey({ attempt, fault }: Harmful, reruns: Reruns): Promise<boolean> {
  const { effect, filter, test, window } = fault;
  // A failed claim would still see the key, so that the fault would strike between the two requests again.
  if (window?.rule !== 'reread' || window.opener.isWrite || !isConcurrent(test)) return false;
  const run = await reruns.runAlone(test, {
    fault: ['command', '@read', ...effect.words, '--key', filter.glob ?? '*'],
  });
  return run !== undefined && failsWith(run, attempt.message);
}

/** Runs the test again, beginning with the key that never expires. */
async function tryHealing({ fault, harm, run }: Judgement, reruns: Reruns): Promise<Exemption | null> {
  const restored = run.copies.find(({ key }) => key === harm?.window?.key);
  if (harm?.kind !== 'never expires' || restored === undefined) return null;
  const again = await reruns.runAlone(fault.test, { restored });
  return again === undefined ? null : healingIn(again, fault.test, harm);
}

function failsWith(run: TestRun, expected: string | null): boolean {
  // The message of a whole command is the end of its output, which need not begin with the error.
  const errorIn = (message: string | null): string =>
    `${shapeOf((run.id === null ? message : message?.split('\n')[0]) ?? '')}`;
  return run.result === 'failed' && errorIn(run.message) === errorIn(expected);
}

function followsWrite({ recording: { requests } }: TestRun, request: RecordedRequest): boolean {
  return requests
    .slice(0, requests.indexOf(request))
    .some((one) => one.isWrite && commandsOn(one, mainKeyOf(request)).length > 0);
}
