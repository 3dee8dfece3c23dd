/**
 * Limits the time that one turn of the event loop spends on taking requests. Hundreds of connections with
 * deep pipelines can send more than a node can take within an election timeout. If it took everything at
 * once, its peers would receive nothing in the meantime and elect another leader. The rest waits for the next
 * turn, one connection after the other.
 */

/** In milliseconds. The resulting work, such as encoding entries, takes about the same time again. */
const SHARE_MS = 10;

export interface RequestTaker {
  /** Call this when it may take requests again. */
  resume(): void;
}

export class TurnShare {
  private readonly waiting = new Set<RequestTaker>();
  /** The last reading of the clock, which `allows` takes. */
  checkedMs = 0;
  private sinceMs: number | null = null;

  /** `defer` runs an action after other pending events are handled, like `setImmediate`. */
  constructor(
    private readonly defer: (action: () => void) => void = setImmediate,
    private readonly nowMs: () => number = () => performance.now(),
  ) {}

  /** Whether `taker` may take more requests now; if not, it is resumed in a later turn. */
  allows(taker: RequestTaker): boolean {
    if (!this.isSpent) return true;
    this.waiting.add(taker);
    return false;
  }

  private get isSpent(): boolean {
    this.checkedMs = this.nowMs();
    if (this.sinceMs === null) {
      this.sinceMs = this.checkedMs;
      this.defer(this.nextTurn);
      return false;
    }
    return this.checkedMs - this.sinceMs >= SHARE_MS;
  }

  private readonly nextTurn = (): void => {
    this.sinceMs = null;
    for (const taker of this.waiting) {
      if (this.isSpent) return;
      this.waiting.delete(taker);
      taker.resume();
    }
  };
}
