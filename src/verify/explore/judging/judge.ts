/** Decides what harm a fault has done in a test, whether the application or its client library is the cause, and which remedy fits. */
import { kindOfRequest, type RecordedRequest } from '../../../contracts/recording/recording.js';
import type { Attempt, Effect, Harm } from '../exploration.js';
import { isConcurrent, type Reaction } from '../planning/sample.js';
import { forgetsScripts, type Step } from '../planning/steps.js';
import { type Aim, struckIn } from '../planning/targets.js';
import {
  claims,
  claimsKey,
  commandsOf,
  describeRequest,
  fetches,
  groupBy,
  hasEffect,
  hasResult,
  isSameBatch,
  isScript,
  isUnsafe,
  reserves,
  takes,
  wasCarriedOut,
} from '../requests.js';
import type { TestRun } from '../running/suite-run.js';
import { type Retry, retryIn } from './applied-twice.js';
import { Callers } from './callers.js';
import type { Damage } from './damage.js';
import { clears, type Exemption, exemptBy } from './exemptions.js';
import { hasLoopDied, hasPrinted, passingOnIn, REFUSAL, seemsAssertion } from './reported.js';
import { judgeWindow } from './window-judge.js';

export interface Judgement
  extends Pick<Attempt, 'appliedTwice' | 'exemption' | 'note' | 'outcome' | 'passedOnError' | 'verdict'> {
  readonly damage: Damage | null;
  /** Whether a rule has cleared the harm for a reason that holds in every run, such as its place. */
  readonly isDismissed: boolean;
  readonly reaction: Reaction | null;
}

type Requests = readonly RecordedRequest[];

/** What happened around a struck request. */
interface Strike extends Retry {
  readonly step: Step;
  readonly run: TestRun;
  readonly struck: RecordedRequest;
  /** The requests after its batch. */
  readonly later: Requests;
  readonly usual: readonly Requests[];
}

const NO_SCRIPT = /NOSCRIPT|No matching script/;
/** Only the adapters of these languages can show where a thread waits. */
const HAS_THREADS = /\.(?:py|rb)$/;

const TAKEN = 'The lost reply had an element that is now gone.';
const REWRITTEN =
  'One more such write followed than without faults, with other arguments. If that was a retry, both took effect.';
const FORGOTTEN = 'The server had forgotten the script, and the client did not send it again.';
const NO_WINDOW = 'The fault struck before the first of the two requests had come.';
const LOOP_DIED = 'The error ended a loop in the background, which never asked for work again.';

/** `usual` has the requests of the test in comparable runs without faults. */
export function judge(step: Step, aim: Aim, run: TestRun, usual: readonly Requests[]): Judgement {
  const { effect, test, window } = step;
  const { requests } = run.recording;
  const outcome = run.result === 'skipped' ? 'passed' : run.result;
  const struck = run.hasStruck ? struckIn(requests, aim, effect) : undefined;
  const harmless = {
    outcome,
    verdict: null,
    exemption: null,
    appliedTwice: 'no',
    passedOnError: false,
    note: null,
    damage: null,
    isDismissed: false,
    reaction: null,
  } as const;
  if (struck === undefined) {
    if (outcome !== 'passed')
      return { ...harmless, note: run.hasStruck ? null : 'No fault struck, so the cause is another.' };
    return run.hasStruck
      ? harmless
      : { ...harmless, outcome: 'never struck', note: 'The command did not send it in this run.' };
  }
  const miss = missOf(step, struck);
  if (miss !== null && (outcome === 'passed' || window))
    return { ...harmless, outcome: 'never struck', note: miss };
  if (window !== undefined) {
    const judged = judgeWindow(window, test, run, struck);
    if (judged === null) return { ...harmless, verdict: 'no harm' };
    if (judged === 'missed') return { ...harmless, outcome: 'never struck', note: NO_WINDOW };
    if (typeof judged === 'string') return { ...harmless, ...exemptBy(judged), isDismissed: true };
    return { ...harmless, ...judged, ...verdictOn(judged.damage) };
  }

  const retry = retryIn({
    requests,
    struck,
    hasChangedTwice: run.hasChangedTwice,
    usual,
    shaper: test.shaper,
  });
  const later = requests.slice(requests.indexOf(struck) + 1).filter((one) => !isSameBatch(one, struck));
  const strike = { ...retry, step, run, struck, later, usual };
  return {
    ...harmless,
    note: miss ?? noteOn(strike),
    ...(forgetsScripts(effect) ? judgeForgetting(strike) : judgeStrike(strike)),
  };
}

