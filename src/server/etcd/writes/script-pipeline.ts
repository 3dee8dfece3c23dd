/**
 * The unanswered scripts of one connection. Their keys show only as they run, so the keys cannot order them. A script may instead begin
 * once the one before it is answered, or join that one's unit, in which etcd stores both or neither.
 */
import { isError, type Reply } from '../../../base/resp/reply.js';

/** The place of a script. It has one before its text has been fetched, which may take longer than for those after it. */
export interface Place {
  readonly pipeline: ScriptPipeline;
  /** Whether the script has got the time at which it runs. */
  hasTime: boolean;
}

export class ScriptPipeline {
  /** When etcd last answered one of them, on the monotonic clock. Waiting for those before it does not make a script overdue. */
  progressMs: number = Number.NEGATIVE_INFINITY;
  private readonly places: Place[] = [];
  private nowMs = 0;

  enter(): Place {
    const place = { pipeline: this, hasTime: false };
    this.places.push(place);
    return place;
  }

  leave(place: Place, reply: Reply, answeredMs: number): void {
    this.places.splice(this.places.indexOf(place), 1);
    if (!isError(reply, 'CLUSTERDOWN') && !isError(reply, 'UNKNOWNOUTCOME')) this.progressMs = answeredMs;
  }

  before(place: Place): Place | undefined {
    return this.places[this.places.indexOf(place) - 1];
  }

  /** The time at which a script runs. Those that have waited together get the same one, so that their keys can share a lease. */
  timeOf(place: Place, arrivalMs: number, nowMs: number): number {
    if (place === this.places[0] || arrivalMs > this.nowMs) this.nowMs = nowMs;
    place.hasTime = true;
    return this.nowMs;
  }
}
