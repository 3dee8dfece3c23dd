/**
 * Produces the counters for a proposer's ballots. A counter is never reused, even after a crash: counters are
 * reserved on disk in blocks, and a restart continues after the last reserved block (phxpaxos #145).
 */
import type { NodeId } from '../consensus/types.js';
import type { Ballot } from './ballot.js';

export class BallotCounter {
  private newest: number;
  private reserved: number;
  private durable: number;

  /** `recovered` is the last counter that an earlier run may have used. */
  constructor(
    private readonly nodeId: NodeId,
    recovered: number,
    private readonly blockSize: number,
  ) {
    this.newest = recovered;
    this.reserved = recovered;
    this.durable = recovered;
  }

  /** The highest counter used or seen by this node. */
  get current(): number {
    return this.newest;
  }

  /** Returns a ballot above all that were used or seen. It may be sent once `isDurable` returns true. */
  next(): Ballot {
    this.newest += 1;
    return { counter: this.newest, nodeId: this.nodeId };
  }

  skip(count: number): void {
    this.newest += count;
  }

  /** Keeps the next ballot of this node above `ballot` (CASPaxos, section 2.1: fast-forward). */
  see(ballot: Ballot): void {
    if (ballot.counter > this.newest) this.newest = ballot.counter;
  }

  /** Whether a counter is in use that is not reserved yet, so a record must be written now. */
  get isReservationDue(): boolean {
    return this.newest > this.reserved;
  }

  /** Whether half of the block is used up, so the next reservation should be included in the next write. */
  get isReservationNear(): boolean {
    return this.newest > this.reserved - this.blockSize / 2;
  }

  /** Reserves a new block, and returns the last counter in it. */
  reserve(): number {
    this.reserved = Math.max(this.reserved, this.newest + this.blockSize);
    return this.reserved;
  }

  reservedOnDisk(counter: number): void {
    this.durable = Math.max(this.durable, counter);
  }

  isDurable(ballot: Ballot): boolean {
    return ballot.counter <= this.durable;
  }
}