/** Other errors may be passed on. But NOSCRIPT comes again at every call, until the client sends the script. */
function judgeForgetting(strike: Strike): Partial<Judgement> {
  const { later, run, step, struck } = strike;
  const isUnknown = ({ answer }: RecordedRequest): boolean => NO_SCRIPT.test(answer?.text ?? '');
  const hasRunAfter = (refused: RecordedRequest): boolean =>
    later
      .slice(later.indexOf(refused) + 1)
      .some((one) => commandsOf(one) === commandsOf(refused) && !isUnknown(one));
  const write = [struck, ...later].find((one) => isUnknown(one) && !hasRunAfter(one));
  if (write === undefined || (run.result !== 'failed' && run.result !== 'hung'))
    return { ...judgeStrike(strike), reaction: null };
  const callers = new Callers(step.test, run);
  const doubt = callers.exemptionBy((some) => (some.isOfBody(write) ? 'own-request' : null));
  if (doubt !== null && clears(doubt)) return { ...exemptBy(doubt), isDismissed: true };
  const damage: Damage = {
    harm: run.result === 'hung' ? 'hung' : 'wrong result',
    remedy: 'script',
    doubt,
    struck,
    write,
    repeat: undefined,
    resent: [],
    client: null,
    origin: callers.framesOf(write)[0],
    isLocated: run.places !== null,
  };
  return { ...verdictOn(damage), damage, note: FORGOTTEN };
}

function judgeStrike(strike: Strike): Partial<Judgement> {
  const { appliedTwice, excuse, repeat, resent, run, step, struck, write } = strike;
  const callers = new Callers(step.test, run);
  const failure = run.result === 'hung' ? 'hung' : run.result === 'failed' ? 'wrong result' : null;
  const report = failure !== null && appliedTwice !== 'yes' ? reportIn(strike, callers) : null;
  const reaction = report !== null ? 'passes on' : resendIn(strike) ? 'resends' : 'other';
  const judged = { appliedTwice, reaction, verdict: 'no harm' } as const;
  const isLoopDead =
    report !== null && !isRefusedAgain(strike) && hasLoopDied(strike, callers, report === 'passed-on');
  if (clears(report) && !isLoopDead)
    return { ...judged, exemption: report, passedOnError: true, isDismissed: true };
  if (failure === null && appliedTwice === 'no') return { ...judged, exemption: excuse };

  const harm = appliedTwice === 'yes' || failure === null ? 'applied twice' : failure;
  const remedy = isLoopDead ? 'wake' : remedyFor(harm, strike);
  const client = clientsPartIn(strike, remedy);
  const byPlace = callers.exemptionBy((some) => {
    if (onlyReadsBack(strike) && !isLoopDead) return some.isOfBody(write) ? 'read-back' : null;
    // What the library does to a write of the test, it would do to those of the application too.
    return client === null && some.isOfTest(write) ? 'own-request' : null;
  });
  if (byPlace !== null && clears(byPlace)) return { ...judged, ...exemptBy(byPlace), isDismissed: true };
  // If one call of the application has sent the write twice, no count is needed to prove the repeat.
  const byCount = failure === null && client !== 'resends' ? excuse : null;
  const doubt = byPlace ?? (isLoopDead ? null : report) ?? byCount;
  // A worker thread logs the errors of all its writes in one place, so the function that it runs is the cause.
  const isOfThread =
    doubt === 'logged-error' && HAS_THREADS.test(run.id?.file ?? '') && callers.isInBackground(write);
  const place = { origin: callers.framesOf(write).at(isOfThread ? -1 : 0), isLocated: run.places !== null };
  const damage: Damage = { harm, doubt, struck, write, repeat, resent, remedy, client, ...place };
  return { ...judged, ...verdictOn(damage), damage, ...(isLoopDead && { note: LOOP_DIED }) };
}

