/** What the JavaScript adapters say about an error. It may come from another context or be a copy, so `instanceof` does not tell its kind. */
import { inspect, stripVTControlCharacters } from 'node:util';

/** The classes of node:assert, Chai, should, Vitest, Jest and Sinon. Jest uses `ErrorWithStack` for `expect.assertions`. */
const ASSERTION_CLASS =
  /^(AssertionError|JestAssertionError|JestExtendError|ErrorWithStack|AssertError|ExpectationError)$/;
/** These libraries also fail with a plain `Error`, so the frame that has created it tells. */
const ASSERTION_LIBRARY = /\/node_modules\/(expect|expect\.js|@vitest\/(expect|snapshot)|supertest)\//;

export function isAssertion(error: unknown): boolean {
  const { name, constructor: type, matcherResult, diff, stack } = Object(error);
  if (ASSERTION_CLASS.test(name) || ASSERTION_CLASS.test(type?.name)) return true;
  // Jest and Vitest attach these to the failures of snapshots and of custom matchers.
  if (matcherResult !== undefined || typeof diff === 'string') return true;
  const origin = /^\s+at .*/m.exec(String(stack))?.[0] ?? '';
  return name === 'Error' && ASSERTION_LIBRARY.test(origin);
}

/** The error and each of its causes, on a line of its own. */
export function describeError(error: unknown): string {
  const chain = new Set([error]);
  for (const one of chain) if (Object(one).cause) chain.add(Object(one).cause);
  return stripVTControlCharacters([...chain].map(lineOf).join('\n'));
}

function lineOf(error: unknown): string {
  const { name = 'Error', message, constructor: type } = Object(error);
  if (typeof message !== 'string') return `Error: ${typeof error === 'string' ? error : inspect(error)}`;
  return `${name === 'Error' && type?.name && type.name !== 'Object' ? type.name : name}: ${message}`;
}
