/** Formats a Redis reply: with quotes and types like redis-cli, or raw. Ends with a line break. */
import {
  MapReply,
  NULL_ARRAY,
  PushReply,
  type Reply,
  SetReply,
  VerbatimReply,
} from '../../../base/resp/reply.js';
import { toBytes } from '../../../base/text/binary-text.js';
import type { FormatValue } from '../../../base/text/printable.js';
import { formatReply } from '../../../base/text/reply-text.js';
import type { Mode } from './settings.js';

export function formatRedisReply(reply: Reply, mode: Mode, format?: FormatValue): string | Uint8Array {
  return mode === 'raw' ? Buffer.concat([...rawParts(reply)]) : `${formatReply(reply, '', format)}\n`;
}

/** The unchanged bytes, with each item of a list, even a nested one, on its own line. */
function* rawParts(reply: Reply): Generator<Uint8Array> {
  if (reply instanceof MapReply) for (const entry of reply.entries) yield* rawParts(entry);
  else if (reply instanceof SetReply || reply instanceof PushReply) yield* rawParts(reply.items);
  else if (Array.isArray(reply)) for (const item of reply as readonly Reply[]) yield* rawParts(item);
  else yield Buffer.concat([rawBytes(reply), Buffer.from('\n')]);
}

function rawBytes(reply: Reply): Uint8Array {
  if (typeof reply === 'string') return toBytes(reply);
  if (reply instanceof VerbatimReply) return toBytes(reply.text);
  if (reply === null || reply === NULL_ARRAY) return Buffer.alloc(0);
  return Buffer.from(formatReply(reply).replace(/^\((?:integer|double)\) /, ''));
}
