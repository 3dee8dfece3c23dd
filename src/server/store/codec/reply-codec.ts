/**
 * Replies as bytes between nodes, in the log and in snapshots. The Redis protocol is not suitable: neither version distinguishes all kinds
 * of replies, and a follower answers each client in the version that the client chose.
 */

import { readList } from '../../../base/bytes/composite-fields.js';
import { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import type { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { countStep } from '../../../base/progress/work-meter.js';
import {
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  NestedMapReply,
  NULL_ARRAY,
  PairsReply,
  PushReply,
  type Reply,
  SetReply,
  SimpleString,
  VerbatimReply,
} from '../../../base/resp/reply.js';
import { invariant } from '../../../protocols/consensus/invariant.js';

/** How deeply replies may be nested. */
const REPLY_DEPTH_MAX = 16;
const BIG_INTEGER = /^-?\d{1,19}$/;

/** The numbers are on the wire and on disk: never renumber. */
const TAGS = {
  null: 0,
  nullArray: 1,
  false: 2,
  true: 3,
  text: 4,
  integer: 5,
  bigInteger: 6,
  simple: 7,
  error: 8,
  double: 9,
  verbatim: 10,
  array: 11,
  set: 12,
  push: 13,
  map: 14,
  pairs: 15,
  nestedMap: 16,
} as const;

/** Throws for a reply that `decodeReply` would reject, since the peer would close the connection over it. */
export function encodeReply(output: OutputBuffer, reply: Reply, depth = 0): void {
  countStep();
  invariant(depth <= REPLY_DEPTH_MAX, 'a reply is nested too deeply');
  if (typeof reply === 'string') writeText(output, TAGS.text, reply);
  else if (typeof reply === 'number') writeInteger(output, reply);
  else if (typeof reply === 'bigint') writeBigInteger(output, String(reply));
  else if (typeof reply === 'boolean') output.writeByte(reply ? TAGS.true : TAGS.false);
  else if (reply === null) output.writeByte(TAGS.null);
  else if (reply === NULL_ARRAY) output.writeByte(TAGS.nullArray);
  else encodeObject(output, reply, depth);
}

/** Each new buffer would allocate a slab, and so many of those would cause full garbage collections. */
const shared = new OutputBuffer();

/** One reply, in pieces that never change. */
export function encodedReply(reply: Reply): readonly Buffer[] {
  // A script may have been stopped while its reply was encoded.
  shared.truncate(0);
  encodeReply(shared, reply);
  return shared.take();
}

function encodeObject(output: OutputBuffer, reply: Extract<Reply, object>, depth: number): void {
  if (reply instanceof BytesReply) {
    output.writeByte(TAGS.text);
    output.writeCount(reply.bytes.length);
    output.writeLastingBytes(reply.bytes);
  } else if (reply instanceof SimpleString) writeText(output, TAGS.simple, reply.text);
  else if (reply instanceof ErrorReply) writeText(output, TAGS.error, reply.message);
  else if (reply instanceof VerbatimReply) writeText(output, TAGS.verbatim, reply.text);
  else if (reply instanceof DoubleReply) {
    output.writeByte(TAGS.double);
    output.writeFloat64(reply.value);
  } else if (reply instanceof SetReply) writeItems(output, TAGS.set, reply.items, depth);
  else if (reply instanceof PushReply) writeItems(output, TAGS.push, reply.items, depth);
  else if (reply instanceof PairsReply) writePairs(output, TAGS.pairs, reply, depth);
  else if (reply instanceof NestedMapReply) writePairs(output, TAGS.nestedMap, reply, depth);
  else if (reply instanceof MapReply) writePairs(output, TAGS.map, reply, depth);
  else writeItems(output, TAGS.array, reply, depth);
}

function writeText(output: OutputBuffer, tag: number, text: string): void {
  output.writeByte(tag);
  output.writeString(text);
}

function writeInteger(output: OutputBuffer, value: number): void {
  invariant(Number.isSafeInteger(value), () => `${value} is not an integer reply`);
  output.writeByte(TAGS.integer);
  output.writeFloat64(value);
}

function writeBigInteger(output: OutputBuffer, digits: string): void {
  invariant(BIG_INTEGER.test(digits), () => `${digits} is not an integer reply`);
  writeText(output, TAGS.bigInteger, digits);
}

function writeItems(output: OutputBuffer, tag: number, items: readonly Reply[], depth: number): void {
  output.writeByte(tag);
  output.writeCount(items.length);
  for (const item of items) encodeReply(output, item, depth + 1);
}

function writePairs(output: OutputBuffer, tag: number, { entries }: MapReply, depth: number): void {
  output.writeByte(tag);
  output.writeCount(2 * entries.length);
  for (const pair of entries) for (const item of pair) encodeReply(output, item, depth + 1);
}

/** The reply at the reader's position. Throws `MalformedBytesError`. */
export function decodeReply(reader: PayloadReader, depth = 0): Reply {
  countStep();
  if (depth > REPLY_DEPTH_MAX) return reader.fail('its reply is nested too deeply');
  switch (reader.readByte()) {
    case TAGS.null:
      return null;
    case TAGS.nullArray:
      return NULL_ARRAY;
    case TAGS.false:
      return false;
    case TAGS.true:
      return true;
    case TAGS.text:
      return reader.readString();
    case TAGS.integer:
      return readInteger(reader);
    case TAGS.bigInteger:
      return readBigInteger(reader);
    case TAGS.simple:
      return new SimpleString(reader.readString());
    case TAGS.error:
      return new ErrorReply(reader.readString(), 'received');
    case TAGS.double:
      return new DoubleReply(reader.readFloat64());
    case TAGS.verbatim:
      return new VerbatimReply(reader.readString());
    case TAGS.array:
      return readItems(reader, depth);
    case TAGS.set:
      return new SetReply(readItems(reader, depth));
    case TAGS.push:
      return new PushReply(readItems(reader, depth));
    case TAGS.map:
      return new MapReply(readPairs(reader, depth));
    case TAGS.pairs:
      return new PairsReply(readPairs(reader, depth));
    case TAGS.nestedMap:
      return new NestedMapReply(readPairs(reader, depth));
    default:
      return reader.fail('unknown kind of reply');
  }
}

function readInteger(reader: PayloadReader): number {
  const value = reader.readFloat64();
  if (Number.isSafeInteger(value)) return value;
  return reader.fail(`${value} is not an integer`);
}

function readBigInteger(reader: PayloadReader): bigint {
  const digits = reader.readString();
  if (!BIG_INTEGER.test(digits)) return reader.fail('invalid number in its reply');
  return BigInt(digits);
}

function readItems(reader: PayloadReader, depth: number): Reply[] {
  return readList(reader, () => decodeReply(reader, depth + 1));
}

function readPairs(reader: PayloadReader, depth: number): (readonly [Reply, Reply])[] {
  const items = readItems(reader, depth);
  if (items.length % 2 === 1) return reader.fail('a map in its reply lacks a value');
  const pairs: (readonly [Reply, Reply])[] = [];
  for (let at = 0; at < items.length; at += 2) {
    countStep();
    pairs.push([items[at] ?? null, items[at + 1] ?? null]);
  }
  return pairs;
}
