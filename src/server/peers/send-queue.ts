/** The frames that wait to be written to one peer. */

import { OutputBuffer } from '../../base/bytes/output-buffer.js';
import type { Link } from '../../base/host/link.js';
import type { ReplicaMessage } from '../replica/contract/replica-message.js';
import { encodeFrame, FRAME_LENGTH_BYTES } from './frames/frame-codec.js';
import type { TransportLimits } from './transport-options.js';

/** `tooLarge`: the peer would always reject it. */
type Sent = 'queued' | 'full' | 'tooLarge';

/** It is bounded: frames that do not fit are dropped whole, and Raft sends them again. */
export class SendQueue {
  private readonly output = new OutputBuffer();

  constructor(private readonly limits: Pick<TransportLimits, 'frameBytesMax' | 'queueBytesMax'>) {}

  get bytes(): number {
    return this.output.length;
  }

  /**
   * Adds a frame, unless the queue and what `link` still holds would exceed the limit. An empty queue
   * accepts any frame, so that a large one is not rejected forever.
   */
  add(frame: ReplicaMessage, link: Link, encode = encodeFrame): Sent {
    const { output, limits } = this;
    const queued = output.length;
    const waiting = queued + link.writableLength;
    if (waiting >= limits.queueBytesMax) return 'full';
    try {
      encode(output, frame);
    } catch (error) {
      output.truncate(queued);
      throw error;
    }
    const frameBytes = output.length - queued;
    const tooLarge = frameBytes - FRAME_LENGTH_BYTES > limits.frameBytesMax;
    const full = waiting > 0 && waiting + frameBytes > limits.queueBytesMax;
    if (!tooLarge && !full) return 'queued';
    output.truncate(queued);
    return tooLarge ? 'tooLarge' : 'full';
  }

  /** Adds a piece of a frame, whatever the limit: without it, the peer could not read what follows. */
  addPiece(piece: Buffer): void {
    this.output.writeLastingBytes(piece);
  }

  /** Passes everything to the link in a single system write. Returns the number of bytes. */
  flush(link: Link): number {
    const { output } = this;
    const { length } = output;
    if (length === 0) return 0;
    const pieces = output.take();
    if (pieces.length > 1) link.cork();
    for (const piece of pieces) link.write(piece);
    if (pieces.length > 1) link.uncork();
    // Usually the operating system has accepted all of it at once.
    if (link.writableLength === 0) output.reuse();
    return length;
  }

  clear(): void {
    this.output.clear();
  }
}
