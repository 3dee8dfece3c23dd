/**
 * Makes blocking commands on the keys of one group wait. Its feed of changes says when to look at them again (`rounds.ts`); what a
 * client gets is always the reply of its own command, which the engine orders like any other.
 *
 * A waiter ends only between attempts, so no reply hides an element that was taken.
 */
import { type BinaryString, ErrorReply, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import { WAIT_MS_MAX } from '../../../../base/text/duration.js';
import { WITHDRAWN } from '../../contract/error-replies.js';
import { type BlockingEngine, type BlockingHost, isOver, type KeyListener, Rounds } from './rounds.js';
import type { Wait } from './wait.js';
import { type Waiter, type WaitingClient, WaitingLines } from './waiting-lines.js';

/** For how many request timeouts clients stay blocked while the node cannot reach a majority. */
const PATIENCE_REQUESTS = 3;

export const UNBLOCKED = new ErrorReply('UNBLOCKED client unblocked via CLIENT UNBLOCK');

/** `TIMEOUT` and `ERROR` as in CLIENT UNBLOCK; `LEFT` if the client is gone. */
const ENDINGS = { TIMEOUT: NULL_ARRAY, ERROR: UNBLOCKED, LEFT: WITHDRAWN } as const;

/** An attempt that is under way may still succeed, and the client then gets its reply. */
export type EndWait = (reason: keyof typeof ENDINGS | ErrorReply) => void;

export interface BlockingSettings {
  readonly requestTimeoutMs: number;
  /** Whether a command has to wait for the end of a pause. Call `resume` then. */
  isPaused?(name: string): boolean;
}

export class WaitingRoom {
  private readonly lines = new WaitingLines();
  private readonly rounds: Rounds;
  private arrivals = 0;
  /** Ends the subscription to the feed; null while no one waits. */
  private unsubscribe: (() => void) | null = null;

  constructor(
    private readonly engine: BlockingEngine,
    private readonly host: BlockingHost,
    { isPaused = () => false, requestTimeoutMs }: BlockingSettings,
  ) {
    const finish = (waiter: Waiter, reply: Reply): void => this.finish(waiter, reply);
    const patienceMs = PATIENCE_REQUESTS * requestTimeoutMs;
    this.rounds = new Rounds({ engine, host, lines: this.lines, patienceMs, isPaused, finish });
  }

  get keyCount(): number {
    return this.lines.keyCount;
  }

  private get isEmpty(): boolean {
    return this.lines.waiters.size === 0;
  }

  /** Answers the client once its command has found something, or has ended in another way. */
  add(wait: Wait, client: WaitingClient): EndWait {
    this.arrivals += 1;
    const waiter: Waiter = {
      wait,
      client,
      arrival: this.arrivals,
      lines: wait.keys.map((key) => this.lines.open(wait.command.database, key)),
      isBlocked: false,
      isAttempting: false,
      ending: undefined,
      cancelTimer: () => undefined,
    };
    this.lines.add(waiter);
    // Before its keys are read, so that no change falls between the two.
    this.unsubscribe ??= this.engine.changes?.subscribe(this.listener) ?? null;
    if (wait.timeoutMs > 0) this.endAfter(waiter, wait.timeoutMs);
    this.rounds.admit(waiter);
    return (reason) => this.end(waiter, reason instanceof ErrorReply ? reason : ENDINGS[reason]);
  }

  isAwaited(database: number, key: BinaryString): boolean {
    return this.lines.find(database, key) !== undefined;
  }

  /** See `BlockedClients.afterServing`. */
  afterServing(
    places: readonly (readonly [database: number, key: BinaryString])[],
    done: (error: ErrorReply | null) => void,
  ): void {
    for (const [database, key] of places) this.lines.markKey(database, key);
    if (this.isEmpty) done(null);
    else this.rounds.afterServing(done);
  }

  /** Looks at all keys again. */
  resume(): void {
    this.lines.markAll();
    this.rounds.wake();
  }

  private readonly listener: KeyListener = {
    changed: ({ changes }) => {
      for (const change of changes) this.lines.note(change);
      this.rounds.wake();
    },
    touched: (keys) => {
      for (const [database, key] of keys) this.lines.markKey(database, key);
      this.rounds.wake();
    },
    missed: () => this.resume(),
    live: () => this.resume(),
    poll: () => this.resume(),
  };

  private endAfter(waiter: Waiter, leftMs: number): void {
    waiter.cancelTimer = this.host.after(Math.min(leftMs, WAIT_MS_MAX), () => {
      if (leftMs > WAIT_MS_MAX) this.endAfter(waiter, leftMs - WAIT_MS_MAX);
      else this.end(waiter, NULL_ARRAY);
    });
  }

  private end(waiter: Waiter, ending: Reply): void {
    if (!isOver(waiter)) waiter.ending = ending;
    if (isOver(waiter) && !waiter.isAttempting) this.finish(waiter, waiter.ending ?? null);
  }

  private finish(waiter: Waiter, reply: Reply): void {
    if (!this.lines.waiters.has(waiter)) return;
    waiter.cancelTimer();
    this.lines.remove(waiter);
    this.rounds.forget(waiter);
    if (this.isEmpty) {
      this.unsubscribe?.();
      this.unsubscribe = null;
    }
    waiter.client.answer(reply);
  }
}