export function verdictOn({ doubt }: Damage): Pick<Attempt, 'exemption' | 'verdict'> {
  return { verdict: doubt === null ? 'harm' : 'undecided', exemption: doubt };
}

/** If the client's retry seems to have hidden the fault, all that is left of it is this delay. Otherwise null. */
export function mereDelayIn({ client, harm, repeat, struck, write }: Damage): Effect | null {
  if (harm === 'applied twice' || repeat === undefined) return null;
  const isReplyUnused = client === 'resends' && !isUnsafe(write);
  if (wasCarriedOut(write) && repeat.answer?.text !== write.answer?.text && !isReplyUnused) return null;
  const delayMs = Math.ceil(repeat.atMs - struck.atMs);
  return { words: ['delay', `${delayMs}ms`], strikesReply: true, needsWrite: false, delayMs };
}

/** Null if the fault struck what it was meant for. A kind that the test never had differs only in an ID that looks like a word. */
function missOf({ target, test }: Step, struck: RecordedRequest): string | null {
  const kind = kindOfRequest(struck, test.shaper);
  if (kind !== target.kind && test.targets.some((other) => other.kind === kind))
    return `The fault struck ${describeRequest(struck, test.shaper)} instead.`;
  const isInVain = struck.answer?.how === 'empty' && target.request.answer?.how === 'served';
  return isInVain ? 'The fault struck when there was nothing to take.' : null;
}

/** Returns the rule by which the injected error counts as reported, if there is one. */
function reportIn(strike: Strike, callers: Callers): Exemption | null {
  const { repeat, run, step, struck, usual } = strike;
  const passingOn = run.result === 'failed' ? passingOnIn(strike, callers) : null;
  if (passingOn !== null) return passingOn;
  // An application that logs the error and tries again claims to have recovered. Without an adapter, the same write may be of the next test.
  const sendings = (all: Requests): number => all.filter(({ digest }) => digest === struck.digest).length;
  const isRetried =
    repeat !== undefined &&
    (run.id !== null || sendings(run.recording.requests) > Math.max(1, ...usual.map(sendings)));
  if (isRetried || !hasPrinted(step, run, struck)) return null;
  const printing = callers.isDirect(struck) ? 'own-request' : 'logged-error';
  if (run.result === 'failed') return printing === 'logged-error' && isRefusedAgain(strike) ? null : printing;
  // An error in the log does not help a caller that the application keeps waiting.
  const mayWait =
    run.id === null ||
    (run.places === null ? HAS_THREADS.test(run.id.file) : callers.withHelpers.waitsInApplication);
  return mayWait || isRefusedAgain(strike) ? null : printing;
}

/** The second sending may be refused because of the first, like an XADD with a given ID. */
function resendIn({ later, repeat, write }: Strike): RecordedRequest | undefined {
  const again = repeat ?? later.find(({ digest }) => digest === write.digest);
  return again?.digest === write.digest && again.connection !== write.connection ? again : undefined;
}

/** A script first gets NOSCRIPT, and a transaction is refused in several parts. So it counts the batches that got READONLY. */
function isRefusedAgain({ later, step, struck }: Strike): boolean {
  // A failover strikes all connections, and timing decides which of them writes next.
  const refused = [struck, ...later].filter((one) => REFUSAL.test(one.answer?.text ?? ''));
  const byConnection = [...groupBy(refused, ({ connection }) => connection).values()];
  return (
    step.effect.words[0] === 'failover' &&
    byConnection.some((all) => all.some((one) => !isSameBatch(one, all[0])))
  );
}

function onlyReadsBack({ step: { target, test }, write }: Strike): boolean {
  const [requests] = test.usual;
  const next = requests[requests.indexOf(target.request) + 1];
  return write.commands.every(takes) && (next === undefined || !next.isWrite || next.commands.every(takes));
}

function clientsPartIn(strike: Strike, remedy: Damage['remedy']): Damage['client'] {
  const { run, struck, write } = strike;
  const repeat = resendIn(strike);
  if (remedy === 'reconnect') return 'stays with a former master';
  if (remedy === 'timeout') return 'has no timeout';
  if (repeat === undefined || !wasCarriedOut(write) || !isSameBatch(write, struck) || misleads(strike))
    return null;
  const [first, second] = [write, repeat].map((one) => run.places?.calls.get(one));
  if (first === undefined || second === undefined) return 'may have resent';
  return first === second ? 'resends' : null;
}

