/** The replies of one connection that injected faults hold back. */
import type { ClientFaults } from '../../faults/client-faults.js';
import type { ReplySlot } from './reply-queue.js';

export class WithheldReplies {
  /** They wait until the faults change. */
  private readonly waiting: ReplySlot[] = [];

  /** `connectedMs`: when the connection was opened, in milliseconds since the epoch. `released`: some replies may leave. */
  constructor(
    private readonly faults: ClientFaults,
    private readonly connectedMs: number,
    private readonly released: () => void,
  ) {}

  /** Call this when a reply is known, before its slot is filled. */
  add(slot: ReplySlot): void {
    slot.isWithheld = true;
    if (this.faults.withholdsReplies(this.connectedMs)) this.waiting.push(slot);
    else {
      this.faults.delay(() => {
        slot.isWithheld = false;
        this.released();
      });
    }
  }

  /** Call this when the faults have changed. */
  update(): void {
    for (const slot of this.waiting.splice(0)) this.add(slot);
  }
}
