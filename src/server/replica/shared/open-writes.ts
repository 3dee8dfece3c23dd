/** The unanswered writes of a node, or of its way to one shard, and the reads that wait for them. `write-order.ts` says why they wait. */
import type { StepFeed } from '../contract/step-feed.js';
import { Queue } from './queue.js';

export interface OpenWrite {
  /** Its place among all writes of the node, from 1 on. */
  readonly number: number;
  isAnswered: boolean;
}

export class OpenWrites {
  /** In the order of their numbers. The first one is not answered. */
  private readonly writes = new Queue<OpenWrite>();
  private readonly reads = new Queue<{ readonly behind: number; readonly start: () => void }>();

  constructor(private readonly steps: Pick<StepFeed, 'keepingOrigin'>) {}

  get isEmpty(): boolean {
    return this.writes.size === 0;
  }

  /** Whether a read has to wait if it must see the writes up to this number. Reads never overtake each other, since they may be of one connection. */
  delays(behind: number): boolean {
    return this.reads.size > 0 || !this.isAnsweredUpTo(behind);
  }

  begin(number: number): OpenWrite {
    const write = { number, isAnswered: false };
    this.writes.push(write);
    return write;
  }

  /** Call this with any answer. Every write gets one within the request timeout, which bounds the wait of the reads. */
  end(write: OpenWrite): void {
    const { reads, writes } = this;
    write.isAnswered = true;
    while (writes.first?.isAnswered) writes.shift();
    while (reads.first !== undefined && this.isAnsweredUpTo(reads.first.behind)) reads.shift()?.start();
  }

  /** Starts a read once all writes up to this number are answered. */
  after(behind: number, start: () => void): void {
    if (this.delays(behind)) this.reads.push({ behind, start: this.steps.keepingOrigin(start) });
    else start();
  }

  private isAnsweredUpTo(number: number): boolean {
    const { first } = this.writes;
    return first === undefined || first.number > number;
  }
}
