/** Compares a recorded response with that of the model. */
import {
  ErrorReply,
  MapReply,
  NULL_ARRAY,
  type Reply,
  SetReply,
  SimpleString,
} from '../../base/resp/reply.js';

/**
 * Treats values as equal if many clients do not distinguish them: a status and a string, a number and a
 * bigint, and the two kinds of null. An expected set or map matches an array in any order.
 */
export function sameReply(expected: Reply, recorded: Reply): boolean {
  if (expected === recorded) return true;
  const left = plain(expected);
  const right = plain(recorded);
  if (left === right) return true;
  if (left instanceof ErrorReply) return right instanceof ErrorReply && left.message === right.message;
  if (left instanceof SetReply) return isList(right) && hasMembers(right, left);
  if (left instanceof MapReply) return isList(right) && hasEntries(right, left);
  if (!isList(left) || !isList(right)) return false;
  return left.length === right.length && left.every((item, at) => sameReply(item, right[at] ?? null));
}

function hasMembers(list: readonly Reply[], { items }: SetReply): boolean {
  if (list.length !== items.length) return false;
  const members = new Set(list);
  return items.every((item) => members.has(item));
}

function hasEntries(list: readonly Reply[], { entries }: MapReply): boolean {
  if (list.length !== 2 * entries.length) return false;
  const values = new Map(list.flatMap((name, at) => (at % 2 === 0 ? [[name, list[at + 1]]] : [])));
  return entries.every(([name, value]) => values.get(name) === value);
}

function plain(reply: Reply): Reply {
  if (reply instanceof SimpleString) return reply.text;
  if (typeof reply === 'number') return Number.isInteger(reply) ? BigInt(reply) : reply;
  return reply === NULL_ARRAY ? null : reply;
}

function isList(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}
