/** Parses and checks the arguments of LOCK and FENCE, for every engine. */

import {
  LOCK_NAME_BYTES_MAX,
  LOCK_TTL_MS_MAX,
  LOCK_TTL_MS_MIN,
  LOCK_VALUE_BYTES_MAX,
  LOCK_WAIT_MS_MAX,
  TOKEN_FLOOR_MAX,
} from '../../../base/resp/lock-limits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { Requester } from '../../store/command.js';
import { parseInteger } from '../../store/commands/integers.js';
import { SYNTAX_ERROR } from '../../store/errors.js';
import { Refusal, refuse } from '../../store/refusal.js';

export interface AcquireRequest {
  readonly type: 'acquire';
  readonly name: BinaryString;
  readonly owner: BinaryString;
  readonly ttlMs: number;
  readonly value: BinaryString;
  /** At most `ttlMs`. Null if the owner does not join the queue. */
  readonly waitMs: number | null;
}

export interface ObserveRequest {
  readonly type: 'observe';
  readonly name: BinaryString;
  /** 0 stands for no holder. */
  readonly token: number;
  readonly waitMs: number;
}

export type LockRequest =
  | AcquireRequest
  | ObserveRequest
  | { readonly type: 'renew' | 'release'; readonly name: BinaryString; readonly owner: BinaryString }
  | { readonly type: 'break'; readonly name: BinaryString; readonly token: number | null }
  | { readonly type: 'info'; readonly name: BinaryString }
  /** `shard`: the one that the connection has selected, if any. */
  | { readonly type: 'list'; readonly isProbe?: boolean; readonly shard?: ShardId | undefined }
  | { readonly type: 'fence'; readonly name: BinaryString; readonly token: number }
  /** All later tokens must exceed `token`. The reply is at least that, and at least every token so far. */
  | { readonly type: 'floor'; readonly token: number };

/** The name of the command is in upper case, and the number of its arguments fits its description. */
export function parseLockRequest(words: readonly BinaryString[]): LockRequest | ErrorReply {
  try {
    if (words[0] === 'FENCE') return { type: 'fence', name: nameIn(words[1]), token: tokenIn(words[2]) };
    return parseSubcommand(upperCase(words[1] ?? ''), words.slice(2));
  } catch (thrown) {
    if (thrown instanceof Refusal) return thrown.reply;
    throw thrown;
  }
}

function parseSubcommand(subcommand: string, words: readonly BinaryString[]): LockRequest {
  const [first, second, third] = words;
  switch (subcommand) {
    case 'ACQUIRE':
      return parseAcquire(words);
    case 'RENEW':
      return { type: 'renew', name: nameIn(first), owner: ownerIn(second) };
    case 'RELEASE':
      return { type: 'release', name: nameIn(first), owner: ownerIn(second) };
    case 'BREAK':
      if (third !== undefined) refuse(SYNTAX_ERROR);
      return { type: 'break', name: nameIn(first), token: second === undefined ? null : tokenIn(second) };
    case 'INFO':
      return { type: 'info', name: nameIn(first) };
    case 'OBSERVE':
      return { type: 'observe', name: nameIn(first), token: tokenIn(second), waitMs: waitIn(third) };
    case 'FLOOR':
      if (second !== undefined) refuse(SYNTAX_ERROR);
      return { type: 'floor', token: integerIn(first ?? '0', 'the floor of tokens', 0, TOKEN_FLOOR_MAX) };
    default:
      return subcommand === 'LIST' ? { type: 'list' } : refuse(SYNTAX_ERROR);
  }
}

function parseAcquire([name, owner, ttl, ...options]: readonly BinaryString[]): AcquireRequest {
  const ttlMs = integerIn(
    ttl,
    'the time to live of a lock in milliseconds',
    LOCK_TTL_MS_MIN,
    LOCK_TTL_MS_MAX,
  );
  let value = '';
  let waitMs: number | null = null;
  for (let at = 0; at < options.length; at += 2) {
    const option = upperCase(options[at] ?? '');
    const argument = options[at + 1] ?? refuse(SYNTAX_ERROR);
    if (option === 'VALUE') value = textIn(argument, 'the value of a lock', 0, LOCK_VALUE_BYTES_MAX);
    else if (option === 'WAIT') waitMs = Math.min(waitIn(argument), ttlMs);
    else refuse(SYNTAX_ERROR);
  }
  return { type: 'acquire', name: nameIn(name), owner: ownerIn(owner), ttlMs, value, waitMs };
}

function nameIn(word = ''): BinaryString {
  return textIn(word, 'the name of a lock', 1, LOCK_NAME_BYTES_MAX);
}

function ownerIn(word = ''): BinaryString {
  return textIn(word, 'the owner of a lock', 1, LOCK_NAME_BYTES_MAX);
}

function tokenIn(word: BinaryString | undefined): number {
  return integerIn(word, 'a token', 0, Number.MAX_SAFE_INTEGER);
}

function waitIn(word: BinaryString | undefined): number {
  return integerIn(word, 'the time to wait in milliseconds', 0, LOCK_WAIT_MS_MAX);
}

function textIn(word: BinaryString, subject: string, bytesMin: number, bytesMax: number): BinaryString {
  if (word.length >= bytesMin && word.length <= bytesMax) return word;
  return refuse(
    new ErrorReply(`ERR ${subject} must have ${bytesMin} to ${bytesMax} bytes, not ${word.length}`),
  );
}

function integerIn(
  word: BinaryString | undefined,
  subject: string,
  minimum: number,
  maximum: number,
): number {
  const integer = parseInteger(word ?? '');
  if (integer !== null && integer >= minimum && integer <= maximum) return Number(integer);
  return refuse(new ErrorReply(`ERR ${subject} must be an integer from ${minimum} to ${maximum}`));
}

/** What an engine does for LOCK and FENCE. */
export interface Locks {
  /** Calls `answer` exactly once. The returned function ends a wait as if its time were up. */
  run(request: LockRequest, answer: (reply: Reply) => void, requester?: Requester): () => void;
}
