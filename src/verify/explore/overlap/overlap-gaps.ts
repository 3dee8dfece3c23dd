/** Says which calls could not be overlapped, and why. */
import { relative } from 'node:path';
import { formatCount } from '../../../base/text/count.js';
import type { Gap } from '../exploration.js';
import type { Baseline, BaselineTest } from '../record/baseline.js';
import { describeRequest, groupBy, isSameBatch, type Requests } from '../requests.js';
import type { TrialRequest } from '../run/trials.js';
import { keyOf, type Run } from '../suite/suite-run.js';
import {
  type CallPair,
  conflictsOf,
  type Direction,
  directionsOf,
  HOLDS_MAX,
  overlapsOf,
  sharedBatchesOf,
} from './pairs.js';

export const OVERLAP_RUNNERS: readonly string[] = ['node:test', 'vitest', 'jest'];

const NO_POINT =
  'Their call was not held between its requests, because it waits in an installed package, with callbacks, or in a file that was not transformed.';

/** The writes of a test that share a key with another of its batches. Without any, it has no pair. */
export function sharedWritesOf({ usual: [requests] }: BaselineTest): Requests {
  const byKey = groupBy(
    requests.flatMap((request) =>
      request.commands.flatMap(({ keys }) => keys.map((key) => ({ key, request }))),
    ),
    ({ key }) => key,
  );
  return [...byKey.values()].flatMap(([first, ...others]) =>
    others.some(({ request }) => !isSameBatch(request, first.request))
      ? ([first, ...others].find(({ request }) => request.isWrite)?.request ?? [])
      : [],
  );
}

/** One line for a report with the default effects, if a test may have a pair. */
export function overlapAdvice(
  { effects, only }: Pick<TrialRequest, 'effects' | 'only'>,
  { tests }: Baseline,
  runners: readonly string[],
): readonly string[] {
  const isByDefault = only === null && effects.some(({ isOncePerClient }) => isOncePerClient);
  const applies =
    runners.some((name) => OVERLAP_RUNNERS.includes(name)) &&
    tests.some((test) => sharedWritesOf(test).length > 0);
  return isByDefault && applies
    ? ['To look for races between different calls too, use --effects overlap.']
    : [];
}

/** `run` has measured the tests; it is null if no runner could. */
export function unmeasuredIn(tests: readonly BaselineTest[], run: Run | null): readonly Gap[] {
  return tests.flatMap((test) => {
    const reason = whyUnmeasured(test, run);
    return reason === null
      ? []
      : gapOf(test, sharedWritesOf(test), `No calls were overlapped, because ${reason}`);
  });
}

function whyUnmeasured({ id }: BaselineTest, run: Run | null): string | null {
  if (run === null || id === null) return 'that needs the tests of node:test, Vitest or Jest.';
  const measured = run.tests.get(keyOf(id));
  if (measured?.result !== 'passed')
    return `the test did not pass once its code was transformed. See ${run.summary.output}`;
  const file = measured.definedIn ?? id.file;
  if (!run.transformed?.has(file)) return `${relative('.', file)} could not be transformed.`;
  const whole = measured.bodies?.find((record) => record.type === 'whole');
  return whole === undefined ? null : `the body of the test has ${whole.reason}.`;
}

/** A call that sends several batches on the shared keys, but has no point between them. */
export function unheldIn(direction: Direction): readonly Gap[] {
  const { held, other, pair } = direction;
  const { length } = sharedBatchesOf(direction);
  const isHeldBetween = overlapsOf(direction).some(({ moment, number }) =>
    moment === 'request' ? number > 1 : number < length,
  );
  if (length < 2 || isHeldBetween) return [];
  return gapOf(pair.test, conflictsOf(held.requests, other.requests), NO_POINT);
}

export function gapOf({ named, shaper }: BaselineTest, requests: Requests, reason: string): readonly Gap[] {
  const writes = [...new Set(requests.map((one) => describeRequest(one, shaper)))];
  return writes.length === 0 ? [] : [{ test: named, writes, reason }];
}

export function longCallsIn(pairs: readonly CallPair[]): readonly string[] {
  const lines = pairs
    .flatMap((pair) => directionsOf(pair))
    .filter((direction) => sharedBatchesOf(direction).length >= HOLDS_MAX)
    .map(({ held, pair }) => `${relative('.', pair.body.file)}:${held.line}`);
  const places = [...new Set(lines)];
  return places.length === 0
    ? []
    : [
        `Only the first and last requests were held in ${formatCount(places.length, 'long call')}, such as ${places[0]}.`,
      ];
}