/** Whether the application has acted on the reply of a repeat, like a lock that waits for itself. It may also just return that reply. */
function misleads({ appliedTwice, later, repeat, run, step, struck, usual, write }: Strike): boolean {
  if (repeat === undefined || appliedTwice === 'yes' || (write === struck && run.hasChangedTwice))
    return false;
  if (repeat.answer?.text === write.answer?.text || fetches(write)) return false;
  if (run.result === 'hung' || claimsKey(write) || !seemsAssertion(run)) return true;
  const nextIn = (requests: Requests, after: RecordedRequest): string | undefined => {
    const next = requests
      .slice(requests.indexOf(after) + 1)
      .find((one) => !isSameBatch(one, after) && wasCarriedOut(one));
    return next && commandsOf(next);
  };
  const next = nextIn(later, repeat);
  if (next === undefined) return false;
  // Beside a worker, any of the usual requests may come next.
  if (isConcurrent(step.test)) return !usual.flat().some((one) => commandsOf(one) === next);
  return next !== nextIn(usual[0] ?? [], step.target.request);
}

/** Returns a write that took the place of the struck one, and that the test does not send so often without faults. */
function substituteIn({ later, repeat, run, struck, usual }: Strike): RecordedRequest | undefined {
  if (later.some(({ digest }) => digest === struck.digest)) return undefined;
  const next = later.find(wasCarriedOut);
  if (
    repeat !== undefined ||
    !next?.isWrite ||
    next.answer?.how === 'empty' ||
    next.connection === struck.connection
  )
    return undefined;
  const countIn = (all: Requests): number => all.filter((one) => commandsOf(one) === commandsOf(next)).length;
  return usual.every((all) => countIn(all) < countIn(run.recording.requests)) ? next : undefined;
}

/** The reply of a transaction does not show which of its commands found something. */
function hasTaken({ answer, commands, isTransaction }: RecordedRequest, test = takes): boolean {
  return answer?.how === 'served' && !isTransaction && commands.some(test);
}

function noteOn(strike: Strike): string | null {
  const { appliedTwice, isRewritten, step, struck, write } = strike;
  const { shaper } = step.test;
  if (write !== struck && appliedTwice === 'yes')
    return `Other writes were sent again too, which applied ${describeRequest(write, shaper)} twice.`;
  const substitute = substituteIn(strike);
  if (substitute)
    return `The write was not sent again. ${describeRequest(substitute, shaper)} followed instead.`;
  return step.effect.strikesReply && hasTaken(struck) ? TAKEN : isRewritten ? REWRITTEN : null;
}

function remedyFor(harm: Harm, strike: Strike): Damage['remedy'] {
  const { later, repeat, run, step, write } = strike;
  const hasElement = hasTaken(write) || hasTaken(write, reserves);
  if (harm === 'applied twice') return hasElement ? 'reserve' : 'once';
  if (step.effect.words[0] === 'silence' && harm === 'hung' && repeat === undefined) return 'timeout';
  if (NO_SCRIPT.test(run.message ?? '')) return 'script';
  if (isRefusedAgain(strike)) return 'reconnect';
  if (hasElement) return 'reserve';
  const substitute = substituteIn(strike);
  // A retry that begins by taking the value out again does not find it any more.
  if (substitute)
    return substitute.commands.every((one) => hasEffect(one, 'takes', 'removes-members'))
      ? 'move'
      : 'unchanged';
  const hasContinued = later.some((one) => one.isWrite && wasCarriedOut(one));
  const again = repeat ?? later.find(({ digest }) => digest === write.digest);
  if (again === undefined || !wasCarriedOut(write))
    return harm === 'hung' && !hasContinued ? 'wake' : 'retry';
  // A script that succeeds once, and that the caller then keeps asking in vain, takes a lock.
  const refusals = later.filter((one) => commandsOf(one) === commandsOf(write) && !hasResult(one));
  if (
    write.commands.some(claims) ||
    (isScript(write) && /^(?:1|OK)$/.test(write.answer?.text ?? '') && refusals.length > 1)
  )
    return 'token';
  return again.answer?.text === write.answer?.text ? 'once' : 'reply';
}
