/**
 * Decides how much work goes into one turn of the event loop.
 *
 * An idle node acts on an input as soon as it has read it, since there is nothing to batch it with. A busy node first reads all its
 * sockets, so that their requests share one turn of the replica. It also limits the time that it spends on taking requests: hundreds of
 * connections with deep pipelines can send more than it can take within an election timeout. The rest waits for the next turn, one
 * connection after the other.
 */

/** In milliseconds. The resulting work, such as encoding entries, takes about the same time again. */
const SHARE_MS = 10;
/**
 * A lone write takes three actions: a turn of the replica, the end of a disk write without a sync, and the turn that answers. Work that
 * continues after them is long, and must let other inputs in.
 */
const IMMEDIATE_ACTIONS_MAX = 3;

export interface RequestTaker {
  /** Call this when it may take requests again. */
  resume(): void;
}

export class EventLoop {
  private readonly waiting = new Set<RequestTaker>();
  /** The last reading of the clock, which `allows` takes. */
  checkedMs = 0;
  private sinceMs: number | null = null;
  private lastClient = 0;
  /** Whether the last two reads from clients came from different connections. */
  private isBusy = false;
  /** What runs at the end of the present input, and how many more actions may join it. */
  private readonly due: (() => void)[] = [];
  private actionsLeft = 0;

  /** `defer` runs an action after other pending events are handled, like `setImmediate`. */
  constructor(
    private readonly defer: (action: () => void) => void = setImmediate,
    private readonly nowMs: () => number = () => performance.now(),
  ) {}

  /** Bytes of a peer have arrived, or of the client with this id. Call `endInput` once they are handled. */
  beginInput(client?: number): void {
    if (client !== undefined) {
      this.isBusy = client !== this.lastClient;
      this.lastClient = client;
    }
    this.actionsLeft = this.isBusy ? 0 : IMMEDIATE_ACTIONS_MAX;
  }

  endInput(): void {
    for (let action = this.due.shift(); action !== undefined; action = this.due.shift()) action();
    this.actionsLeft = 0;
  }

  /** See `Host.soon`. */
  readonly soon = (action: () => void): void => {
    if (this.actionsLeft === 0) this.defer(action);
    else {
      this.actionsLeft -= 1;
      this.due.push(action);
    }
  };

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
