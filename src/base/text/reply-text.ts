/** Formats any reply of a node, like redis-cli or as JSON. */
import { formatDouble } from '../resp/double.js';
import {
  type BinaryString,
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  NULL_ARRAY,
  PushReply,
  type Reply,
  SetReply,
  SimpleString,
  VerbatimReply,
} from '../resp/reply.js';
import { toBytes, toText } from './binary-text.js';
import { type FormatValue, toPrintable, toReadable, visible } from './printable.js';

/** Has no final line break. Collections take several lines. */
export function formatReply(reply: Reply, indent = '', format: FormatValue = toPrintable): string {
  if (reply === null || reply === NULL_ARRAY) return '(nil)';
  if (typeof reply === 'string') return format(reply).replaceAll('\n', `\n${indent}`);
  if (reply instanceof BytesReply) return formatReply(textOf(reply), indent, format);
  if (typeof reply === 'number' || typeof reply === 'bigint') return `(integer) ${reply}`;
  if (typeof reply === 'boolean') return reply ? '(true)' : '(false)';
  if (reply instanceof SimpleString) return visible(toReadable(reply.text));
  if (reply instanceof ErrorReply) return `(error) ${visible(toReadable(reply.message))}`;
  if (reply instanceof DoubleReply) return `(double) ${reply.value}`;
  if (reply instanceof VerbatimReply) return visibleLines(reply.text);
  if (reply instanceof MapReply) return formatMap(reply, indent, format);
  return formatList(
    reply instanceof SetReply || reply instanceof PushReply ? reply.items : reply,
    indent,
    format,
  );
}

/** What `redis-cli --raw` prints, without the final line break: the bare values at any depth, one on each line. */
export function rawReply(reply: Reply): BinaryString {
  if (reply === null || reply === NULL_ARRAY) return '';
  if (typeof reply === 'boolean') return reply ? '1' : '0';
  if (typeof reply !== 'object') return String(reply);
  if (reply instanceof BytesReply) return textOf(reply);
  if (reply instanceof SimpleString || reply instanceof VerbatimReply) return reply.text;
  if (reply instanceof ErrorReply) return `${reply.message}\n`;
  if (reply instanceof DoubleReply) return formatDouble(reply.value);
  if (reply instanceof MapReply) return rawReply(reply.entries);
  return (reply instanceof SetReply || reply instanceof PushReply ? reply.items : reply)
    .map(rawReply)
    .join('\n');
}

/** Some commands answer with a report in a plain string. This marks it as text, so that it is printed as lines. */
export function withLines(command: readonly BinaryString[], reply: Reply): Reply {
  const isReport = /^(?:cluster (?:nodes|info)|memory (?:doctor|malloc-stats))$/i.test(
    command.slice(0, 2).join(' '),
  );
  return isReport && typeof reply === 'string' ? new VerbatimReply(reply) : reply;
}

/**
 * Integers beyond 2^53 become strings, bytes that are not UTF-8 become `{"base64": …}`, and maps with text
 * keys become objects.
 */
export function replyToJson(reply: Reply): unknown {
  if (reply === null || reply === NULL_ARRAY) return null;
  if (typeof reply === 'string') return toText(reply) ?? { base64: toBytes(reply).toString('base64') };
  if (reply instanceof BytesReply) return replyToJson(textOf(reply));
  if (typeof reply === 'bigint') return String(reply);
  if (typeof reply === 'number' || typeof reply === 'boolean') return reply;
  if (reply instanceof SimpleString) return toReadable(reply.text);
  if (reply instanceof ErrorReply) return { error: toReadable(reply.message) };
  if (reply instanceof DoubleReply) return Number.isFinite(reply.value) ? reply.value : String(reply.value);
  if (reply instanceof VerbatimReply) return replyToJson(reply.text);
  if (reply instanceof MapReply) return mapToJson(reply);
  const items = reply instanceof SetReply || reply instanceof PushReply ? reply.items : reply;
  return items.map(replyToJson);
}

function textOf({ bytes }: BytesReply): BinaryString {
  return bytes.toString('latin1');
}

/** For text that keeps its line breaks, such as the reply to INFO. */
export function visibleLines(value: BinaryString): string {
  const text = toText(value);
  return text === null ? toPrintable(value) : visible(text.replaceAll('\r\n', '\n'));
}

function formatList(items: readonly Reply[], indent: string, format: FormatValue): string {
  if (items.length === 0) return '(empty array)';
  const width = String(items.length).length;
  return items
    .map((item, position) => {
      const label = `${String(position + 1).padStart(width)}) `;
      return label + formatReply(item, indent + ' '.repeat(label.length), format);
    })
    .join(`\n${indent}`);
}

function formatMap({ entries }: MapReply, indent: string, format: FormatValue): string {
  if (entries.length === 0) return '(empty map)';
  return entries
    .map(([name, value]) => {
      const label = `${formatReply(name)}: `;
      const isLong = typeof value === 'object' && value !== null;
      const inner = `${indent}   `;
      const text = formatReply(value, inner, format);
      return isLong && text.includes('\n') ? `${label}\n${inner}${text}` : label + text;
    })
    .join(`\n${indent}`);
}

function mapToJson({ entries }: MapReply): unknown {
  const named = entries.every(([name]) => typeof name === 'string' && toText(name) !== null);
  if (!named) return entries.map(([name, value]) => [replyToJson(name), replyToJson(value)]);
  return Object.fromEntries(entries.map(([name, value]) => [replyToJson(name), replyToJson(value)]));
}
