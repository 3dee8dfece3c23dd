/** Runs what the user does to the cluster in the order in which it was asked for: the actions of keys, and the lines of the prompt. */

/** How long work that may never end by itself holds up what follows it. */
export const HOLD_MS_MAX = 1000;

const DROPPED = 'Nothing was done.';

interface TurnOptions {
  /** The work may wait for a later action, as a write without a majority waits for a heal. So it holds that up only briefly. */
  readonly mayBlock?: boolean;
  /** Takes the work out of the queue, unless it has begun. */
  readonly signal?: AbortSignal;
}

interface Turn {
  readonly name: string;
  readonly begin: () => void;
  readonly drop: () => void;
}

export class ActionQueue {
  private running: Pick<Turn, 'name'> | null = null;
  private waiting: readonly Turn[] = [];
  private isClosed = false;

  /** `showWaiting` gets the names of the work that has not begun. */
  constructor(private readonly showWaiting: (names: readonly string[]) => void) {}

  /** The name of the work that new work would follow; null if it would begin at once. */
  get last(): string | null {
    return (this.waiting.at(-1) ?? this.running)?.name ?? null;
  }

  get hasWaiting(): boolean {
    return this.waiting.length > 0;
  }

  /** Calls `work` at once if nothing is ahead of it. Rejects without calling it if it is taken out of the queue. */
  async run<T>(name: string, work: () => Promise<T>, { mayBlock, signal }: TurnOptions = {}): Promise<T> {
    if (this.isClosed || signal?.aborted) throw new Error(DROPPED);
    if (this.running === null) this.running = { name };
    else await this.awaitTurn(name, signal);
    const turn = this.running;
    const release = (): void => {
      if (this.running === turn) this.beginNext();
    };
    const timer = mayBlock ? setTimeout(release, HOLD_MS_MAX).unref() : undefined;
    try {
      return await work();
    } finally {
      clearTimeout(timer);
      release();
    }
  }

  /** What has not begun never will. */
  close(): void {
    this.isClosed = true;
    for (const { drop } of this.waiting) drop();
  }

  private awaitTurn(name: string, signal?: AbortSignal): Promise<void> {
    return new Promise((begin, reject) => {
      const drop = (): void => {
        this.setWaiting(this.waiting.filter((other) => other.drop !== drop));
        reject(new Error(DROPPED));
      };
      this.setWaiting([...this.waiting, { name, begin, drop }]);
      signal?.addEventListener('abort', drop);
    });
  }

  private beginNext(): void {
    const [next = null, ...others] = this.waiting;
    this.running = next;
    if (next === null) return;
    this.setWaiting(others);
    next.begin();
  }

  private setWaiting(waiting: readonly Turn[]): void {
    this.waiting = waiting;
    this.showWaiting(waiting.map(({ name }) => name));
  }
}
