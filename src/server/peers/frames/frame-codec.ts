/**
 * Frames between nodes as bytes: four bytes of length, one byte for the kind of frame, then its content.
 * Decoding is strict: bytes that are not exactly one frame are an error.
 */

import { readList, writeList } from '../../../base/bytes/composite-fields.js';
import { OutputBuffer, UNCOPIED_BYTES_MIN } from '../../../base/bytes/output-buffer.js';
import { MalformedBytesError, PayloadReader } from '../../../base/bytes/payload-reader.js';
import { countItems } from '../../../base/bytes/runs.js';
import { attempt } from '../../../base/errors/user-error.js';
import { isProcessIdentity, type ProcessIdentity } from '../../../base/host/identity.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type {
  Forward,
  ForwardGap,
  ForwardOrder,
  ForwardOutcome,
  ForwardReminder,
  ForwardReply,
  GroupMessage,
  ProgressAnswer,
  ReadReply,
  ReplicaMessage,
} from '../../replica/contract/replica-message.js';
import { packSighting, type Sighting, unpackSighting } from '../../replica/contract/sightings.js';
import { SUBSCRIPTION_KINDS, type SubscriberCount } from '../../replica/contract/subscriber-counts.js';
import { decodeReply, encodeReply } from '../../store/codec/reply-codec.js';
import { DamagedRecordError } from '../../wal/errors.js';
import type { Announcement } from '../cluster-version.js';
import { MalformedFrameError } from './malformed-frame-error.js';
import { decodeMessage, encodeMessage, readInteger, readRequestId } from './message-codec.js';
import { decodeNotice, encodeNotice } from './notice-codec.js';
import { decodePaxosMessage, encodePaxosMessage } from './paxos-message-codec.js';
import {
  decodeHeartbeats,
  decodeNews,
  decodeStream,
  encodeHeartbeats,
  encodeNews,
  encodeStream,
} from './shard-codec.js';
import { decodeSurveyMessage, encodeSurveyMessage } from './survey-codec.js';

/** The numbers are on the wire: never renumber, and never use 2 or 15 again. */
const RAFT = 1;
const FORWARD_REPLY = 3;
const PAXOS = 4;
const SURVEY = 5;
const PROGRESS_QUESTION = 6;
const PROGRESS_ANSWER = 7;
const ANNOUNCEMENT = 8;
// Only the nodes of a cluster with shards send these six.
const SHARD = 9;
const HEARTBEATS = 10;
const NEWS = 11;
const READ = 12;
const READ_REPLY = 13;
const STREAM = 14;
const FORWARD_REPLIES = 16;
const ORDERED_FORWARD = 17;
const ORDERED_FORWARD_BATCH = 18;
const FORWARD_GAP = 19;
const SUBSCRIBER_COUNT = 20;
const SIGHTING = 21;
const IDENTIFIED_FORWARD = 22;
const IDENTIFIED_FORWARD_BATCH = 23;
const FORWARD_REMINDER = 24;
const IDENTITY = 25;
// A frame with forwarded writes follows the generation.
const GENERATION = 26;
const NOTICE = 27;

const ANNOUNCEMENT_BYTES = 3;
/** The kinds of the frame and of the subscription, and the count. The name follows. */
const COUNT_HEAD_BYTES = 6;

const NOT_LEADER = 0;
const ANSWERED = 1;

export const FRAME_LENGTH_BYTES = 4;

/** Appends a frame. Neither this nor decoding needs the version of the protocol: a new layout has a new number. */
export function encodeFrame(output: OutputBuffer, frame: ReplicaMessage): void {
  const start = output.length;
  output.writeUint32(0);
  writeContent(output, frame);
  output.patchUint32(start, output.length - start - FRAME_LENGTH_BYTES);
}

/** One frame in a buffer of its own. */
export function encodedFrame(frame: ReplicaMessage): Buffer {
  const output = new OutputBuffer();
  encodeFrame(output, frame);
  return Buffer.concat(output.take());
}

/** A frame for the transport of the peer, which its replica never sees. */
export function encodeAnnouncement({ inForce, ready }: Announcement): Buffer {
  return frameOf(ANNOUNCEMENT, Buffer.of(ready, inForce));
}

