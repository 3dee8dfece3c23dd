/**
 * Shards and the registers of Paxos decide independently, so the second write of a pipeline may be committed before the first. The clients of a
 * node never see that, because to them all its writes take effect in the order of their arrival:
 *
 * - The writes to one shard or register are decided in that order, so the reply to a write reflects all earlier ones.
 * - A read waits for the earlier writes to its keys. Under Paxos it is a round, and so stands in the same line as they do. With shards, see
 *   `engines/shards/routing/slot-order.ts`.
 * - Reads that run side by side, such as the parts of KEYS, must not see a later write in one place and miss an earlier one in another. They
 *   first run freely, so a shard that is down delays no write. If writes have come in between, they run again while this class holds writes back.
 *
 * A write that fails has no place in this order, and neither has one that goes through another node.
 */
import { ErrorReply } from '../../../base/resp/reply.js';
import type { Answer } from '../contract/engine.js';
import type { StepFeed } from '../contract/step-feed.js';
import { Queue } from './queue.js';

/** It must call `release` exactly once. */
export type Holder = (release: () => void) => void;

export class WriteOrder {
  /** The number of the newest write that has begun. */
  newest = 0;
  /** While this is true, a write must go to `postpone`. */
  isHolding = false;
  private holderCount = 0;
  private readonly postponed = new Queue<() => void>();
  /** These begin together once the postponed writes have, so neither reads nor writes starve. */
  private readonly nextHolders = new Queue<Holder>();

  constructor(private readonly steps: Pick<StepFeed, 'keepingOrigin'>) {}

  /** Returns the number of a write that begins now. */
  next(): number {
    this.newest += 1;
    return this.newest;
  }

  postpone(begin: () => void): void {
    this.postponed.push(this.steps.keepingOrigin(begin));
  }

  /** No write begins while `holder` runs. Those that have begun go on. */
  hold(holder: Holder): void {
    this.nextHolders.push(holder);
    if (!this.isHolding) this.startHolders();
  }

  /** Like `hold`, but it waits for no other holder: two backups could each hold a node that the other needs. Returns the release. */
  holdNow(): () => void {
    this.holderCount += 1;
    this.isHolding = true;
    return this.release;
  }

  /** Runs a read of many keys. `isInParts` says afterwards whether it has looked at them at different moments. */
  readAtOneMoment(read: (answer: Answer) => void, isInParts: () => boolean, answer: Answer): void {
    const { newest } = this;
    read((first) => {
      // A single write in between is either seen or not, and both are right.
      if (first instanceof ErrorReply || this.newest - newest < 2 || !isInParts()) answer(first);
      else {
        this.hold((release) =>
          read((second) => {
            answer(second);
            release();
          }),
        );
      }
    });
  }

  private startHolders(): void {
    const holders = this.nextHolders.takeAll();
    this.holderCount += holders.length;
    this.isHolding = this.holderCount > 0;
    for (const holder of holders) holder(this.release);
  }

  private readonly release = (): void => {
    this.holderCount -= 1;
    if (this.holderCount > 0) return;
    // A write that is answered at once may lead to another one, which must go to the end of this line.
    while (this.postponed.size > 0 && this.holderCount === 0) this.postponed.shift()?.();
    this.startHolders();
  };
}
