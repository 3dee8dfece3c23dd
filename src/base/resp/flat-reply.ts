/** A reply as a client of RESP2 receives it. */
import { formatDouble } from './double.js';
import {
  BytesReply,
  DoubleReply,
  MapReply,
  NestedMapReply,
  NULL_ARRAY,
  type Reply,
  SetReply,
} from './reply.js';

/** Maps and sets become arrays, and doubles strings. */
export function flatReply(reply: Reply): Reply {
  if (typeof reply !== 'object') return reply === NULL_ARRAY ? null : reply;
  if (Array.isArray(reply)) return reply.map(flatReply);
  if (reply instanceof MapReply) {
    return flatReply(reply instanceof NestedMapReply ? reply.entries : reply.entries.flat());
  }
  if (reply instanceof SetReply) return flatReply(reply.items);
  if (reply instanceof DoubleReply) return formatDouble(reply.value);
  return reply instanceof BytesReply ? reply.bytes.toString('latin1') : reply;
}
