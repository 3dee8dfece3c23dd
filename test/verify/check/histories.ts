/** Builds histories from short texts, and checks them by brute force. */

import type { Reply } from '../../../src/base/resp/reply.js';
import { formatReply } from '../../../src/base/text/reply-text.js';
import { checkHistory } from '../../../src/verify/check/check-history.js';
import { compileOperation } from '../../../src/verify/check/compiled-operation.js';
import type { HistoryCommand, Operation } from '../../../src/verify/check/history.js';
import { KeyValueModel } from '../../../src/verify/check/model/key-value-model.js';
import type { KeyState } from '../../../src/verify/check/model/values.js';
import { sameReply } from '../../../src/verify/check/same-reply.js';
import type { Violation } from '../../../src/verify/check/verdict.js';

/** `SET k v` is a single command, `SET a 1; INCR a` a transaction, and so is `SET k v;`. */
export function command(text: string): HistoryCommand {
  const commands = text
    .split(';')
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map((part) => part.split(' '));
  return text.includes(';')
    ? { kind: 'transaction', commands }
    : { kind: 'single', words: commands[0] ?? [] };
}

/** An operation with a known outcome. By default, each operation has its own client. */
export function known(
  text: string,
  invoked: number,
  completed: number,
  response: Reply,
  client = `c${invoked}`,
): Operation {
  return { client, command: command(text), invoked, completed, response };
}

/** An operation with an unknown outcome. */
export function unknown(text: string, invoked: number, client = `u${invoked}`): Operation {
  return { client, command: command(text), invoked, completed: null, response: null };
}

/**
 * Whether the responses can be explained by an order of the operations that respects real time. Operations
 * with an unknown outcome may be left out. Takes time factorial in the number of operations.
 */
export function isLinearizable(operations: readonly Operation[]): boolean {
  const compiled = operations.map(compileOperation);
  const keys = new Set(compiled.flatMap((each) => each.keys));
  const model = new KeyValueModel(new Map([...keys].map((key, number) => [key, number])));
  const tryFrom = (state: KeyState, rest: readonly (typeof compiled)[number][]): boolean => {
    if (rest.every(({ isKnown }) => !isKnown)) return true;
    const firstEnd = Math.min(...rest.map(({ source }) => source.completed ?? Number.POSITIVE_INFINITY));
    return rest.some((each) => {
      if (each.source.invoked > firstEnd) return false;
      const others = rest.filter((other) => other !== each);
      return [...model.possibleSteps(state, each.action)].some(
        (next) =>
          (!each.isKnown || sameReply(next.reply, each.source.response)) && tryFrom(next.state, others),
      );
    });
  };
  return tryFrom(model.init(), compiled);
}

/**
 * The responses that `suspect` could have had, as text, if all others are right. Takes time factorial in the number of
 * operations.
 */
export function possibleResponses(operations: readonly Operation[], suspect: Operation): ReadonlySet<string> {
  const compiled = operations.map(compileOperation);
  const keys = new Set(compiled.flatMap((each) => each.keys));
  const model = new KeyValueModel(new Map([...keys].map((key, number) => [key, number])));
  const found = new Set<string>();
  const tryFrom = (state: KeyState, rest: readonly (typeof compiled)[number][], response: Reply): void => {
    if (rest.every(({ isKnown }) => !isKnown)) found.add(formatReply(response));
    const firstEnd = Math.min(...rest.map(({ source }) => source.completed ?? Number.POSITIVE_INFINITY));
    for (const each of rest) {
      if (each.source.invoked > firstEnd) continue;
      const next = model.step(state, each.action);
      const isSuspect = each.source === suspect;
      if (!isSuspect && each.isKnown && !sameReply(next.reply, each.source.response)) continue;
      const others = rest.filter((other) => other !== each);
      tryFrom(next.state, others, isSuspect ? next.reply : response);
    }
  };
  tryFrom(model.init(), compiled, null);
  return found;
}

/** Throws unless the history is illegal. */
export function violationOf(...history: readonly Operation[]): Violation {
  const result = checkHistory(history);
  if (result.verdict !== 'Illegal') throw new Error(`the verdict is ${result.verdict}`);
  return result.violation;
}
