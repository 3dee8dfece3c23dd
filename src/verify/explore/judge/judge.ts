/** Decides what harm a fault has done in a test, whether the application or its client library is the cause, and which remedy fits. */
import { kindOfRequest, type RecordedRequest } from '../../../contracts/recording/recording.js';
import { clears, type Exemption, exemptBy } from '../exemptions.js';
import type { Attempt, Effect, HarmKind } from '../exploration.js';
import { type Fault, forgetsScripts, subjectOf } from '../plan/faults.js';
import { faultWords, struckIn } from '../plan/filters.js';
import { isConcurrent, type Reaction } from '../plan/sample.js';
import { Callers } from '../record/callers.js';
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
  type Requests,
  reserves,
  takes,
  wasCarriedOut,
} from '../requests.js';
import type { Trial } from '../run/trials.js';
import { type Retry, retryIn } from './applied-twice.js';
import { type HalfDoneCall, halfDoneIn } from './half-done.js';
import type { Harm } from './harm.js';
import { hasLoopDied, hasPrinted, passingOnIn, REFUSAL, seemsAssertion } from './reported.js';
import { judgeWindow } from './window-judge.js';

export interface Judgement extends Trial {
  /** As the report lists it. */
  readonly attempt: Attempt;
  readonly harm: Harm | null;
  /** Whether a rule has cleared the harm for a reason that holds in every run, such as its place. */
  readonly isDismissed: boolean;
  readonly reaction: Reaction | null;
  readonly halfDone: HalfDoneCall | null;
}

export type Harmful = Judgement & { readonly harm: Harm };

/** What the rules decide, as far as it differs from `NOTHING_SEEN`. */
type Ruling = Partial<Omit<Judgement, keyof Trial | 'attempt'> & Attempt>;

const NO_SCRIPT = /NOSCRIPT|No matching script/;
/** Only the adapters of these languages can show where a thread waits. */
const HAS_THREADS = /\.(?:py|rb)$/;

const NOTHING_SEEN = { verdict: null, exemption: null, passedOnError: false, note: null } as const;

const TAKEN = 'The lost reply had an element that is now gone.';
const REWRITTEN =
  'One more such write followed than without faults, with other arguments. If that was a retry, both took effect.';
const FORGOTTEN = 'The server had forgotten the script, and the client did not send it again.';
const NO_WINDOW = 'The fault struck before the first of the two requests had come.';
const LOOP_DIED = 'The error ended a loop in the background, which never asked for work again.';

export function judge(trial: Trial): Judgement {
  const { fault, repeat, run, summary } = trial;
  const {
    halfDone = null,
    harm = null,
    isDismissed = false,
    reaction = null,
    ...ruled
  } = doubtIfDisturbed(trial, rule(trial));
  const { durationMs, hasStruck: struck, message, recording, result } = run;
  const outcome = result === 'skipped' ? 'passed' : result;
  const seen = { outcome, appliedTwice: 'no', ...NOTHING_SEEN, ...ruled } as const;
  const words = faultWords(fault.filter, fault.effect).join(' ');
  const own = { struck, message, durationMs, commands: recording.commands, fault: words, repeat };
  const attempt = { ...subjectOf(fault), ...seen, ...summary, ...own };
  return { ...trial, halfDone, harm, isDismissed, reaction, attempt };
}

export function isHarmful(judgement: Judgement | null | undefined): judgement is Harmful {
  return Boolean(judgement?.harm);
}

function doubtIfDisturbed({ control, run }: Trial, ruling: Ruling): Ruling {
  if (!ruling.harm || !(run.isDisturbed || control?.isDisturbed)) return ruling;
  return { ...ruling, ...exemptBy('cluster-failed'), harm: { ...ruling.harm, doubt: 'cluster-failed' } };
}

