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

/** An awaited statement of a test, as it ran without an overlap. */
export interface Call extends Statement, MeasuredStatement {
  /** Its place in the body. */
  readonly at: number;
  readonly requests: Requests;
}

export interface CallPair extends Pick<StatementPair, 'ofResults'> {
  readonly test: BaselineTest;
  readonly body: TestBody;
  /** In the order of the test. */
  readonly calls: readonly [Call, Call];
  /** From the start of the first call to the end of the body. */
  readonly restMs: number;
}

export interface Overlap extends Pick<OverlapName, 'moment' | 'number'> {
  readonly pair: CallPair;
  readonly held: Call;
  readonly other: Call;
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
      const callAt = (at: number): Call => {
        const times = statements[at] as MeasuredStatement;
        const own = requests.filter(
          (one) => wasCarriedOut(one) && one.atMs >= times.startMs && one.atMs <= times.endMs,
        );
        return { ...(body.statements[at] as Statement), ...times, at, requests: own };
      };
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
export function sharedBatchesOf(held: Call, other: Call): Requests {
  return conflictsOf(held.requests, other.requests).filter((one, at, all) => {
    const previous = all[at - 1];
    return previous === undefined || !isSameBatch(previous, one);
  });
}

/**
 * A call is held before each request that conflicts with the other call, and after the last reply. For the keys, the reply to one request
 * is the same moment as the next request, so it is tried only where the code has no point before that.
 */
export function overlapsOf(pair: CallPair): readonly Overlap[] {
  const [first, second] = pair.calls;
  return (
    [
      [first, second],
      [second, first],
    ] as const
  ).flatMap(([held, other]) => {
    const batches = sharedBatchesOf(held, other);
    const holds = batches.flatMap((request, at) => {
      const [previous, next] = [batches[at - 1], batches[at + 1]];
      const before = pointBefore(held, request, previous);
      const after = next && pointBefore(held, next, request) ? undefined : pointAfter(held, request);
      const common = { pair, held, other, request, number: at + 1 };
      return [
        ...(before ? [{ ...common, moment: 'request' as const, point: before }] : []),
        ...(after ? [{ ...common, moment: 'reply' as const, point: after }] : []),
      ];
    });
    return holds.length > HOLDS_MAX ? [...holds.slice(0, HOLDS_MAX - 2), ...holds.slice(-2)] : holds;
  });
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
