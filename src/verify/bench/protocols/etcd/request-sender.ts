/**
 * Sends the calls of a batch, each on a stream of its own, as far as the flow control of HTTP/2 allows
 * (RFC 9113, section 5.2).
 */
import { METHODS } from '../../../../contracts/etcd/messages.js';
import { Batch } from '../batch.js';
import { benchValue, RequestTemplate } from '../request-template.js';
import {
  FLAG,
  FRAME,
  FRAME_HEADER_BYTES,
  PAYLOAD_BYTES_MAX,
  WINDOW_BYTES_INITIAL,
  writeFrameHeader,
} from './frames.js';
import { callHeaders } from './header-block.js';
import { encodePut, encodeRange } from './messages.js';

interface Call {
  readonly headers: Buffer;
  readonly message: RequestTemplate;
}

/** The headers of a call are not sent yet. */
const NOT_BEGUN = -1;
/** Clients use odd numbers for their streams. */
const STREAM_STEP = 2;

export class RequestSender {
  /** What the server accepts on a new stream. */
  private streamWindow = WINDOW_BYTES_INITIAL;
  private connectionRoom = WINDOW_BYTES_INITIAL;
  private streamRoom = 0;
  private readonly put: Call;
  private readonly get: Call;
  private readonly batchBytesMax: number;
  /** Not touched until every call in it is answered, since the socket may still be sending it. */
  private readonly requests: Buffer;
  private batch = new Batch(0);
  /** Of the current batch, and of the next one. */
  private firstStream = 1;
  private nextStream = 1;
  private position = 0;
  /** Bytes of the current message. */
  private sent = NOT_BEGUN;

  constructor(
    pipeline: number,
    valueBytes: number,
    private readonly write: (bytes: Uint8Array) => void,
  ) {
    const value = benchValue(valueBytes);
    this.put = call(METHODS.put.path, (key) => encodePut(key, value));
    this.get = call(METHODS.range.path, encodeRange);
    const messageBytes = this.put.message.bytes.length;
    const frames = 2 + Math.ceil(messageBytes / PAYLOAD_BYTES_MAX);
    const headerBytes = Math.max(this.put.headers.length, this.get.headers.length);
    this.batchBytesMax = pipeline * (headerBytes + messageBytes + frames * FRAME_HEADER_BYTES);
    this.requests = Buffer.allocUnsafeSlow(this.batchBytesMax);
  }

  /** The position in the batch of the call on a stream. */
  positionOf(stream: number): number {
    return (stream - this.firstStream) / STREAM_STEP;
  }

  send(batch: Batch): void {
    this.firstStream = this.nextStream;
    this.nextStream += batch.count * STREAM_STEP;
    this.batch = batch;
    this.position = 0;
    this.sent = NOT_BEGUN;
    this.flush(this.requests);
  }

  /** The server accepts more bytes. Stream 0 is the whole connection. */
  grow(stream: number, bytes: number): void {
    if (stream === 0) this.connectionRoom += bytes;
    else if (this.positionOf(stream) === this.position) this.streamRoom += bytes;
    this.resume();
  }

  /** The change also applies to streams that are open (section 6.9.2). */
  setStreamWindow(bytes: number): void {
    this.streamRoom += bytes - this.streamWindow;
    this.streamWindow = bytes;
    this.resume();
  }

  /** Uses other memory than `send`, since the socket may still be sending the first part of the batch. */
  private resume(): void {
    if (this.position < this.batch.count) this.flush(Buffer.allocUnsafe(this.batchBytesMax));
  }

  private flush(bytes: Buffer): void {
    let at = 0;
    for (; this.position < this.batch.count; this.position += 1) {
      at = this.writeCall(bytes, at);
      if (this.sent !== NOT_BEGUN) break;
    }
    if (at > 0) this.write(bytes.subarray(0, at));
  }

  /** Writes as much of the current call as there is room for. Sets `sent` to NOT_BEGUN at its end. */
  private writeCall(bytes: Buffer, start: number): number {
    const { headers, message } = this.batch.isPut[this.position] === 1 ? this.put : this.get;
    const stream = this.firstStream + this.position * STREAM_STEP;
    let at = start;
    if (this.sent === NOT_BEGUN) {
      at = writeFrameHeader(bytes, at, headers.length, FRAME.headers, FLAG.endHeaders, stream);
      bytes.set(headers, at);
      at += headers.length;
      this.sent = 0;
      this.streamRoom = this.streamWindow;
    }
    message.setKey(this.batch.keys[this.position] ?? 0);
    while (this.sent < message.bytes.length) {
      const left = message.bytes.length - this.sent;
      const taken = Math.min(left, this.connectionRoom, this.streamRoom, PAYLOAD_BYTES_MAX);
      if (taken <= 0) return at;
      at = writeFrameHeader(bytes, at, taken, FRAME.data, taken === left ? FLAG.endStream : 0, stream);
      at += message.bytes.copy(bytes, at, this.sent, this.sent + taken);
      this.sent += taken;
      this.connectionRoom -= taken;
      this.streamRoom -= taken;
    }
    this.sent = NOT_BEGUN;
    return at;
  }
}

function call(path: string, encode: (key: string) => Buffer): Call {
  return { headers: callHeaders(path, 'localhost'), message: new RequestTemplate(encode) };
}
