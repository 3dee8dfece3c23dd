/**
 * What a node has last said about the ids of writes. A client asks again from time to time, because its numbers must keep pace with those
 * of other clients.
 */
import type { Scheduler } from '../../base/host/scheduler.js';
import { NUMBERS_PER_MILLISECOND } from '../../contracts/versions/write-ids.js';

/** Far less than the life of a receipt, so no number is that of a write which the cluster has forgotten. */
const FRESH_MS = 10_000;

/** The part of a node's status that this needs. */
interface IdReport {
  readonly writeNumberMin: number | null;
}

export class IdSupport {
  readonly takesIds: boolean;
  private readonly numberMin: number;
  private readonly heardMs: number;
  private askedMs: number;

  constructor(
    private readonly clock: Scheduler,
    { writeNumberMin }: IdReport,
  ) {
    this.heardMs = clock.nowMs();
    this.askedMs = this.heardMs;
    this.takesIds = writeNumberMin !== null;
    this.numberMin = writeNumberMin ?? 0;
  }

  /** It never depends on this process's wall clock, which may be wrong and would then raise the horizon for everyone. */
  get nextNumberMin(): number {
    return this.numberMin + Math.floor((this.clock.nowMs() - this.heardMs) * NUMBERS_PER_MILLISECOND);
  }

  /** True once for each time that the node should be asked again. */
  takeDue(): boolean {
    const nowMs = this.clock.nowMs();
    if (nowMs - this.askedMs < FRESH_MS) return false;
    this.askedMs = nowMs;
    return true;
  }
}
