/** Finds the pairs of calls in a measured test, and the moments at which one of them is held while the other runs. */
import type { RecordedRequest } from '../../../contracts/recording/recording.js';
import type {
  BodyRecord,
  HoldPoint,
  MeasuredStatement,
  Statement,
  StatementPair,
  TestBody,
} from '../adapters/overlap/protocol.js';
import type { OverlapName } from '../exploration.js';
import type { BaselineTest } from '../record/baseline.js';
import { groupBy, hasEffect, isSameBatch, isScript, type Requests, wasCarriedOut } from '../requests.js';

type Measured = Extract<BodyRecord, { type: 'measured' }>;

/** Of a call with more batches on the shared keys, the first ones and the last are tried. */
export const HOLDS_MAX = 6;
/** With these methods, clients send commands of other names. */
const SENDING_METHOD = /^(?:exec|eval|evalsha|call|sendCommand)$/i;

type MeasuredCall = MeasuredStatement & { readonly requests: Requests };

/** An awaited statement of a test, as it ran without an overlap. */
export interface Call extends Statement, MeasuredCall {
  /** Its place in the body. */
  readonly at: number;
}

export interface CallPair extends Pick<StatementPair, 'ofResults'> {
  readonly test: BaselineTest;
  readonly body: TestBody;
  /** In the order of the test. */
  readonly calls: readonly [Call, Call];
  /** From the start of the first call to the end of the body. */
  readonly restMs: number;
}

/** A pair, of which one call begins and is held. */
export interface Direction {
  readonly pair: CallPair;
  readonly held: Call;
  readonly other: Call;
}

export interface Overlap extends Direction, Pick<OverlapName, 'moment' | 'number'> {
  readonly point: HoldPoint;
  /** The request of `held` that waits, or whose reply does. */
  readonly request: RecordedRequest;
}

/** A body that runs several times in one test is overlapped the first time. */
export function pairsOf(
  test: BaselineTest,
  records: readonly BodyRecord[],
  requests: Requests,
): readonly CallPair[] {
  const measured = records.filter((record): record is Measured => record.type === 'measured');
  return [...groupBy(measured, ({ body }) => `${body.file}:${body.line}`).values()].flatMap(
    ([{ body, statements }]) => {
      const callAt = (at: number): Call =>
        callOf(body, at, { ...(statements[at] as MeasuredStatement), requests });
      return body.pairs.flatMap(({ first, ofResults, second }): CallPair | [] => {
        const calls = [callAt(first), callAt(second)] as const;
        const restMs = (statements.at(-1)?.endMs ?? 0) - calls[0].startMs;
        const isPair =
          !calls.some(isOwnCommand) && conflictsOf(calls[0].requests, calls[1].requests).length > 0;
        return isPair ? { test, body, calls, ofResults, restMs } : [];
      });
    },
  );
}

/** `requests` are all of the test. */
function callOf(body: TestBody, at: number, { requests, ...measured }: MeasuredCall): Call {
  const own = requests.filter(
    (one) => wasCarriedOut(one) && one.atMs >= measured.startMs && one.atMs <= measured.endMs,
  );
  return { ...(body.statements[at] as Statement), ...measured, at, requests: own };
}

/** If the second call begins, it may take another path. `moved` is what it has done in the reverse order, once that is known. */
export function directionsOf(pair: CallPair, moved?: MeasuredCall): readonly Direction[] {
  const [first, second] = pair.calls;
  return [
    { pair, held: first, other: second },
    { pair, held: moved === undefined ? second : callOf(pair.body, second.at, moved), other: first },
  ];
}

/** A command that the test itself sends, to prepare or to check something, is no operation of the application. */
function isOwnCommand({ methods, points, requests }: Call): boolean {
  const names = requests.flatMap(({ commands }) => commands.map(({ name }) => name));
  return (
    points.length === 0 &&
    methods.some((method) => SENDING_METHOD.test(method) || names.includes(method.toUpperCase()))
  );
}

/** Those of `requests` whose order against one of `others` can matter. */
export function conflictsOf(requests: Requests, others: Requests): Requests {
  const keysOf = ({ commands }: RecordedRequest): readonly string[] => commands.flatMap(({ keys }) => keys);
  const mayWriteAnyKey = (one: RecordedRequest): boolean =>
    one.isWrite &&
    keysOf(one).length === 0 &&
    (isScript(one) || one.commands.some((command) => hasEffect(command, 'flushes')));
  const [used, written] = [others, others.filter(({ isWrite }) => isWrite)].map(
    (some) => new Set(some.flatMap(keysOf)),
  );
  const isAnyWritten = others.some(mayWriteAnyKey);
  return requests.filter((one) =>
    mayWriteAnyKey(one)
      ? isAnyWritten || used?.size !== 0
      : keysOf(one).some((key) => isAnyWritten || (one.isWrite ? used : written)?.has(key)),
  );
}

/** The batches of `held` that conflict with `other`, each by its first such request. */
export function sharedBatchesOf({ held, other }: Direction): Requests {
  return conflictsOf(held.requests, other.requests).filter((one, at, all) => {
    const previous = all[at - 1];
    return previous === undefined || !isSameBatch(previous, one);
  });
}

/**
 * A call is held before each request that conflicts with the other call, and after the last reply. For the keys, the reply to one request
 * is the same moment as the next request, so it is tried only where the code has no point before that.
 */
export function overlapsOf(direction: Direction): readonly Overlap[] {
  const { held, pair } = direction;
  const batches = sharedBatchesOf(direction);
  const holds = batches.flatMap((request, at) => {
    const [previous, next] = [batches[at - 1], batches[at + 1]];
    const before = pointBefore(held, request, previous);
    const after = next && pointBefore(held, next, request) ? undefined : pointAfter(held, request);
    const common = { ...direction, request, number: at + 1 };
    return [
      ...(before ? [{ ...common, moment: 'request' as const, point: before }] : []),
      ...(after ? [{ ...common, moment: 'reply' as const, point: after }] : []),
    ];
  });
  // At its ends, a call gives a serial order in Redis. Only other data can differ then, and a later statement would have to see that.
  const isSeenLater = pair.body.statements.some(
    (_, at) => at > pair.calls[1].at && !pair.ofResults.includes(at),
  );
  const wanted = isSeenLater
    ? holds
    : holds.filter(({ moment, request }) => request !== held.requests.at(moment === 'request' ? 0 : -1));
  return wanted.length > HOLDS_MAX ? [...wanted.slice(0, HOLDS_MAX - 2), ...wanted.slice(-2)] : wanted;
}

/** The last point is the nearest to the client, so holding there splits the least of the code that runs without a break. */
function pointBefore(
  { points }: Call,
  request: RecordedRequest,
  previous?: RecordedRequest,
): HoldPoint | undefined {
  const sinceMs = previous?.answer?.atMs ?? 0;
  return points.findLast(({ atMs, side }) => side === 'before' && atMs >= sinceMs && atMs <= request.atMs);
}

function pointAfter({ points }: Call, { answer }: RecordedRequest): HoldPoint | undefined {
  return points.find(({ atMs, side }) => side === 'after' && answer !== null && atMs >= answer.atMs);
}

export function nameOfOverlap({ held, moment, number, other }: Overlap): OverlapName {
  return { heldLine: held.line, otherLine: other.line, moment, number };
}