/** Null for any other frame. `bytes` excludes the length prefix. */
export function decodeAnnouncement(bytes: Buffer): Announcement | null {
  if (bytes.length !== ANNOUNCEMENT_BYTES || bytes[0] !== ANNOUNCEMENT) return null;
  return { ready: bytes.readUInt8(1), inForce: bytes.readUInt8(2) };
}

/** Like an announcement, this frame is for the transport of the peer. */
export function encodeSubscriberCount({ kind, name, subscribers }: SubscriberCount): Buffer {
  const frame = Buffer.allocUnsafe(FRAME_LENGTH_BYTES + COUNT_HEAD_BYTES + name.length);
  let at = frame.writeUInt32LE(COUNT_HEAD_BYTES + name.length);
  at = frame.writeUInt8(SUBSCRIBER_COUNT, at);
  at = frame.writeUInt8(SUBSCRIPTION_KINDS.indexOf(kind), at);
  frame.write(name, frame.writeUInt32LE(subscribers, at), 'latin1');
  return frame;
}

/** Null for any other frame. `bytes` excludes the length prefix. */
export function decodeSubscriberCount(bytes: Buffer): SubscriberCount | null {
  if (bytes[0] !== SUBSCRIBER_COUNT || bytes.length < COUNT_HEAD_BYTES) return null;
  const kind = SUBSCRIPTION_KINDS[bytes.readUInt8(1)];
  if (kind === undefined) return null;
  return { kind, subscribers: bytes.readUInt32LE(2), name: bytes.toString('latin1', COUNT_HEAD_BYTES) };
}

/** This frame is for the transport too. */
export function encodeSighting(sighting: Sighting): Buffer {
  return frameOf(SIGHTING, Buffer.from(packSighting(sighting), 'latin1'));
}

/** Null for any other frame. `bytes` excludes the length prefix. */
export function decodeSighting(bytes: Buffer): Sighting | null {
  return bytes[0] === SIGHTING ? unpackSighting(bytes.toString('latin1', 1)) : null;
}

/** The process that sends on this connection: see `leader-deaths.ts`. */
export function encodeIdentity(identity: ProcessIdentity): Buffer {
  return frameOf(IDENTITY, Buffer.from(JSON.stringify(identity)));
}

/** Null for any other frame. `bytes` excludes the length prefix. */
export function decodeIdentity(bytes: Buffer): ProcessIdentity | null {
  if (bytes[0] !== IDENTITY) return null;
  const identity: unknown = attempt(() => JSON.parse(bytes.toString('utf8', 1)));
  return isProcessIdentity(identity) ? identity : null;
}

function frameOf(kind: number, content: Buffer): Buffer {
  const frame = Buffer.allocUnsafe(FRAME_LENGTH_BYTES + 1 + content.length);
  content.copy(frame, frame.writeUInt8(kind, frame.writeUInt32LE(1 + content.length)));
  return frame;
}

function writeContent(output: OutputBuffer, frame: ReplicaMessage): void {
  switch (frame.type) {
    case 'raft':
      output.writeByte(RAFT);
      encodeMessage(output, frame.message);
      return;
    case 'forward':
      writeForward(output, frame);
      return;
    case 'forwardGap':
    case 'forwardReminder':
      writeLoss(output, frame);
      return;
    case 'forwardReply':
    case 'readReply':
      writeOutcomes(output, frame);
      return;
    case 'progressQuestion':
      output.writeByte(PROGRESS_QUESTION);
      output.writeFloat64(frame.requestId);
      output.writeFloat64(frame.term);
      return;
    case 'progressAnswer':
      output.writeByte(PROGRESS_ANSWER);
      writeProgress(output, frame);
      return;
    case 'paxos':
      output.writeByte(PAXOS);
      encodePaxosMessage(output, frame.message);
      return;
    case 'survey':
      output.writeByte(SURVEY);
      encodeSurveyMessage(output, frame.message);
      return;
    case 'notice':
      output.writeByte(NOTICE);
      encodeNotice(output, frame.message);
      return;
    case 'shard':
      output.writeByte(SHARD);
      output.writeByte(frame.shard);
      writeContent(output, frame.message);
      return;
    case 'heartbeats':
      output.writeByte(HEARTBEATS);
      encodeHeartbeats(output, frame.messages);
      return;
    case 'news':
      output.writeByte(NEWS);
      encodeNews(output, frame.shards);
      return;
    case 'stream':
      output.writeByte(STREAM);
      encodeStream(output, frame);
      return;
    case 'read':
      output.writeByte(READ);
      output.writeFloat64(frame.requestId);
      output.writeByte(frame.isStale ? 1 : 0);
      output.writeLastingBytes(frame.payload);
      return;
  }
}

