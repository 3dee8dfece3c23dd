/** Compares a recorded response with that of the model. */
import { ErrorReply, NULL_ARRAY, type Reply, SimpleString } from '../../base/resp/reply.js';

/**
 * Treats values as equal if many clients do not distinguish them: a status and a string, a number and a
 * bigint, and the two kinds of null.
 */
export function sameReply(expected: Reply, recorded: Reply): boolean {
  if (expected === recorded) return true;
  const left = plain(expected);
  const right = plain(recorded);
  if (left === right) return true;
  if (left instanceof ErrorReply) return right instanceof ErrorReply && left.message === right.message;
  if (!isList(left) || !isList(right)) return false;
  return left.length === right.length && left.every((item, at) => sameReply(item, right[at] ?? null));
}

function plain(reply: Reply): Reply {
  if (reply instanceof SimpleString) return reply.text;
  if (typeof reply === 'number') return Number.isInteger(reply) ? BigInt(reply) : reply;
  return reply === NULL_ARRAY ? null : reply;
}

function isList(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}
