/**
 * Judges an overlap by the two serial orders, as Line-Up does (Burckhardt and others, 2010). Only a lasting harm counts: a crash, a hang, or
 * later statements that see what neither order gives. What the two calls themselves return differs harmlessly too often.
 */
import type { PairRecord, StatementFailure } from '../adapters/overlap/protocol.js';
import type { Exemption } from '../exemptions.js';
import type { RunSummary } from '../exploration.js';
import { keyOf, type Run, type TestRun } from '../suite/suite-run.js';
import type { CallPair } from './pairs.js';

/** IDs and times differ from run to run. */
const VARYING = /[\w-]{24,}|\d{4}-\d\d-\d\dT[\d:.]+Z|\d{10,}/g;

/** The rule that clears an overlap or leaves it undecided, or else `harm`. */
export type Ruling = Exemption | 'harm';

/** What one order of a pair has led to. */
export interface Outcome {
  readonly run: TestRun;
  readonly summary: RunSummary;
  /** Null if the runner has ended the test first. */
  readonly record: PairRecord | null;
  readonly hasHung: boolean;
  /** The errors of the two calls themselves. */
  readonly errors: readonly StatementFailure[];
  /** An error that no statement has met, such as that of a promise which nobody awaits. */
  readonly uncaught: string | null;
  /** The failures after the pair, except those that only look at its results. */
  readonly later: readonly StatementFailure[];
}

/** Null if the test failed before it came to the pair. */
export function outcomeIn({ summary, tests }: Run, { calls, ofResults, test }: CallPair): Outcome | null {
  const run = tests.get(keyOf(test.id));
  if (run === undefined) return null;
  const record = run.bodies?.find((one): one is PairRecord => one.type === 'pair') ?? null;
  const hasHung = run.result === 'hung' || record?.hasHung === true;
  if (record === null && !hasHung) return null;
  const failures = record?.failures ?? [];
  return {
    run,
    summary,
    record,
    hasHung,
    errors: failures.filter(
      ({ kind, statement }) => kind !== 'assertion' && calls.some(({ at }) => at === statement),
    ),
    uncaught: run.result === 'failed' && !run.isAssertion ? run.message : null,
    later: failures.filter(({ statement }) => statement > calls[1].at && !ofResults.includes(statement)),
  };
}

/** Whether nothing tells it from the test as it is written, which passes. */
export function isUsual({ errors, hasHung, later, uncaught }: Outcome): boolean {
  return !hasHung && uncaught === null && errors.length + later.length === 0;
}

export function isSameOutcome(one: Outcome, other: Outcome): boolean {
  const textOf = ({ errors, hasHung, later, uncaught }: Outcome): string =>
    hasHung ? 'hung' : `${summaryOf(errors)} ${summaryOf(later)} ${uncaught !== null}`;
  return textOf(one) === textOf(other);
}

/** The other serial order is that of the test itself, which passes. */
export function judgeOverlap(overlapped: Outcome, reversed: Outcome): Ruling {
  const { errors, hasHung, later, record, uncaught } = overlapped;
  if (hasHung && reversed.hasHung) return 'serial-order';
  if (hasHung) return record?.hold?.wasCutShort ? 'waited' : 'harm';
  const crashes = errors.filter(({ kind }) => kind === 'crash');
  if (crashes.some((crash) => reversed.errors.every((error) => summaryOf([error]) !== summaryOf([crash]))))
    return 'harm';
  if (uncaught !== null && reversed.uncaught === null && !reversed.hasHung) return 'harm';
  // A call that has told its caller of a conflict leaves the later statements without what they expect.
  if (errors.length > 0 && summaryOf(errors) !== summaryOf(reversed.errors)) return 'own-error';
  const isSerial =
    later.length === 0 || (!reversed.hasHung && summaryOf(later) === summaryOf(reversed.later));
  return isSerial ? 'serial-order' : 'harm';
}

function summaryOf(failures: readonly StatementFailure[]): string {
  return failures
    .map(({ statement, text }) => `${statement} ${text.replaceAll(VARYING, '#')}`)
    .sort()
    .join('\n');
}
