/**
 * Decides how much work goes into one turn of the event loop.
 *
 * An idle node acts on an input as soon as it has read it, since there is nothing to batch it with. A busy node first reads all its
 * sockets, so that their requests share one turn of the replica. If it has found many requests, more have probably arrived meanwhile, so
 * it reads again. It never waits for them.
 *
 * The node also limits the time that it spends on taking requests: hundreds of connections with deep pipelines can send more than it can
 * take within an election timeout. The rest waits for the next turn, one connection after the other.
 */

/** In milliseconds. The resulting work, such as encoding entries, takes about the same time again. */
const SHARE_MS = 10;
/**
 * A lone write takes three actions: a turn of the replica, the end of a disk write without a sync, and the turn that answers. Work that
 * continues after them is long, and must let other inputs in.
 */
const IMMEDIATE_ACTIONS_MAX = 3;
/** If one pass over the sockets has found requests of this many clients, the node makes another before it acts. */
const MANY_CLIENTS = 4;
/** It makes no further pass once it has read for this long. */
const READING_MS_MAX = 2;

export interface RequestTaker {
  /** Call this when it may take requests again. */
  resume(): void;
}

export class EventLoop {
  private readonly waiting = new Set<RequestTaker>();
  /** The last reading of the clock. The input of a client and `allows` take one. */
  checkedMs = 0;
  /** When the present input arrived; null unless it is from a client. */
  private inputMs: number | null = null;
  /** Whether no request of that input is taken yet. */
  private isInputNew = false;
  private sinceMs: number | null = null;
  private lastClient = 0;
  /** Whether the last two reads from clients came from different connections. A deferred turn without such reads clears it. */
  private isBusy = false;
  /** Since when the node has read from clients without acting; null if it has not. */
  private readingSinceMs: number | null = null;
  /** The reads from different clients since a deferred action was last due. */
  private newClients = 0;
  /** What runs at the end of the present input, and how many more actions may join it. */
  private readonly due: (() => void)[] = [];
  private actionsLeft = 0;

  /** `defer` runs an action after other pending events are handled, like `setImmediate`. */
  constructor(
    private readonly defer: (action: () => void) => void,
    private readonly nowMs: () => number,
  ) {}

  /** The disk has finished a write, or bytes have arrived from a peer or from the client with this id. Call `endInput` once that is handled. */
  beginInput(client?: number): void {
    if (client !== undefined) this.noteClient(client);
    this.actionsLeft = this.isBusy ? 0 : IMMEDIATE_ACTIONS_MAX;
  }

  endInput(): void {
    this.inputMs = null;
    this.isInputNew = false;
    for (let action = this.due.shift(); action !== undefined; action = this.due.shift()) action();
    this.actionsLeft = 0;
  }

  /** See `Host.soon`. */
  readonly soon = (action: () => void): void => {
    if (this.actionsLeft === 0) this.afterReading(action);
    else {
      this.actionsLeft -= 1;
      this.due.push(action);
    }
  };

  /** Whether `taker` may take more requests now; if not, it is resumed in a later turn. */
  allows(taker: RequestTaker): boolean {
    const { isInputNew } = this;
    this.isInputNew = false;
    // Timing a turn costs another pass of the event loop. A lone client usually sends one request, so timing begins with its later ones.
    if (isInputNew && !this.isBusy && this.sinceMs === null) return true;
    if (!isInputNew) this.checkedMs = this.nowMs();
    if (!this.isSpent) return true;
    this.waiting.add(taker);
    return false;
  }

  private noteClient(client: number): void {
    this.checkedMs = this.nowMs();
    this.inputMs = this.checkedMs;
    this.isInputNew = true;
    this.isBusy = client !== this.lastClient;
    this.lastClient = client;
    if (!this.isBusy) return;
    this.readingSinceMs ??= this.checkedMs;
    this.newClients += 1;
  }

  /** Defers `action` until a pass over the sockets has found few requests. */
  private afterReading(action: () => void): void {
    this.defer(() => {
      const { newClients, readingSinceMs } = this;
      this.newClients = 0;
      if (readingSinceMs === null) this.isBusy = false;
      else if (newClients >= MANY_CLIENTS && this.checkedMs - readingSinceMs < READING_MS_MAX) {
        this.afterReading(action);
        return;
      }
      this.readingSinceMs = null;
      action();
    });
  }

  private get isSpent(): boolean {
    if (this.sinceMs === null) {
      this.sinceMs = this.inputMs ?? this.checkedMs;
      this.defer(this.nextTurn);
    }
    return this.checkedMs - this.sinceMs >= SHARE_MS;
  }

  private readonly nextTurn = (): void => {
    this.sinceMs = null;
    for (const taker of this.waiting) {
      this.checkedMs = this.nowMs();
      if (this.isSpent) return;
      this.waiting.delete(taker);
      taker.resume();
    }
  };
}
