/** How many bytes a reply takes once encoded. A reply that repeats a few shared values can be huge. */

import { countStep } from '../work/work-meter.js';
import {
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  PushReply,
  type Reply,
  SetReply,
  SharedPushReply,
  SimpleString,
  VerbatimReply,
} from './reply.js';

/** The longest header with its line break, and the line break after the text. */
export const FRAME_BYTES = 26;

/** Never less than the encoded length, and little more. */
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
