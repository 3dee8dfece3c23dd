/**
 * Frames between nodes as bytes: four bytes of length, one byte for the kind of frame, then its content.
 * Decoding is strict: bytes that are not exactly one frame are an error.
 */

import { OutputBuffer, UNCOPIED_BYTES_MIN } from '../../../../base/bytes/output-buffer.js';
import { MalformedBytesError, PayloadReader } from '../../../../base/bytes/payload-reader.js';
import { FORMATS } from '../../../../contracts/versions/formats.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type {
  ForwardReply,
  GroupMessage,
  ProgressAnswer,
  ReplicaMessage,
} from '../../../replica/replica-message.js';
import { DamagedRecordError } from '../../../wal/errors.js';
import type { Announcement } from '../cluster-version.js';
import { MalformedFrameError } from './malformed-frame-error.js';
import { decodeMessage, encodeMessage, readInteger } from './message-codec.js';
import { decodePaxosMessage, encodePaxosMessage } from './paxos-message-codec.js';
import { decodeReply, encodeReply } from './reply-codec.js';
import {
  decodeHeartbeats,
  decodeNews,
  decodeStream,
  encodeHeartbeats,
  encodeNews,
  encodeStream,
} from './shard-codec.js';
import { decodeSurveyMessage, encodeSurveyMessage } from './survey-codec.js';

/** The numbers are on the wire: never renumber. */
const RAFT = 1;
const FORWARD = 2;
const FORWARD_REPLY = 3;
const PAXOS = 4;
const SURVEY = 5;
const PROGRESS_QUESTION = 6;
const PROGRESS_ANSWER = 7;
const ANNOUNCEMENT = 8;
// Only the nodes of a cluster with shards send these.
const SHARD = 9;
const HEARTBEATS = 10;
const NEWS = 11;
const READ = 12;
const READ_REPLY = 13;
const STREAM = 14;
const ANNOUNCEMENT_BYTES = 3;

const NOT_LEADER = 0;
const ANSWERED = 1;

export const FRAME_LENGTH_BYTES = 4;

/** Appends a frame for a peer that reads this version of the protocol. Decoding needs no version: a new layout has a new number. */
export function encodeFrame(output: OutputBuffer, frame: ReplicaMessage, protocol: number): void {
  const start = output.length;
  output.writeUint32(0);
  writeContent(output, frame, protocol);
  output.patchUint32(start, output.length - start - FRAME_LENGTH_BYTES);
}

/** One frame in a buffer of its own. */
export function encodedFrame(frame: ReplicaMessage, protocol: number = FORMATS.peerProtocol.version): Buffer {
  const output = new OutputBuffer();
  encodeFrame(output, frame, protocol);
  return Buffer.concat(output.take());
}

/** A frame for the transport of the peer, which its replica never sees. */
export function encodeAnnouncement({ inForce, ready }: Announcement): Buffer {
  const output = new OutputBuffer();
  output.writeUint32(ANNOUNCEMENT_BYTES);
  for (const byte of [ANNOUNCEMENT, ready, inForce]) output.writeByte(byte);
  return Buffer.concat(output.take());
}

/** Null for any other frame. `bytes` excludes the length prefix. */
export function decodeAnnouncement(bytes: Buffer): Announcement | null {
  if (bytes.length !== ANNOUNCEMENT_BYTES || bytes[0] !== ANNOUNCEMENT) return null;
  return { ready: bytes.readUInt8(1), inForce: bytes.readUInt8(2) };
}

function writeContent(output: OutputBuffer, frame: ReplicaMessage, protocol: number): void {
  switch (frame.type) {
    case 'raft':
      output.writeByte(RAFT);
      encodeMessage(output, frame.message, protocol);
      return;
    case 'forward':
      output.writeByte(FORWARD);
      output.writeFloat64(frame.requestId);
      output.writeFloat64(frame.term);
      // A retry stamps a new time into these bytes. That is harmless, since the node that proposes them
      // stamps them anyway.
      output.writeLastingBytes(frame.payload);
      return;
    case 'forwardReply':
    case 'readReply':
      output.writeByte(frame.type === 'readReply' ? READ_REPLY : FORWARD_REPLY);
      output.writeFloat64(frame.requestId);
      output.writeByte(frame.reply === null ? NOT_LEADER : ANSWERED);
      if (frame.reply !== null) encodeReply(output, frame.reply.value);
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
    case 'shard':
      output.writeByte(SHARD);
      output.writeByte(frame.shard);
      writeContent(output, frame.message, protocol);
      return;
    case 'heartbeats':
      output.writeByte(HEARTBEATS);
      encodeHeartbeats(output, frame.messages, protocol);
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

function writeProgress(output: OutputBuffer, answer: ProgressAnswer): void {
  output.writeFloat64(answer.requestId);
  output.writeFloat64(answer.term);
  output.writeFloat64(answer.commitIndex);
  output.writeCount(answer.matchIndexes.length);
  for (const matchIndex of answer.matchIndexes) output.writeFloat64(matchIndex);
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
    case FORWARD:
      return {
        type: 'forward',
        requestId: readRequestId(reader),
        term: readInteger(reader),
        payload: readRest(reader),
      };
    case FORWARD_REPLY:
      return { type: 'forwardReply', requestId: readRequestId(reader), reply: readOutcome(reader) };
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
      return { type: 'readReply', requestId: readRequestId(reader), reply: readOutcome(reader) };
    default:
      throw new MalformedFrameError('unknown frame kind');
  }
}

/**
 * A small view would keep a whole chunk of the socket in memory. A large one fills most of its chunk anyway.
 */
function readRest(reader: PayloadReader): Uint8Array {
  const bytes = reader.bytes.subarray(reader.position);
  return bytes.length < UNCOPIED_BYTES_MIN ? Buffer.from(bytes) : bytes;
}

function readRequestId(reader: PayloadReader): number {
  const requestId = reader.readFloat64();
  if (Number.isSafeInteger(requestId)) return requestId;
  throw new MalformedFrameError(`${requestId} is not a request number`);
}

/** Allocates only for followers that are present, whatever count is declared. */
function readProgress(reader: PayloadReader): ProgressAnswer {
  const requestId = readRequestId(reader);
  const term = readInteger(reader);
  const commitIndex = readInteger(reader);
  const count = reader.readCount();
  const matchIndexes: number[] = [];
  while (matchIndexes.length < count) matchIndexes.push(readInteger(reader));
  reader.expectEnd();
  return { type: 'progressAnswer', requestId, term, commitIndex, matchIndexes };
}

function readOutcome(reader: PayloadReader): ForwardReply['reply'] {
  const outcome = reader.readByte();
  if (outcome !== NOT_LEADER && outcome !== ANSWERED) throw new MalformedFrameError('unknown outcome');
  const reply: ForwardReply['reply'] = outcome === NOT_LEADER ? null : { value: decodeReply(reader) };
  reader.expectEnd();
  return reply;
}
