/**
 * Reports the messages of real transports as steps of the run, and checks that they arrive unchanged. A frame has no number, so a message
 * is recognized by its bytes. Of several equal messages, it is the latest that is said to arrive.
 */

import { OutputBuffer } from '../../../../base/bytes/output-buffer.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { encodeFrame } from '../../../../server/peers/frames/frame-codec.js';
import { RUNS_PROTOCOL } from '../../../../server/peers/frames/message-codec.js';
import {
  mayRepeat,
  type ReplicaMessage,
  unbatched,
} from '../../../../server/replica/contract/replica-message.js';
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

  /** `protocol` is the oldest of the run, whose frames say only what every connection carries. */
  constructor(
    private readonly network: Network,
    private readonly protocol: number,
  ) {}

  sent(from: NodeId, to: NodeId, message: ReplicaMessage, travelMs: number | null): void {
    for (const part of this.partsOf(message)) {
      const key = this.keyOf(from, to, part);
      const number = this.network.noteSent(from, to, part, travelMs);
      this.messages.set(key, { number, open: (this.messages.get(key)?.open ?? 0) + 1 });
    }
  }

  /** Throws `ViolationError`. */
  arrived(from: NodeId, to: NodeId, message: ReplicaMessage, nowMs: number): void {
    for (const part of this.partsOf(message)) {
      const sent = this.messages.get(this.keyOf(from, to, part));
      if (sent === undefined || (sent.open <= 0 && !mayRepeat(part))) {
        const problem = `${to} got a message of type ${part.type} that ${from} had not sent${sent ? ' so often' : ''}`;
        throw new ViolationError('frames arrive as sent', problem);
      }
      sent.open -= 1;
      this.network.observer.arrived({ number: sent.number, from, to, message: part, arrivesMs: nowMs });
    }
  }

  private partsOf(message: ReplicaMessage): readonly ReplicaMessage[] {
    return this.protocol < RUNS_PROTOCOL ? unbatched(message) : [message];
  }

  private keyOf(from: NodeId, to: NodeId, message: ReplicaMessage): string {
    const { output, samples } = this;
    encodeFrame(output, message, this.protocol);
    const { length } = output;
    const beginning = Buffer.concat(output.take(), Math.min(length, KNOWN_BYTES_MAX));
    output.reuse();
    if (length > 0 && length <= KNOWN_BYTES_MAX) samples.set(length, beginning);
    return `${from} ${to} ${length} ${beginning.toString('latin1')}`;
  }
}
