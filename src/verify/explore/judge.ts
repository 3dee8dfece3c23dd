/** Decides what harm a fault has done in a test, if any, and which remedy fits. */
import { kindOfRequest, type RecordedRequest } from '../../contracts/recording/recording.js';
import { type Retry, retryIn } from './applied-twice.js';
import type { Attempt, Effect, Harm } from './exploration.js';
import type { Step } from './plan.js';
import {
  claims,
  describeRequest,
  isSameBatch,
  onlyDeletes,
  reserves,
  takes,
  wasCarriedOut,
} from './requests.js';
import type { TestRun } from './suite-run.js';
import { type Aim, struckIn } from './targets.js';

export const REMEDIES = {
  once: 'Choose an ID for the operation before the first try. In one script, store that ID with SET NX, and write only if it was new. Most job queues do this for a job with an ID.',
  reserve:
    'Move the element to a list of this worker with LMOVE, and do not let the client resend that. After an error, look in that list before you take another.',
  token:
    'Store a value that only this caller has. If the key is taken, read it: your own value means that your first try succeeded.',
  reply:
    'The repeat gets another reply than the first try. In one script, store the reply under an ID of the operation, and give a repeat the stored reply.',
  retry:
    'The application neither reported the error nor recovered from it. Pass the error on, or make the write safe to repeat and try again.',
  reconnect:
    'The client stays with the former master. After READONLY, close the connection, and send the refused write on a new one.',
  script: 'A new master knows no scripts. After NOSCRIPT, send the text of the script with EVAL.',
  timeout:
    'Give the client a timeout for replies that closes the connection: socketTimeout in ioredis, socket_timeout in redis-py.',
} as const;

export interface Damage extends Pick<Retry, 'repeat' | 'resent' | 'write'> {
  readonly harm: Harm;
  readonly struck: RecordedRequest;
  readonly remedy: keyof typeof REMEDIES;
}

export interface Judgement extends Pick<Attempt, 'appliedTwice' | 'note' | 'outcome' | 'passedOnError'> {
  readonly damage: Damage | null;
}

/** How clients word a connection that has closed or gone silent, and the refusals of a former master. */
const CONNECTION_ERROR =
  /Connection(?:Error|Lost|Reset)|(?:connection|socket)(?: is| was| has been)? (?:closed?|lost|reset)|closed the connection|ECONNRESET|EPIPE|EOFError|MaxRetriesPerRequest|Stream isn't writeable|client is (?:closed|offline)|Command timed out|Timeout reading from|Socket timeout|Redis(?:Client)?::\w*TimeoutError/i;
const REFUSAL = /READONLY|ReadOnlyError|read only replica|EXECABORT|UNBLOCKED/;
const NO_SCRIPT = /NOSCRIPT|No matching script/;
const SERVER_ERROR = /\b50[0234]\b/;
const ASSERTION = /assert|expect/i;

const TAKEN = 'The lost reply had an element that is now gone.';
const REWRITTEN =
  'One more such write followed than without faults, with other arguments. If that was a retry, both took effect.';

/** `usual`: the requests of the test in comparable runs without faults. */
export function judge(
  step: Step,
  aim: Aim,
  run: TestRun,
  usual: readonly (readonly RecordedRequest[])[],
): Judgement {
  const { effect, test } = step;
  const { requests } = run.recording;
  const outcome = run.result === 'skipped' ? 'passed' : run.result;
  const struck = run.hasStruck ? struckIn(requests, aim, effect) : undefined;
  const harmless = { outcome, appliedTwice: 'no', passedOnError: false, note: null, damage: null } as const;
  if (struck === undefined) {
    if (outcome !== 'passed')
      return { ...harmless, note: run.hasStruck ? null : 'No fault struck, so the cause is another.' };
    return run.hasStruck
      ? harmless
      : { ...harmless, outcome: 'never struck', note: 'The command did not send it in this run.' };
  }
  const miss = missOf(step, struck);
  if (miss !== null && outcome === 'passed') return { ...harmless, outcome: 'never struck', note: miss };
  const retry = retryIn({
    requests,
    struck,
    hasChangedTwice: run.hasChangedTwice,
    usual,
    shaper: test.shaper,
  });
  const { appliedTwice } = retry;
  const later = requests.slice(requests.indexOf(struck) + 1).filter((one) => !isSameBatch(one, struck));
  const isTaken = effect.strikesReply && struck.answer?.how === 'served' && struck.commands.some(takes);
  const passedOnError =
    outcome === 'failed' && appliedTwice !== 'yes' && hasPassedOn(step, run, struck, later);
  const failure = outcome === 'passed' || passedOnError ? null : outcome === 'hung' ? 'hung' : 'wrong result';
  const harm = appliedTwice === 'yes' ? 'applied twice' : failure;
  return {
    outcome,
    appliedTwice,
    passedOnError,
    note: miss ?? noteOn(step, retry, struck, isTaken),
    damage: harm && { ...retry, harm, struck, remedy: remedyFor(harm, step, retry, later, run) },
  };
}