function writeForward(output: OutputBuffer, forward: Forward): void {
  const { count, generation, order, payload, requestId, term } = forward;
  if (generation !== undefined) {
    output.writeByte(GENERATION);
    output.writeFloat64(generation);
  }
  if (order.wantsIds)
    writeOrder(output, count === undefined ? IDENTIFIED_FORWARD : IDENTIFIED_FORWARD_BATCH, order);
  else writeOrder(output, count === undefined ? ORDERED_FORWARD : ORDERED_FORWARD_BATCH, order);
  output.writeFloat64(requestId);
  output.writeFloat64(term);
  // A retry stamps a new time into these bytes. That is harmless, since the node that proposes them stamps them anyway.
  output.writeLastingBytes(payload);
}

function writeLoss(output: OutputBuffer, frame: ForwardGap | ForwardReminder): void {
  if (frame.type === 'forwardGap') output.writeByte(FORWARD_GAP);
  else writeOrder(output, FORWARD_REMINDER, frame.order);
  output.writeFloat64(frame.requestId);
  output.writeFloat64(frame.type === 'forwardGap' ? frame.count : frame.term);
}

function writeOrder(output: OutputBuffer, kind: number, order: ForwardOrder): void {
  output.writeByte(kind);
  output.writeFloat64(order.incarnation);
  output.writeFloat64(order.firstOpen);
}

function readOrder(reader: PayloadReader, wantsIds: boolean): ForwardOrder {
  const incarnation = readRequestId(reader);
  const firstOpen = readRequestId(reader);
  return wantsIds ? { incarnation, firstOpen, wantsIds } : { incarnation, firstOpen };
}

function writeOutcomes(output: OutputBuffer, frame: ForwardReply | ReadReply): void {
  const following = frame.type === 'forwardReply' ? frame.following : undefined;
  output.writeByte(frame.type === 'readReply' ? READ_REPLY : following ? FORWARD_REPLIES : FORWARD_REPLY);
  output.writeFloat64(frame.requestId);
  if (following) output.writeCount(following.length);
  for (const outcome of [frame.reply, ...(following ?? [])]) {
    output.writeByte(outcome === null ? NOT_LEADER : ANSWERED);
    if (outcome !== null) encodeReply(output, outcome.value);
  }
}

function writeProgress(output: OutputBuffer, answer: ProgressAnswer): void {
  output.writeFloat64(answer.requestId);
  output.writeFloat64(answer.term);
  output.writeFloat64(answer.commitIndex);
  writeList(output, answer.matchIndexes, (sink, matchIndex) => sink.writeFloat64(matchIndex));
}

/**
 * The frame that `from` sent to `to`. `bytes` excludes the length prefix. Large parts of the message are
 * views of `bytes`; the rest may be reused afterwards. Throws MalformedFrameError, and nothing else.
 */
export function decodeFrame(bytes: Buffer, from: NodeId, to: NodeId): ReplicaMessage {
  try {
    return readFrame(new PayloadReader(bytes), from, to);
  } catch (error) {
    if (error instanceof MalformedBytesError) throw new MalformedFrameError(error.reason);
    if (error instanceof DamagedRecordError) throw new MalformedFrameError(error.message);
    throw error;
  }
}

function readFrame(reader: PayloadReader, from: NodeId, to: NodeId): ReplicaMessage {
  const kind = reader.readByte();
  switch (kind) {
    case RAFT:
      return { type: 'raft', message: decodeMessage(reader, from, to) };
    case PAXOS:
      return { type: 'paxos', message: decodePaxosMessage(reader, from, to) };
    case SURVEY:
      return { type: 'survey', message: decodeSurveyMessage(reader) };
    case NOTICE:
      return { type: 'notice', message: decodeNotice(reader) };
    case SHARD:
      return {
        type: 'shard',
        shard: reader.readByte(),
        message: readGroupMessage(reader.readByte(), reader),
      };
    case HEARTBEATS:
      return { type: 'heartbeats', messages: decodeHeartbeats(reader, from, to) };
    case NEWS:
      return { type: 'news', shards: decodeNews(reader) };
    default:
      return readGroupMessage(kind, reader);
  }
}

