/** The result of checking a history, as JSON. */

import { replyToJson } from '../../../base/text/reply-text.js';
import type { Operation } from '../../../verify/check/history.js';
import type { ExactTimes } from '../../../verify/check/history-clock.js';
import type { CheckResult, Violation } from '../../../verify/check/verdict.js';
import type { FileReport } from './history-file.js';

/** Only the end of longer lists is included, to keep the output small. */
const OPERATIONS_MAX = 1000;

/** The format is described in docs/reference/history-format.md. */
export function checkToJson({ result, exactTimes, failed, unanswered, timeMs }: FileReport): unknown {
  const common = { verdict: result.verdict, ...result.tally, failed, unanswered, timeMs: Math.round(timeMs) };
  if (result.verdict === 'Unknown') return { ...common, exceeded: result.exceeded };
  return result.verdict === 'Ok'
    ? common
    : { ...common, violation: violationToJson(result.violation, exactTimes) };
}

const EXIT_CODES: Readonly<Record<CheckResult['verdict'], number>> = { Ok: 0, Illegal: 1, Unknown: 2 };

export function exitCodeOf({ result }: FileReport): number {
  return EXIT_CODES[result.verdict];
}

export function violationToJson(
  { keys, prefix, prefixEnd, isShortest, placed, unplaced }: Violation,
  exact: ExactTimes = new Map(),
): unknown {
  const toJson = (operation: Operation): Record<string, unknown> => operationToJson(operation, exact);
  return {
    keyCount: keys.length,
    keys: keys.slice(0, OPERATIONS_MAX).map(replyToJson),
    ...timeToJson('prefixEnd', prefixEnd, exact),
    isShortest,
    prefixOperations: prefix.length,
    prefix: prefix.slice(-OPERATIONS_MAX).map(toJson),
    placedOperations: placed.length,
    placed: placed.slice(-OPERATIONS_MAX).map(toJson),
    unplacedOperations: unplaced.length,
    unplaced: unplaced
      .slice(0, OPERATIONS_MAX)
      .map(({ operation, expected }) => ({ ...toJson(operation), expected: replyToJson(expected) })),
  };
}

function operationToJson(
  { client, command, invoked, completed, response }: Operation,
  exact: ExactTimes,
): Record<string, unknown> {
  const words = (list: readonly string[]): unknown => list.map(replyToJson);
  return {
    client,
    ...(command.kind === 'single'
      ? { command: words(command.words) }
      : { commands: command.commands.map(words) }),
    ...timeToJson('invoked', invoked, exact),
    ...timeToJson('completed', completed, exact),
    ...(completed === null ? {} : { response: replyToJson(response) }),
  };
}

/** A time with more digits than a number holds is repeated as text. */
function timeToJson(name: string, time: number | null, exact: ExactTimes): Record<string, unknown> {
  const text = time === null ? undefined : exact.get(time);
  return text === undefined ? { [name]: time } : { [name]: Number(text), [`${name}Exact`]: text };
}
