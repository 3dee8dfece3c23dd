/** The frames that only nodes with shards send. */

import { asBuffer } from '../../../base/bytes/as-buffer.js';
import { readList, writeList } from '../../../base/bytes/composite-fields.js';
import type { OutputBuffer } from '../../../base/bytes/output-buffer.js';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import {
  type RoutingUpdate,
  STREAM_STEPS,
  type StreamMessage,
} from '../../replica/contract/replica-message.js';
import { decodeReply, encodeReply } from '../../store/codec/reply-codec.js';
import { MalformedFrameError } from './malformed-frame-error.js';
import {
  decodeMessage,
  encodeMessage,
  readConfiguration,
  readInteger,
  writeConfiguration,
} from './message-codec.js';

const LENGTH_BYTES = 4;

export function encodeHeartbeats(output: OutputBuffer, messages: readonly RaftMessage[]): void {
  for (const message of messages) {
    const start = output.length;
    output.writeUint32(0);
    encodeMessage(output, message);
    output.patchUint32(start, output.length - start - LENGTH_BYTES);
  }
}

export function decodeHeartbeats(reader: PayloadReader, from: NodeId, to: NodeId): readonly RaftMessage[] {
  const bytes = asBuffer(reader.bytes);
  const messages: RaftMessage[] = [];
  while (reader.position < bytes.length) {
    const start = reader.pass(bytes.readUInt32LE(reader.pass(LENGTH_BYTES)));
    messages.push(decodeMessage(new PayloadReader(bytes.subarray(start, reader.position)), from, to));
  }
  return messages;
}

export function encodeNews(output: OutputBuffer, shards: readonly RoutingUpdate[]): void {
  for (const { commitIndex, configuration, shard, term } of shards) {
    output.writeByte(shard);
    output.writeFloat64(term);
    output.writeFloat64(commitIndex);
    writeConfiguration(output, configuration);
  }
}

export function decodeNews(reader: PayloadReader): readonly RoutingUpdate[] {
  const shards: RoutingUpdate[] = [];
  while (reader.position < reader.bytes.length) {
    shards.push({
      shard: reader.readByte(),
      term: readInteger(reader),
      commitIndex: readInteger(reader),
      configuration: readConfiguration(reader),
    });
  }
  return shards;
}

export function encodeStream(output: OutputBuffer, message: StreamMessage): void {
  output.writeByte(STREAM_STEPS.indexOf(message.step));
  output.writeFloat64(message.streamId);
  output.writeFloat64(message.sequence);
  output.writeFloat64(message.bytes);
  writeList(output, message.items, (_, item) => encodeReply(output, item));
}

export function decodeStream(reader: PayloadReader): StreamMessage {
  const step = STREAM_STEPS[reader.readByte()];
  if (step === undefined) throw new MalformedFrameError('unknown step of a stream');
  const head = { streamId: readInteger(reader), sequence: readInteger(reader), bytes: readInteger(reader) };
  const items = readList(reader, decodeReply);
  reader.expectEnd();
  return { type: 'stream', step, ...head, items };
}
