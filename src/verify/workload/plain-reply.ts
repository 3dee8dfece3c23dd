/** Brings replies into the form that a history has: that of RESP2, with only strings, integers and arrays. */
import { formatDouble } from '../../base/resp/double.js';
import { BytesReply, DoubleReply, MapReply, type Reply, SetReply } from '../../base/resp/reply.js';

export function plainReply(reply: Reply): Reply {
  if (typeof reply !== 'object' || reply === null) return reply;
  if (Array.isArray(reply)) return reply.map(plainReply);
  if (reply instanceof BytesReply) return reply.bytes.toString('latin1');
  if (reply instanceof DoubleReply) return formatDouble(reply.value);
  if (reply instanceof SetReply) return plainReply(reply.items);
  if (!(reply instanceof MapReply)) return reply;
  // Only the maps of streams have arrays as values, and only they stay pairs.
  const isOfStreams = reply.entries.some(([, value]) => Array.isArray(value));
  return plainReply(isOfStreams ? reply.entries : reply.entries.flat());
}
