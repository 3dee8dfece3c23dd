/** The leader's answers to a batch that another node has forwarded. Those that become known together share a message. */

import { replyBytesMax } from '../../../../../base/resp/reply-size.js';
import type { Host } from '../../../contract/host.js';
import type { ForwardOutcome, ForwardReply } from '../../../contract/replica-message.js';

/** A longer reply has a message of its own, which then is not too long for a frame. */
const SHARED_BYTES_MAX = 64 * 1024;

export class ForwardReplies {
  private outcomes: ForwardOutcome[] = [];
  private bytes = 0;
  /** The number of the write after those of `outcomes`. */
  private next = 0;

  constructor(
    /** The number of the last write of the batch. */
    private readonly last: number,
    private readonly host: Pick<Host, 'defer'>,
    private readonly send: (message: ForwardReply) => void,
  ) {}

  add(number: number, outcome: ForwardOutcome): void {
    const isFirst = this.outcomes.length === 0;
    // A single reply may have a million items, and needs no measuring.
    const bytes = outcome === null || (isFirst && number === this.last) ? 0 : replyBytesMax(outcome.value);
    if (number !== this.next || this.bytes + bytes > SHARED_BYTES_MAX) this.flush();
    this.outcomes.push(outcome);
    this.bytes += bytes;
    this.next = number + 1;
    if (number === this.last) this.flush();
    // The rest of the batch may be decided much later, or never.
    else if (isFirst) this.host.defer(() => this.flush());
  }

  private flush(): void {
    const [reply, ...following] = this.outcomes;
    if (reply === undefined) return;
    const requestId = this.next - this.outcomes.length;
    this.outcomes = [];
    this.bytes = 0;
    this.send({ type: 'forwardReply', requestId, reply, ...(following.length > 0 && { following }) });
  }
}