function rule({ control, fault, run }: Trial): Ruling {
  const { effect, filter, test, window } = fault;
  const usual = control ? [...test.usual, control.recording.requests] : test.usual;
  const { requests } = run.recording;
  const hasPassed = run.result === 'passed' || run.result === 'skipped';
  const struck = run.hasStruck ? struckIn(requests, filter, effect) : undefined;
  if (struck === undefined) {
    if (!hasPassed) return { note: run.hasStruck ? null : 'No fault struck, so the cause is another.' };
    return run.hasStruck ? {} : { outcome: 'never struck', note: 'The command did not send it in this run.' };
  }
  const miss = missOf(fault, struck);
  if (miss !== null && (hasPassed || window)) return { outcome: 'never struck', note: miss };
  if (window !== undefined) {
    const judged = judgeWindow(window, test, run, struck);
    if (judged === null) return { verdict: 'no harm' };
    if (judged === 'missed') return { outcome: 'never struck', note: NO_WINDOW };
    if (typeof judged === 'string') return { ...exemptBy(judged), isDismissed: true };
    return { ...judged, ...verdictOn(judged.harm) };
  }

  const later = requests.slice(requests.indexOf(struck) + 1).filter((one) => !isSameBatch(one, struck));
  const strike = retryIn({ fault, run, struck, later, usual });
  const ruling = forgetsScripts(effect) ? judgeForgetting(strike) : judgeStrike(strike);
  return { note: miss ?? noteOn(strike), halfDone: ruling.harm ? null : halfDoneIn(strike), ...ruling };
}

function lacksScript({ answer }: RecordedRequest): boolean {
  return NO_SCRIPT.test(answer?.text ?? '');
}

/** Returns a call that got NOSCRIPT, unless the client has then sent the script. */
function unsentScriptIn({ later, struck }: Retry): RecordedRequest | undefined {
  const hasRunAfter = (refused: RecordedRequest): boolean =>
    later
      .slice(later.indexOf(refused) + 1)
      .some((one) => commandsOf(one) === commandsOf(refused) && !lacksScript(one));
  return [struck, ...later].find((one) => lacksScript(one) && !hasRunAfter(one));
}

