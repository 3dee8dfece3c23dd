/** What simulated clients ask of a cluster, and what they make of the replies. */

import type { Random } from '../../../../base/random/random.js';
import { ErrorReply, isError, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import { ViolationError } from '../../violation.js';
import type { Ledger, Way, Write } from '../ledger.js';

const APPEND_SCRIPT = "return redis.call('APPEND', KEYS[1], ARGV[1])";

export interface Command {
  readonly words: readonly string[];
  /** How long it may take on purpose. */
  readonly waitMs?: number;
  /** Takes its reply, which may be an error. Throws `ViolationError`. */
  answered(reply: Reply): void;
}

/** Commands that are sent together, and again together. Each sending has tokens of its own. */
export type Request = (way: Way) => readonly Command[];

export function writing(ledger: Ledger, isScript = false): Request {
  return (way) => {
    const write = ledger.write(way);
    const words = isScript ? ['EVAL', APPEND_SCRIPT, '1'] : ['APPEND'];
    return [
      { words: [...words, ledger.key, write.token], answered: (reply) => settle(ledger, write, reply) },
    ];
  };
}

export function reading(ledger: Ledger): Request {
  return (way) => {
    const read = ledger.read(way);
    const answered = (reply: Reply): void => {
      if (!(reply instanceof ErrorReply)) ledger.answered(read, lengthIn(reply, way));
    };
    return [{ words: ['STRLEN', ledger.key], answered }];
  };
}

export function transaction(ledger: Ledger): Request {
  return (way) => {
    const first = ledger.write(way);
    const writes = [first, ledger.write(way, first)];
    const executed = (reply: Reply): void => {
      for (const [at, write] of writes.entries())
        settle(ledger, write, Array.isArray(reply) ? reply[at] : reply);
    };
    return [
      expecting(way, ['MULTI'], 'OK'),
      ...writes.map(({ token }) => expecting(way, ['APPEND', ledger.key, token], 'QUEUED')),
      { words: ['EXEC'], answered: executed },
    ];
  };
}

/** A node answers it at once, so it overtakes earlier requests unless the replies are kept in order. */
export function echoing(random: Random, bytes: number): Request {
  const text = String(random.integer(0, 1e9)).padEnd(bytes, '.');
  return (way) => [expecting(way, ['ECHO', text], text)];
}

/** Any mix of the others. Paxos has no transactions. */
export function anyRequest(ledger: Ledger, random: Random, hasTransactions: boolean): Request {
  if (random.chance(0.6)) return writing(ledger, random.chance(0.1));
  if (random.chance(0.5)) return reading(ledger);
  return hasTransactions && random.chance(0.5) ? transaction(ledger) : echoing(random, 1);
}

export function expecting(way: Way, words: readonly string[], text: string): Command {
  return {
    words,
    answered(reply) {
      if (reply instanceof ErrorReply || text === (reply instanceof SimpleString ? reply.text : reply))
        return;
      throw new ViolationError(
        'replies are true',
        `${way.name} got the reply to another command for ${words[0]}`,
      );
    },
  };
}

function settle(ledger: Ledger, write: Write, reply: Reply): void {
  if (reply instanceof ErrorReply) write.outcome = isError(reply, 'UNKNOWNOUTCOME') ? 'unknown' : 'refused';
  else ledger.answered(write, lengthIn(reply, write.way));
}

function lengthIn(reply: Reply, way: Way): number {
  if (typeof reply === 'number') return reply;
  throw new ViolationError(
    'replies are true',
    `${way.name} got the reply to another command instead of a length`,
  );
}
