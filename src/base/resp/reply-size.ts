/** How many bytes a reply takes once encoded. A reply that repeats a few shared values can be huge. */

import { countStep } from '../progress/work-meter.js';
import {
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  NestedMapReply,
  PushReply,
  type Reply,
  SetReply,
  SharedPushReply,
  SimpleString,
  VerbatimReply,
} from './reply.js';

/** The longest header with its line break, and the line break after the text. */
export const FRAME_BYTES = 26;
const DOUBLE_LINE_BYTES_MAX = 27;

/** A quick estimate that is never less than the encoded length. Entries of the log depend on it, so it must not change. */
export function replyBytesMax(reply: Reply): number {
  countStep();
  if (typeof reply === 'string') return FRAME_BYTES + reply.length;
  if (typeof reply !== 'object' || reply === null || reply instanceof DoubleReply) return 2 * FRAME_BYTES;
  if (reply instanceof BytesReply) return FRAME_BYTES + reply.bytes.length;
  if (reply instanceof SimpleString || reply instanceof VerbatimReply) return FRAME_BYTES + reply.text.length;
  if (reply instanceof ErrorReply) return FRAME_BYTES + reply.message.length;
  if (reply instanceof MapReply) return sum(reply.entries);
  if (reply instanceof SharedPushReply) {
    reply.bytesMax ??= sum(reply.items);
    return reply.bytesMax;
  }
  return sum(reply instanceof SetReply || reply instanceof PushReply ? reply.items : reply);
}

function sum(items: readonly Reply[]): number {
  let bytes = FRAME_BYTES;
  for (const item of items) bytes += replyBytesMax(item);
  return bytes;
}

/** The encoded length in the protocol version that needs more. Fractions and rare kinds of replies count as the longest possible. */
export function replyBytes(reply: Reply): number {
  countStep();
  if (typeof reply === 'string') return bulkBytes(reply.length);
  if (typeof reply === 'number') return lineBytes(reply);
  if (reply === null) return lineBytes(-1);
  if (reply instanceof SimpleString) return reply.text.length + 3;
  if (reply instanceof BytesReply) return bulkBytes(reply.bytes.length);
  if (reply instanceof DoubleReply) return scoreBytes(reply.value);
  if (reply instanceof SetReply) return replyBytes(reply.items);
  if (reply instanceof NestedMapReply) return replyBytes(reply.entries);
  if (reply instanceof MapReply) {
    const { entries } = reply;
    return entries.reduce(
      (bytes, [key, value]) => bytes + replyBytes(key) + replyBytes(value),
      lineBytes(2 * entries.length),
    );
  }
  if (!Array.isArray(reply)) return replyBytesMax(reply);
  return reply.reduce((bytes: number, item: Reply) => bytes + replyBytes(item), lineBytes(reply.length));
}

export function bulkBytes(length: number): number {
  return lineBytes(length) + length + 2;
}

/** In RESP3, that includes the array around the score and its member. */
export function scoreBytes(score: number): number {
  return lineBytes(2) + (Number.isSafeInteger(score) ? lineBytes(score) : DOUBLE_LINE_BYTES_MAX);
}

/** An integer, or the header of a text or an array. */
export function lineBytes(integer: number): number {
  let bytes = integer < 0 ? 5 : 4;
  for (let rest = Math.abs(integer); rest >= 10; rest /= 10) bytes += 1;
  return bytes;
}