/** If the client's retry seems to have hidden the fault, all that is left of it is this delay. Otherwise null. */
export function mereDelayIn({ harm, repeat, struck, write }: Damage): Effect | null {
  if (harm === 'applied twice' || repeat === undefined) return null;
  if (wasCarriedOut(write) && repeat.answer?.text !== write.answer?.text) return null;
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

/** Whether the test failed only because the injected error reached it. Reporting an error is no bug. */
function hasPassedOn(
  { effect, test }: Step,
  { id, message, printed, recording }: TestRun,
  struck: RecordedRequest,
  later: readonly RecordedRequest[],
): boolean {
  const [type = '', errorName = ''] = effect.words;
  if (type === 'lose-write') return later.length === 0;
  // What follows on a broken connection was sent before the client knew of that.
  const hasStopped = later.every(
    ({ connection }) => connection === struck.connection && type.startsWith('lose'),
  );
  if (id === null) {
    // A runner without an adapter prints the error, and continues with its next test.
    const sendings = (all: readonly RecordedRequest[]): number =>
      all.filter(({ digest }) => digest === struck.digest).length;
    const isRetried = sendings(recording.requests) > Math.max(1, ...test.usual.map(sendings));
    return hasStopped || (!isRetried && errorsIn(printed, struck) > errorsIn(test.printed, struck));
  }
  if (message === null) return hasStopped;
  if (CONNECTION_ERROR.test(message) || REFUSAL.test(message)) return true;
  // Some clients show the text of an error without its code.
  if (
    type === 'error' &&
    [errorName, struck.answer?.text.slice(-20) ?? errorName].some((text) => message.includes(text))
  )
    return true;
  // The application may have put the error into its own words, and cleaned up.
  if (!ASSERTION.test(message))
    return hasStopped || later.every((one) => one.digest !== struck.digest && onlyDeletes(one));
  // It may also have returned a failure, which is only wrong if the write has happened after all.
  return hasStopped && (!wasCarriedOut(struck) || SERVER_ERROR.test(message));
}

/** Counts the lines that name an error which a fault can cause. */
function errorsIn(printed: string, { answer }: RecordedRequest): number {
  const refusal = answer?.how === 'refused' ? answer.text.slice(-20) : '';
  return printed
    .split('\n')
    .filter(
      (line) =>
        CONNECTION_ERROR.test(line) || REFUSAL.test(line) || (refusal !== '' && line.includes(refusal)),
    ).length;
}

function noteOn(
  { test }: Step,
  { appliedTwice, isRewritten, write }: Retry,
  struck: RecordedRequest,
  isTaken: boolean,
): string | null {
  if (write !== struck && appliedTwice === 'yes')
    return `The client also sent other writes again, which applied ${describeRequest(write, test.shaper)} twice.`;
  return isTaken ? TAKEN : isRewritten ? REWRITTEN : null;
}

function remedyFor(
  harm: Harm,
  { effect }: Step,
  { repeat, write }: Retry,
  later: readonly RecordedRequest[],
  { message }: TestRun,
): Damage['remedy'] {
  const [type] = effect.words;
  const hasTaken =
    wasCarriedOut(write) && write.commands.some((command) => takes(command) || reserves(command));
  if (harm === 'applied twice') return hasTaken ? 'reserve' : 'once';
  if (type === 'silence' && harm === 'hung' && repeat === undefined) return 'timeout';
  if (NO_SCRIPT.test(message ?? '')) return 'script';
  const isRefusedAgain = later.some(
    (one) => one.connection === write.connection && REFUSAL.test(one.answer?.text ?? ''),
  );
  if (type === 'failover' && isRefusedAgain) return 'reconnect';
  if (hasTaken) return 'reserve';
  const again = repeat ?? later.find(({ digest }) => digest === write.digest);
  if (again === undefined || !wasCarriedOut(write)) return 'retry';
  if (write.commands.some(claims)) return 'token';
  return again.answer?.text === write.answer?.text ? 'once' : 'reply';
}
