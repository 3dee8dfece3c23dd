/**
 * The reads of a connection whose replies found no room. Such a reply is dropped, and the read runs again once the client has read the
 * earlier ones. All later reads run again with it, or they could show an older state than it does.
 *
 * Some reads cannot run again, and count as writes for the limits on memory: those of a client that caches, those that a fault or a trace
 * follows, and those that follow writes of their pipeline through the log. `ReplyQueue` may refuse such a read of a collection with TRYAGAIN.
 */
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { replyBytes } from '../../../base/resp/reply-size.js';
import type { Answer } from '../../replica/contract/engine.js';
import type { ReadRequest } from '../../replica/services/dispatch.js';
import { NO_REPLY } from '../context/request.js';
import type { ReplyForecast } from '../limits/reply-forecast.js';
import type { ClientOutput } from '../replies/client-output.js';
import type { ReplySlot } from '../replies/reply-queue.js';

interface PutOffRead {
  readonly request: ReadRequest;
  readonly slot: ReplySlot;
  readonly answer: Answer;
  /** The size of the reply that was dropped. */
  readonly bytes: number;
}

export class PutOffReads {
  private readonly reads: PutOffRead[] = [];
  /** The position of the earliest of them. */
  private first = Number.POSITIVE_INFINITY;

  constructor(
    private readonly readAgain: (request: ReadRequest, answer: Answer) => void,
    private readonly output: ClientOutput,
    private readonly forecast: ReplyForecast,
  ) {}

  get isEmpty(): boolean {
    return this.reads.length === 0;
  }

  /** Returns true if the read is put off. `answer` then gets another reply. */
  takes(request: ReadRequest, slot: ReplySlot, reply: Reply, answer: Answer): boolean {
    if ((slot.position < this.first && this.output.mayKeep(slot, reply)) || reply instanceof ErrorReply)
      return false;
    this.reads.push({ request, slot, answer, bytes: replyBytes(reply) });
    this.first = Math.min(this.first, slot.position);
    this.output.flushSoon();
    return true;
  }

  /** Runs the earliest ones again, if there is room for them. */
  resume(): void {
    const { forecast, output } = this;
    if (this.isEmpty || forecast.running > 0) return;
    const reads = this.reads.sort((one, other) => one.slot.position - other.slot.position);
    if (reads[0] === undefined || !output.mayRepeat(reads[0].slot, reads[0].bytes)) return;
    let count = 0;
    for (const { bytes, slot } of reads) {
      if (forecast.isFull) break;
      slot.expectedBytes = forecast.start(bytes);
      count += 1;
    }
    const due = reads.splice(0, count);
    this.first = reads[0]?.slot.position ?? Number.POSITIVE_INFINITY;
    for (const { answer, request } of due) this.readAgain(request, answer);
  }

  /** Call this when the connection has ended. */
  close(): void {
    for (const { answer, slot } of this.reads.splice(0)) {
      slot.expectedBytes = this.forecast.start(0);
      answer(NO_REPLY);
    }
  }
}
