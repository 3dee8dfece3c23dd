/** A reply in a few words, on one line. */
import {
  BytesReply,
  ErrorReply,
  MapReply,
  NULL_ARRAY,
  type Reply,
  SetReply,
  SimpleString,
  VerbatimReply,
} from './reply.js';

export function replyText(reply: Reply): string {
  if (reply === null || reply === NULL_ARRAY) return 'nil';
  if (reply instanceof ErrorReply) return `error ${reply.message}`;
  if (reply instanceof BytesReply) return reply.bytes.toString('latin1');
  if (reply instanceof SimpleString || reply instanceof VerbatimReply) return reply.text;
  if (reply instanceof MapReply) return `${reply.entries.length} fields`;
  const items = reply instanceof SetReply ? reply.items : reply;
  if (Array.isArray(items)) return `[${items.map(replyText).join(', ')}]`;
  return typeof reply === 'object' ? String(Object.values(reply)[0]) : String(reply);
}

const SHORT_BYTES_MAX = 160;
const SHORT_ITEMS_MAX = 4;

/** Like `replyText`, but its length and its cost are bounded. A long text or list ends with its size. */
export function shortReplyText(reply: Reply, bytesMax = SHORT_BYTES_MAX): string {
  const items = reply instanceof SetReply ? reply.items : reply instanceof MapReply ? reply.entries : reply;
  if (Array.isArray(items)) {
    const shown = bytesMax < SHORT_BYTES_MAX / SHORT_ITEMS_MAX ? [] : items.slice(0, SHORT_ITEMS_MAX);
    const texts = shown.map((item) => shortReplyText(item, bytesMax / SHORT_ITEMS_MAX));
    return `[${[...texts, ...(shown.length < items.length ? [`... ${items.length} items`] : [])].join(', ')}]`;
  }
  const length = reply instanceof BytesReply ? reply.bytes.length : null;
  const text = reply instanceof BytesReply ? reply.bytes.toString('latin1', 0, bytesMax) : replyText(reply);
  return (length ?? text.length) > bytesMax
    ? `${text.slice(0, bytesMax)}... ${length ?? text.length} bytes`
    : text;
}
