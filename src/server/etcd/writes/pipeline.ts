/**
 * The unanswered writes of one connection, and the reads between them. They take effect in their order by one rule: a write may begin once
 * the one before it is answered, or join that one in its call, so that etcd never stores it without the other (`write-batch.ts`). It makes no
 * difference what the earlier write waits for.
 */
import { isError, type Reply } from '../../../base/resp/reply.js';

/** So many writes prepare themselves while they wait for the first. Leases for more would be too old by the time they are used. */
const AHEAD_MAX = 256;

/** The place of a write. A script has one before its text has been fetched, which may take longer than for those after it. */
export interface Place {
  readonly pipeline: Pipeline;
  readonly number: number;
  previous: Place | null;
  next: Place | null;
  readonly isScript: boolean;
  /** Whether it has got the time at which it runs. Only a script gets that from the pipeline. */
  hasTime: boolean;
  /** The `round` in which it has last prepared itself ahead. */
  preparedRound: number;
  /** Whether it is reading its keys ahead. It cannot run until that has ended. */
  isReading: boolean;
}

export class Pipeline {
  /** When etcd last answered the first write, on the monotonic clock. Waiting for those before it does not make a write overdue. */
  progressMs: number = Number.NEGATIVE_INFINITY;
  /** It rises when the first write needs new leases, since the others then probably do too. */
  round = 0;
  private first: Place | null = null;
  private last: Place | null = null;
  private nowMs = 0;

  enter(isScript: boolean): Place {
    const { last: previous } = this;
    const place: Place = {
      pipeline: this,
      number: (previous?.number ?? 0) + 1,
      previous,
      next: null,
      isScript,
      hasTime: !isScript,
      preparedRound: -1,
      isReading: false,
    };
    if (previous === null) this.first = place;
    else previous.next = place;
    this.last = place;
    return place;
  }

  leave({ next, previous }: Place, reply: Reply, answeredMs: number): void {
    if (previous === null) this.first = next;
    else previous.next = next;
    if (next === null) this.last = previous;
    else next.previous = previous;
    if (previous === null && !isError(reply, 'CLUSTERDOWN') && !isError(reply, 'UNKNOWNOUTCOME'))
      this.progressMs = answeredMs;
  }

  /** Whether a write that has to wait should prepare itself now. It is true once in each round. */
  takesLookAhead(place: Place): boolean {
    if (place.preparedRound === this.round || place.isReading) return false;
    if (place.number - (this.first?.number ?? 0) > AHEAD_MAX) return false;
    place.preparedRound = this.round;
    return true;
  }

  /** The time at which a script runs. Those that have waited together get the same one, so that their keys can share a lease. */
  timeOf(place: Place, arrivalMs: number, nowMs: number): number {
    if (place === this.first || arrivalMs > this.nowMs) this.nowMs = nowMs;
    place.hasTime = true;
    return this.nowMs;
  }
}
