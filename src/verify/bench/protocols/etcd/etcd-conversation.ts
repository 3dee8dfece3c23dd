/**
 * Calls Put and Range of etcd over gRPC, with just enough HTTP/2. `node:http2` needs about seven times the
 * processor time for a call. On shared cores that slows etcd down, which would flatter conclave.
 */
import type { Batch } from '../batch.js';
import type { Conversation, ConversationEvents, ConversationOptions } from '../conversation.js';
import { type Frame, FrameScanner } from './frame-scanner.js';
import {
  encodeFrame,
  encodeSettings,
  encodeWindowUpdate,
  FLAG,
  FRAME,
  PREFACE,
  SETTING,
  settingIn,
  WINDOW_BYTES_INITIAL,
  WINDOW_BYTES_MAX,
} from './frames.js';
import { statusIn } from './header-block.js';
import { RequestSender } from './request-sender.js';

/** No table for headers, so that each block can be read by itself, and no limit for answers. */
const SETTINGS = encodeSettings([
  [SETTING.headerTableSize, 0],
  [SETTING.initialWindowSize, WINDOW_BYTES_MAX],
]);
const NOTHING: Buffer = Buffer.alloc(0);
const ACKNOWLEDGEMENT = encodeFrame(FRAME.settings, FLAG.acknowledgement, 0, NOTHING);
/** The window of the connection is opened again after this many bytes. */
const WINDOW_STEP_BYTES = 2 ** 30;
const GRPC_OK = '0';
const NO_ERROR = 0;

export class EtcdConversation implements Conversation {
  private readonly sender: RequestSender;
  private readonly scanner = new FrameScanner((frame) => this.received(frame));
  /** The last headers of a call that succeeded. They are the same for every such call. */
  private success = NOTHING;
  private isReady = false;
  private receivedBytes = 0;

  constructor(
    { pipeline, valueBytes }: ConversationOptions,
    private readonly events: ConversationEvents,
  ) {
    this.sender = new RequestSender(pipeline, valueBytes, (bytes) => events.write(bytes));
  }

  open(): void {
    const window = encodeWindowUpdate(0, WINDOW_BYTES_MAX - WINDOW_BYTES_INITIAL);
    this.events.write(Buffer.concat([PREFACE, SETTINGS, window]));
  }

  send(batch: Batch): void {
    this.sender.send(batch);
  }

  receive(bytes: Buffer, length: number): void {
    this.scanner.push(bytes, length);
  }

  private received(frame: Frame): void {
    const { flags, length, payload, start, stream, type } = frame;
    if (type === FRAME.data) this.count(length);
    else if (type === FRAME.headers) {
      if ((flags & FLAG.endStream) !== 0) this.answered(stream, this.errorIn(frame));
    } else if (type === FRAME.windowUpdate) this.sender.grow(stream, payload.readUInt32BE(start));
    else if (type === FRAME.resetStream) {
      // Without an error, the answer has already arrived, and the server only wants no more of the message.
      if (payload.readUInt32BE(start) !== NO_ERROR) this.answered(stream, 'stream reset');
    } else if (type === FRAME.goAway) this.events.broken('the server closed the connection');
    else if ((flags & FLAG.acknowledgement) !== 0) return;
    else if (type === FRAME.ping) {
      const pong = encodeFrame(FRAME.ping, FLAG.acknowledgement, 0, payload.subarray(start, start + length));
      this.events.write(pong);
    } else if (type === FRAME.settings) this.configure(frame);
  }

  private configure({ length, payload, start }: Frame): void {
    const window = settingIn(payload, start, length, SETTING.initialWindowSize);
    this.events.write(ACKNOWLEDGEMENT);
    if (window !== null) this.sender.setStreamWindow(window);
    if (this.isReady) return;
    this.isReady = true;
    this.events.ready();
  }

  private answered(stream: number, error: string | null): void {
    this.events.answered(this.sender.positionOf(stream), error);
  }

  private errorIn({ length, payload, start }: Frame): string | null {
    const end = start + length;
    if (payload.compare(this.success, 0, this.success.length, start, end) === 0) return null;
    const block = payload.subarray(start, end);
    const status = statusIn(block);
    if (status !== GRPC_OK) return `gRPC status ${status ?? 'missing'}`;
    this.success = Buffer.from(block);
    return null;
  }

  private count(bytes: number): void {
    this.receivedBytes += bytes;
    if (this.receivedBytes < WINDOW_STEP_BYTES) return;
    this.events.write(encodeWindowUpdate(0, this.receivedBytes));
    this.receivedBytes = 0;
  }
}
