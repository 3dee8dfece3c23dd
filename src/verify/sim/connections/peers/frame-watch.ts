/**
 * Reports the messages of real transports as steps of the run, and checks that they arrive unchanged. A frame has no number, so a message
 * is recognized by its bytes. Of several equal messages, it is the latest that is said to arrive.
 */

import { OutputBuffer } from '../../../../base/bytes/output-buffer.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { encodeFrame } from '../../../../server/peers/frames/frame-codec.js';
import { mayRepeat, type ReplicaMessage } from '../../../../server/replica/contract/replica-message.js';
import { ViolationError } from '../../violation.js';
import type { Network } from '../../world/network.js';

/** The beginning of a frame has all its numbers. The rest would take long to keep, and entries have checksums of their own. */
const KNOWN_BYTES_MAX = 128;

interface Sent {
  readonly number: number;
  /** How many of these messages have not arrived. */
  open: number;
}

export class FrameWatch {
  /** The latest small frame of each length, for strangers to damage. */
  readonly samples = new Map<number, Buffer>();
  private readonly messages = new Map<string, Sent>();
  private readonly output = new OutputBuffer();

  constructor(private readonly network: Network) {}

  sent(from: NodeId, to: NodeId, message: ReplicaMessage, travelMs: number | null): void {
    const key = this.keyOf(from, to, message);
    const number = this.network.noteSent(from, to, message, travelMs);
    this.messages.set(key, { number, open: (this.messages.get(key)?.open ?? 0) + 1 });
  }

  /** Throws `ViolationError`. */
  arrived(from: NodeId, to: NodeId, message: ReplicaMessage, nowMs: number): void {
    const sent = this.messages.get(this.keyOf(from, to, message));
    if (sent === undefined || (sent.open <= 0 && !mayRepeat(message))) {
      const problem = `${to} got a message of type ${message.type} that ${from} had not sent${sent ? ' so often' : ''}`;
      throw new ViolationError('frames arrive as sent', problem);
    }
    sent.open -= 1;
    this.network.observer.arrived({ number: sent.number, from, to, message, arrivesMs: nowMs });
  }

  private keyOf(from: NodeId, to: NodeId, message: ReplicaMessage): string {
    const { output, samples } = this;
    encodeFrame(output, message);
    const { length } = output;
    const beginning = Buffer.concat(output.take(), Math.min(length, KNOWN_BYTES_MAX));
    output.reuse();
    if (length <= KNOWN_BYTES_MAX) samples.set(length, beginning);
    return `${from} ${to} ${length} ${beginning.toString('latin1')}`;
  }
}