function readGroupMessage(kind: number, reader: PayloadReader): GroupMessage {
  switch (kind) {
    case ORDERED_FORWARD:
    case ORDERED_FORWARD_BATCH:
    case IDENTIFIED_FORWARD:
    case IDENTIFIED_FORWARD_BATCH: {
      const order = readOrder(reader, kind >= IDENTIFIED_FORWARD);
      const isBatch = kind === ORDERED_FORWARD_BATCH || kind === IDENTIFIED_FORWARD_BATCH;
      return readForward(reader, order, isBatch);
    }
    case GENERATION:
      return readWithGeneration(reader);
    case FORWARD_REMINDER: {
      const order = readOrder(reader, true);
      const requestId = readRequestId(reader);
      const term = readInteger(reader);
      reader.expectEnd();
      return { type: 'forwardReminder', requestId, term, order };
    }
    case FORWARD_GAP: {
      const gap = {
        type: 'forwardGap',
        requestId: readRequestId(reader),
        count: readInteger(reader),
      } as const;
      reader.expectEnd();
      return gap;
    }
    case FORWARD_REPLY:
      return { type: 'forwardReply', requestId: readRequestId(reader), ...readOutcomes(reader, null) };
    case FORWARD_REPLIES:
      return {
        type: 'forwardReply',
        requestId: readRequestId(reader),
        ...readOutcomes(reader, reader.readCount()),
      };
    case PROGRESS_QUESTION: {
      const requestId = readRequestId(reader);
      const term = readInteger(reader);
      reader.expectEnd();
      return { type: 'progressQuestion', requestId, term };
    }
    case PROGRESS_ANSWER:
      return readProgress(reader);
    case READ:
      return {
        type: 'read',
        requestId: readRequestId(reader),
        isStale: reader.readByte() === 1,
        payload: readRest(reader),
      };
    case STREAM:
      return decodeStream(reader);
    case READ_REPLY:
      return { type: 'readReply', requestId: readRequestId(reader), ...readOutcomes(reader, null) };
    default:
      throw new MalformedFrameError('unknown frame kind');
  }
}

function readWithGeneration(reader: PayloadReader): Forward {
  const generation = readInteger(reader);
  const kind = reader.readByte();
  const message = kind === GENERATION ? null : readGroupMessage(kind, reader);
  if (message?.type !== 'forward') throw new MalformedFrameError('no writes follow the generation');
  return Object.assign(message, { generation });
}

function readForward(reader: PayloadReader, order: ForwardOrder, isBatch: boolean): Forward {
  const forward = {
    type: 'forward',
    requestId: readRequestId(reader),
    term: readInteger(reader),
    order,
    payload: readRest(reader),
  } as const;
  return isBatch ? { ...forward, count: countCommands(forward.payload) } : forward;
}

/**
 * A small view would keep a whole chunk of the socket in memory. A large one fills most of its chunk anyway.
 */
function readRest(reader: PayloadReader): Uint8Array {
  const bytes = reader.bytes.subarray(reader.position);
  return bytes.length < UNCOPIED_BYTES_MIN ? Buffer.from(bytes) : bytes;
}

function readProgress(reader: PayloadReader): ProgressAnswer {
  const requestId = readRequestId(reader);
  const term = readInteger(reader);
  const commitIndex = readInteger(reader);
  const matchIndexes = readList(reader, readInteger);
  reader.expectEnd();
  return { type: 'progressAnswer', requestId, term, commitIndex, matchIndexes };
}

function countCommands(run: Uint8Array): number {
  const count = countItems(run, 0, run.length) ?? 0;
  if (count === 0) throw new MalformedFrameError('its writes are no run');
  return count;
}

/** The rest of a frame. Allocates only for outcomes that are present, whatever count is declared. */
function readOutcomes(reader: PayloadReader, more: number | null): Pick<ForwardReply, 'following' | 'reply'> {
  const reply = readOutcome(reader);
  const following: ForwardOutcome[] = [];
  while (following.length < (more ?? 0)) following.push(readOutcome(reader));
  reader.expectEnd();
  return more === null ? { reply } : { reply, following };
}

function readOutcome(reader: PayloadReader): ForwardOutcome {
  const outcome = reader.readByte();
  if (outcome !== NOT_LEADER && outcome !== ANSWERED) throw new MalformedFrameError('unknown outcome');
  return outcome === NOT_LEADER ? null : { value: decodeReply(reader) };
}
