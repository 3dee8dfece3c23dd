/**
 * Messages that wait for the disk. Each one promises something that its node must not forget, so it is sent
 * only once that is durable. Every engine uses this class.
 */
import { invariant } from './invariant.js';

interface Parked<Message> {
  /** The messages are released once the write with this sequence number is durable. */
  readonly sequence: number;
  readonly messages: readonly Message[];
}

export class HeldMessages<Message> {
  private newestSequence = 0;
  private persistedSequence = 0;
  /** Held since the last `park`. These messages wait for the next write. */
  private fresh: Message[] = [];
  private readonly parked: Parked<Message>[] = [];
  private released: Message[] = [];

  /** Whether any messages are waiting to be parked or taken. */
  get hasWork(): boolean {
    return this.fresh.length > 0 || this.released.length > 0;
  }

  /**
   * Holds a message until everything in the core's state now is durable. `merge` may combine it with the
   * previously held message, or return null.
   */
  hold(message: Message, merge?: (earlier: Message, later: Message) => Message | null): void {
    const last = this.fresh.at(-1);
    const merged = last === undefined || merge === undefined ? null : merge(last, message);
    if (merged === null) this.fresh.push(message);
    else this.fresh[this.fresh.length - 1] = merged;
  }

  /** The sequence number for a write that starts now. */
  nextSequence(): number {
    this.newestSequence += 1;
    return this.newestSequence;
  }

  /** Makes the messages held so far wait for the newest write instead of the next one. */
  park(): void {
    if (this.fresh.length === 0) return;
    if (this.persistedSequence === this.newestSequence) this.released.push(...this.fresh);
    else this.parked.push({ sequence: this.newestSequence, messages: this.fresh });
    this.fresh = [];
  }

  /** Everything up to `sequence` is durable. Returns false if that was already known. */
  persisted(sequence: number): boolean {
    const newest = this.newestSequence;
    invariant(sequence <= newest, () => `persisted ${sequence}, but the newest write is ${newest}`);
    if (sequence <= this.persistedSequence) return false;
    this.persistedSequence = sequence;
    while (this.parked[0] !== undefined && this.parked[0].sequence <= sequence) {
      this.released.push(...this.parked[0].messages);
      this.parked.shift();
    }
    return true;
  }

  /** Returns the released messages, each exactly once. */
  takeReleased(): Message[] {
    const { released } = this;
    if (released.length > 0) this.released = [];
    return released;
  }
}