/** Other errors may be passed on. But NOSCRIPT comes again at every call, until the client sends the script. */
function judgeForgetting(strike: Retry): Ruling {
  const { run, fault, struck } = strike;
  const write = unsentScriptIn(strike);
  if (write === undefined || (run.result !== 'failed' && run.result !== 'hung'))
    return { ...judgeStrike(strike), reaction: null };
  const callers = new Callers(fault.test, run);
  const doubt = callers.exemptionBy((some) => (some.isOfBody(write) ? 'own-request' : null));
  if (doubt !== null && clears(doubt)) return { ...exemptBy(doubt), isDismissed: true };
  const harm: Harm = {
    kind: run.result === 'hung' ? 'hung' : 'wrong result',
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
  return { ...verdictOn(harm), harm, note: FORGOTTEN };
}

function judgeStrike(strike: Retry): Ruling {
  const { appliedTwice, excuse, repeat, resent, run, fault, struck, write } = strike;
  const callers = new Callers(fault.test, run);
  const failure = run.result === 'hung' ? 'hung' : run.result === 'failed' ? 'wrong result' : null;
  const report = failure !== null && appliedTwice !== 'yes' ? reportIn(strike, callers) : null;
  if (failure !== null && appliedTwice !== 'yes' && callers.hasCrashedAfter(struck)) {
    // A crash may also follow from the reply of a repeat or from a lost write, which have remedies of their own.
    const isOfHandler = report === null ? remedyFor(failure, strike) === 'retry' : report !== 'stopped';
    if (isOfHandler) return judgeCrash(strike, callers);
  }
  const reaction = report !== null ? 'passes on' : resendIn(strike) ? 'resends' : 'other';
  const judged = { appliedTwice, reaction, verdict: 'no harm' } as const;
  const isLoopDead =
    report !== null && !isRefusedAgain(strike) && hasLoopDied(strike, callers, report === 'passed-on');
  if (clears(report) && !isLoopDead)
    return { ...judged, exemption: report, passedOnError: true, isDismissed: true };
  if (failure === null && appliedTwice === 'no') return { ...judged, exemption: excuse };

  const kind = appliedTwice === 'yes' || failure === null ? 'applied twice' : failure;
  const remedy = isLoopDead ? 'wake' : remedyFor(kind, strike);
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
  // A worker thread dies of the error of any of its writes, so the function that it runs is the cause.
  const isOfThread =
    doubt === 'logged-error' && HAS_THREADS.test(run.id?.file ?? '') && callers.isInBackground(write);
  const place = { origin: callers.framesOf(write).at(isOfThread ? -1 : 0), isLocated: run.places !== null };
  const harm: Harm = { kind, doubt, struck, write, repeat, resent, remedy, client, ...place };
  return { ...judged, ...verdictOn(harm), harm, ...(isLoopDead && { note: LOOP_DIED }) };
}

/** A handler that crashes has not passed the error on, whatever the message of the crash quotes. */
function judgeCrash({ appliedTwice, run, struck }: Retry, callers: Callers): Ruling {
  const harm: Harm = {
    kind: 'wrong result',
    remedy: 'handler',
    doubt: callers.withHelpers.hasCrashedAfter(struck) ? null : 'test-helper',
    struck,
    write: struck,
    repeat: undefined,
    resent: [],
    client: null,
    origin: callers.framesOf(struck)[0],
    isLocated: run.places !== null,
  };
  const [top] = run.crashedAt ?? [];
  const note = `The application did not pass the error on, but crashed at ${top?.file}:${top?.line}.`;
  return { ...verdictOn(harm), appliedTwice, reaction: 'other', harm, note };
}

export function verdictOn({ doubt }: Harm): Pick<Attempt, 'exemption' | 'verdict'> {
  return { verdict: doubt === null ? 'harm' : 'undecided', exemption: doubt };
}

/** If the client's retry seems to have hidden the fault, all that is left of it is this delay. Otherwise null. */
export function mereDelayIn({ client, kind, repeat, struck, write }: Harm): Effect | null {
  if (kind === 'applied twice' || repeat === undefined) return null;
  const isReplyUnused = client === 'resends' && !isUnsafe(write);
  if (wasCarriedOut(write) && repeat.answer?.text !== write.answer?.text && !isReplyUnused) return null;
  const delayMs = Math.ceil(repeat.atMs - struck.atMs);
  return { words: ['delay', `${delayMs}ms`], strikesReply: true, needsWrite: false, delayMs };
}

/** Null if the fault struck what it was meant for. A kind that the test never had differs only in an ID that looks like a word. */
function missOf({ target, test }: Fault, struck: RecordedRequest): string | null {
  const kind = kindOfRequest(struck, test.shaper);
  if (kind !== target.kind && test.targets.some((other) => other.kind === kind))
    return `The fault struck ${describeRequest(struck, test.shaper)} instead.`;
  const isInVain = struck.answer?.how === 'empty' && target.request.answer?.how === 'served';
  return isInVain ? 'The fault struck when there was nothing to take.' : null;
}

/** Returns the rule by which the injected error counts as reported, if there is one. */
function reportIn(strike: Retry, callers: Callers): Exemption | null {
  const { repeat, run, fault, struck, usual } = strike;
  const passingOn = run.result === 'failed' ? passingOnIn(strike, callers) : null;
  if (passingOn !== null) return passingOn;
  // An application that logs the error and tries again claims to have recovered. Without an adapter, the same write may be of the next test.
  const sendings = (all: Requests): number => all.filter(({ digest }) => digest === struck.digest).length;
  const isRetried =
    repeat !== undefined &&
    (run.id !== null || sendings(run.recording.requests) > Math.max(1, ...usual.map(sendings)));
  if (isRetried || !hasPrinted(fault, run, struck)) return null;
  const printing = callers.isDirect(struck) ? 'own-request' : 'logged-error';
  if (run.result === 'failed') return printing === 'logged-error' && isRefusedAgain(strike) ? null : printing;
  // An error in another thread does not help a caller that the application keeps waiting.
  const mayWait =
    run.id === null ||
    (run.places === null ? HAS_THREADS.test(run.id.file) : callers.withHelpers.waitsInApplication);
  return mayWait || isRefusedAgain(strike) ? null : printing;
}

/** The second sending may be refused because of the first, like an XADD with a given ID. */
function resendIn({ later, repeat, write }: Retry): RecordedRequest | undefined {
  const again = repeat ?? later.find(({ digest }) => digest === write.digest);
  return again?.digest === write.digest && again.connection !== write.connection ? again : undefined;
}

/** A script first gets NOSCRIPT, and a transaction is refused in several parts. So it counts the batches that got READONLY. */
function isRefusedAgain({ later, fault, struck }: Retry): boolean {
  // A failover strikes all connections, and timing decides which of them writes next.
  const refused = [struck, ...later].filter((one) => REFUSAL.test(one.answer?.text ?? ''));
  const byConnection = [...groupBy(refused, ({ connection }) => connection).values()];
  return (
    fault.effect.words[0] === 'failover' &&
    byConnection.some((all) => all.some((one) => !isSameBatch(one, all[0])))
  );
}

function onlyReadsBack({ fault: { target, test }, write }: Retry): boolean {
  const [requests] = test.usual;
  const next = requests[requests.indexOf(target.request) + 1];
  return write.commands.every(takes) && (next === undefined || !next.isWrite || next.commands.every(takes));
}

function clientsPartIn(strike: Retry, remedy: Harm['remedy']): Harm['client'] {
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
function misleads({ appliedTwice, later, repeat, run, fault, struck, usual, write }: Retry): boolean {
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
  if (isConcurrent(fault.test)) return !usual.flat().some((one) => commandsOf(one) === next);
  return next !== nextIn(usual[0] ?? [], fault.target.request);
}

/** Returns a write that took the place of the struck one, and that the test does not send so often without faults. */
function substituteIn({ later, repeat, run, struck, usual }: Retry): RecordedRequest | undefined {
  if (later.some(({ digest }) => digest === struck.digest)) return undefined;
  const next = later.find(wasCarriedOut);
  if (
    repeat !== undefined ||
    !next?.isWrite ||
    next.answer?.how === 'empty' ||
    next.connection === struck.connection
  )
    return undefined;
  const countIn = (all: Requests): number =>
    all.filter((one) => commandsOf(one) === commandsOf(next) && !lacksScript(one)).length;
  return usual.every((all) => countIn(all) < countIn(run.recording.requests)) ? next : undefined;
}

/** The reply of a transaction does not show which of its commands found something. */
function hasTaken({ answer, commands, isTransaction }: RecordedRequest, test = takes): boolean {
  return answer?.how === 'served' && !isTransaction && commands.some(test);
}

function noteOn(strike: Retry): string | null {
  const { appliedTwice, isRewritten, fault, struck, write } = strike;
  const { shaper } = fault.test;
  if (write !== struck && appliedTwice === 'yes')
    return `Other writes were sent again too, which applied ${describeRequest(write, shaper)} twice.`;
  const substitute = substituteIn(strike);
  if (substitute)
    return `The write was not sent again. ${describeRequest(substitute, shaper)} followed instead.`;
  return fault.effect.strikesReply && hasTaken(struck) ? TAKEN : isRewritten ? REWRITTEN : null;
}

function remedyFor(kind: HarmKind, strike: Retry): Harm['remedy'] {
  const { later, repeat, run, fault, write } = strike;
  const hasElement = hasTaken(write) || hasTaken(write, reserves);
  if (kind === 'applied twice') return hasElement ? 'reserve' : 'once';
  if (fault.effect.words[0] === 'silence' && kind === 'hung' && repeat === undefined) return 'timeout';
  // The message of a later error may still name a NOSCRIPT that the client has handled.
  if (NO_SCRIPT.test(run.message ?? '') && unsentScriptIn(strike) !== undefined) return 'script';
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
    return kind === 'hung' && !hasContinued ? 'wake' : 'retry';
  // A script that succeeds once, and that the caller then keeps asking in vain, takes a lock.
  const refusals = later.filter((one) => commandsOf(one) === commandsOf(write) && !hasResult(one));
  if (
    write.commands.some(claims) ||
    (isScript(write) && /^(?:1|OK)$/.test(write.answer?.text ?? '') && refusals.length > 1)
  )
    return 'token';
  return again.answer?.text === write.answer?.text ? 'once' : 'reply';
}
