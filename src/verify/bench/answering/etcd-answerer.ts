/** Answers every gRPC call with success, as etcd does, without reading its message. */

import { METHODS } from '../../../contracts/etcd/messages.js';
import { type Frame, FrameScanner } from '../protocols/etcd/frame-scanner.js';
import {
  encodeFrame,
  encodeSettings,
  encodeWindowUpdate,
  FLAG,
  FRAME,
  PAYLOAD_BYTES_MAX,
  PREFACE,
  SETTING,
  WINDOW_BYTES_INITIAL,
  WINDOW_BYTES_MAX,
  writeFrameHeader,
} from '../protocols/etcd/frames.js';
import { encodeHeaderBlock } from '../protocols/etcd/header-block.js';
import { encodeRange, framed } from '../protocols/etcd/messages.js';
import { benchValue, KEY_BYTES } from '../protocols/request-template.js';
import type { Answerer, Write } from './answerer.js';

/** As long as those of a real etcd. */
const header = { clusterId: 2n ** 63n, memberId: 2n ** 63n, revision: 1_000_000, raftTerm: 2 };
/** A message of a Range call has a key and a few bytes around it; one of a Put call is longer. */
const RANGE_BYTES = encodeRange('k'.repeat(KEY_BYTES)).length;
const WINDOW_STEP_BYTES = 2 ** 30;

export function etcdAnswerer(valueBytes: number, write: Write): Answerer {
  const keyValues = [{ value: benchValue(valueBytes) }];
  const putAnswer = new Answer(framed(METHODS.put.answer.encode({ header })));
  const getAnswer = new Answer(framed(METHODS.range.answer.encode({ header, keyValues })));
  let answers: Buffer[] = [encodeSettings([[SETTING.initialWindowSize, WINDOW_BYTES_MAX]])];
  answers.push(encodeWindowUpdate(0, WINDOW_BYTES_MAX - WINDOW_BYTES_INITIAL));
  let [messageBytes, receivedBytes] = [0, 0];
  const scanner = new FrameScanner(({ flags, length, stream, type }: Frame) => {
    if (type !== FRAME.data) return;
    messageBytes += length;
    receivedBytes += length;
    if (receivedBytes >= WINDOW_STEP_BYTES) {
      answers.push(encodeWindowUpdate(0, receivedBytes));
      receivedBytes = 0;
    }
    if ((flags & FLAG.endStream) === 0) return;
    answers.push((messageBytes > RANGE_BYTES ? putAnswer : getAnswer).to(stream));
    messageBytes = 0;
  });
  let prefaceBytes = PREFACE.length;
  return (chunk) => {
    const skipped = Math.min(prefaceBytes, chunk.length);
    prefaceBytes -= skipped;
    const rest = chunk.subarray(skipped);
    scanner.push(rest, rest.length);
    if (answers.length > 0) write(Buffer.concat(answers));
    answers = [];
  };
}

/** Headers, message and trailers, encoded once. Only the number of the stream changes. */
class Answer {
  private readonly frames: readonly (readonly [type: number, flags: number, payload: Buffer])[];
  private readonly bytes: Buffer;

  constructor(message: Buffer) {
    const headers = encodeHeaderBlock([
      [':status', '200'],
      ['content-type', 'application/grpc'],
    ]);
    const trailers = encodeHeaderBlock([
      ['grpc-status', '0'],
      ['grpc-message', ''],
    ]);
    const partCount = Math.ceil(message.length / PAYLOAD_BYTES_MAX);
    const parts = Array.from({ length: partCount }, (_, part) =>
      message.subarray(part * PAYLOAD_BYTES_MAX, (part + 1) * PAYLOAD_BYTES_MAX),
    );
    this.frames = [
      [FRAME.headers, FLAG.endHeaders, headers],
      ...parts.map((part) => [FRAME.data, 0, part] as const),
      [FRAME.headers, FLAG.endHeaders | FLAG.endStream, trailers],
    ];
    this.bytes = Buffer.concat(
      this.frames.map(([type, flags, payload]) => encodeFrame(type, flags, 0, payload)),
    );
  }

  to(stream: number): Buffer {
    const answer = Buffer.from(this.bytes);
    let at = 0;
    for (const [type, flags, payload] of this.frames) {
      at = writeFrameHeader(answer, at, payload.length, type, flags, stream) + payload.length;
    }
    return answer;
  }
}
