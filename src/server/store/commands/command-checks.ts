/** Checks that commands of clients and scripts must pass before they reach the store or the log. */

import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import type { CommandSpecification } from '../../../base/resp/catalog/specification.js';
import { checkPattern } from '../../../base/resp/glob.js';
import { KEY_BYTES_MAX, PATTERN_REST_BYTES_MAX } from '../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Words } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { scanOptionsIn } from './scan.js';

/** The glob patterns among the arguments, by command. PSUBSCRIBE has stricter limits of its own, and checks them itself. */
const PATTERNS = new Map<string, (words: Words) => Words>([
  ['KEYS', (words) => words.slice(1)],
  ['SCAN', (words) => matchOption(words, 2)],
  ['HSCAN', (words) => matchOption(words, 3)],
  ['SSCAN', (words) => matchOption(words, 3)],
  ['ZSCAN', (words) => matchOption(words, 3)],
  ['PUBSUB', (words) => (upperCase(words[1] ?? '').endsWith('CHANNELS') ? words.slice(2) : [])],
  ['CONFIG', (words) => (upperCase(words[1] ?? '') === 'GET' ? words.slice(2) : [])],
  ['COMMAND', (words) => (upperCase(words[1] ?? '') === 'LIST' ? words.slice(4) : [])],
]);

const TOO_MANY_PATTERNS = new ErrorReply(
  `ERR the patterns of one command may have at most ${PATTERN_REST_BYTES_MAX} bytes in total; split it up`,
);

/** Null, or the error if a key is too long or a pattern too expensive. */
export function checkSizes(
  specification: CommandSpecification,
  commandArguments: readonly BinaryString[],
): ErrorReply | null {
  const findPatterns = PATTERNS.get(specification.name);
  const refusal = findPatterns === undefined ? null : checkPatterns(findPatterns(commandArguments));
  if (refusal !== null) return refusal;
  let longest = 0;
  for (const argument of commandArguments) longest = Math.max(longest, argument.length);
  if (longest <= KEY_BYTES_MAX) return null;
  const tooLong = keysOf(specification.description, commandArguments).find(
    (key) => key.length > KEY_BYTES_MAX,
  );
  if (tooLong === undefined) return null;
  return new ErrorReply(`ERR a key of ${tooLong.length} bytes is too long; the limit is ${KEY_BYTES_MAX}`);
}

/** As in Redis, only the last MATCH counts. */
function matchOption(words: Words, firstOption: number): Words {
  const pattern = scanOptionsIn(words.slice(firstOption)).findLast(([name]) => name === 'MATCH')?.[1];
  return pattern === undefined ? [] : [pattern];
}

function checkPatterns(patterns: Words): ErrorReply | null {
  // An empty pattern is work, too.
  const bytes = patterns.reduce((sum, { length }) => sum + Math.max(1, length), 0);
  if (patterns.length > 1 && bytes > PATTERN_REST_BYTES_MAX) return TOO_MANY_PATTERNS;
  return patterns.map(checkPattern).find((refusal) => refusal !== null) ?? null;
}
