/** Bounds a reply while it is built, and with it the work. A write builds its reply before it changes anything. */

import { countStep } from '../../../../base/progress/work-meter.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { bulkBytes, FRAME_BYTES } from '../../../../base/resp/reply-size.js';
import { REPLY_TOO_LONG } from '../../errors.js';
import { refuse } from '../../refusal.js';
import type { Execution } from '../execution.js';

/** Each method refuses the command if the reply would be too long. */
export class ReplyBudget {
  private bytesLeft: number;
  /** Otherwise it counts estimates: see `revised-commands.ts`. */
  readonly countsTrueSizes: boolean;

  constructor(execution: Execution) {
    this.bytesLeft = execution.replyBytesLeft;
    this.countsTrueSizes = execution.isRevised;
  }

  /** Counts one item of the reply, and returns it. `extraBytes` are those of numbers and arrays that go with it. */
  take(text: BinaryString, extraBytes = 0): BinaryString {
    countStep();
    this.bytesLeft -= this.textBytes(text.length) + extraBytes;
    return this.bytesLeft < 0 ? refuse(REPLY_TOO_LONG) : text;
  }

  /** Saves the work if so many items cannot fit, however short they are. It counts nothing. */
  expect(itemCount: number): this {
    return itemCount * this.textBytes(0) > this.bytesLeft ? refuse(REPLY_TOO_LONG) : this;
  }

  private textBytes(length: number): number {
    return this.countsTrueSizes ? bulkBytes(length) : FRAME_BYTES + length;
  }
}
