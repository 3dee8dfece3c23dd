/**
 * Keeps the calls of one client in their order, although each finds its own way to a node and may have to be sent again.
 *
 * A connection keeps the order of its commands. So calls take turns to be sent, and as long as all goes well, they share one connection without
 * waiting for replies. Once one is in doubt or comes back, no further call is sent until all that are running have ended or come back too.
 * Those then go first, except for a write that a later one has overtaken.
 */

import type { Scheduler } from '../../base/host/scheduler.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import { ClientError } from '../api/client-error.js';

/**
 * - `write`: later calls depend on its outcome.
 * - `alone`: a write that runs when all earlier calls have ended, and before any later one is sent.
 * - `read`: it is repeated if an earlier write is.
 * - `other`: it only waits for its turn. It may block for any time, so nothing waits for its end.
 */
export type CallKind = 'write' | 'alone' | 'read' | 'other';

/** What a write has an order within, such as its shard or its keys. Null: it has an order with every write. */
export type Scopes = readonly (string | number)[] | null;

type State = 'new' | 'waiting' | 'sending' | 'running' | 'returned' | 'over';

export class Call {
  state: State = 'new';
  /** Whether it has taken effect, or may have. */
  isDone = false;
  /** Resolves once all calls that were sent before it have ended or come back. Look at its reply only then. */
  earlier: Promise<void> = Promise.resolve();
  leave = (): void => undefined;
  wake = (_mayBeSent: boolean): void => undefined;

  constructor(
    readonly kind: CallKind,
    readonly scopes: () => Scopes,
  ) {}
}

export class CallOrder {
  /** When a call last succeeded, on the monotonic clock. */
  succeededMs = Number.NEGATIVE_INFINITY;
  /** The next to be sent is the last of `front`, or else the first of `back`. */
  private front: Call[] = [];
  private readonly back: Call[] = [];
  private sending: Call | null = null;
  private runningCount = 0;
  /** What the running calls were sent on. */
  private way: object | undefined;
  private lastSent: Promise<void> = Promise.resolve();
  private isSettling = false;
  /** The calls that have come back and the writes that were done behind them, in their order. */
  private unsettled: Call[] = [];
  private hasReturnedWrite = false;

  constructor(private readonly clock: Pick<Scheduler, 'nowMs'>) {}

  /**
   * Call this for a new call, and to try one again. Resolves once it is the one to be sent: then call `start`, `turn` or `end`.
   * False: it must not be sent again, because a later write may have taken effect.
   */
  turn(call: Call): Promise<boolean> {
    const woken = new Promise<boolean>((resolve) => {
      call.wake = resolve;
    });
    const { state } = call;
    invariant(
      state === 'new' || state === 'sending' || state === 'running',
      'a call that waits or has ended took a turn',
    );
    call.state = state === 'running' ? 'returned' : 'waiting';
    if (state === 'new') this.back.push(call);
    else if (state === 'sending') {
      this.sending = null;
      this.front.push(call);
    } else {
      this.isSettling = true;
      this.hasReturnedWrite ||= call.kind === 'write';
      this.unsettled.push(call);
      this.leave(call);
    }
    this.advance();
    return woken;
  }

  /** Whether the call may be sent now. If so, send it before anything is awaited. Otherwise it needs another turn. */
  start(call: Call, connection?: object): boolean {
    invariant(call === this.sending, 'a call was sent out of turn');
    const way = call.kind === 'alone' ? call : connection;
    if (this.runningCount > 0 && way !== this.way) this.isSettling = true;
    if (this.isSettling) return false;
    this.sending = null;
    call.state = call.kind === 'other' ? 'new' : 'running';
    if (call.state === 'running') {
      this.way = way;
      this.runningCount += 1;
      call.earlier = this.lastSent;
      this.lastSent = new Promise((resolve) => {
        call.leave = resolve;
      });
    }
    this.advance();
    return true;
  }

  /** The outcome of a running write is in doubt. */
  hold(): void {
    if (this.runningCount > 0) this.isSettling = true;
  }

  /** Whether the reply to a read does not count, because it lacks an earlier write that is sent again. Ask after `earlier`. */
  mustRepeat(call: Call): boolean {
    return call.kind === 'read' && this.hasReturnedWrite;
  }

  /** Call this exactly once for each call, in whichever state. */
  end(call: Call, outcome: 'succeeded' | 'unknown' | 'refused'): void {
    const { state } = call;
    invariant(state !== 'over', 'a call has ended twice');
    call.state = 'over';
    if (outcome === 'succeeded') this.succeededMs = this.clock.nowMs();
    if (state === 'sending') this.sending = null;
    if (state === 'running') {
      call.isDone = call.kind === 'write' && outcome !== 'refused';
      if (call.isDone && this.hasReturnedWrite) this.unsettled.push(call);
      this.leave(call);
    }
    this.advance();
  }

  private leave(call: Call): void {
    invariant(this.runningCount > 0, 'more calls have left than were running');
    this.runningCount -= 1;
    call.leave();
  }

  private advance(): void {
    if (this.isSettling && this.runningCount === 0 && this.sending === null) this.settle();
    while (this.sending === null && !this.isSettling) {
      if (this.front.length === 0) this.front = this.back.splice(0).reverse();
      const next = this.front.pop();
      if (next === undefined) return;
      if (next.state !== 'waiting') continue;
      next.state = 'sending';
      this.sending = next;
      next.wake(true);
    }
  }

  /** Puts the calls that have come back at the head of the line. */
  private settle(): void {
    const done = new DoneScopes();
    for (const call of this.unsettled.reverse()) {
      if (call.isDone) done.add(call.scopes());
      if (call.state !== 'returned') continue;
      if (call.kind === 'write' && done.meets(call.scopes())) call.wake(false);
      else {
        call.state = 'waiting';
        this.front.push(call);
      }
    }
    this.unsettled = [];
    this.hasReturnedWrite = false;
    this.isSettling = false;
  }
}

export function waitedTooLong(): ClientError {
  const message = 'the command has waited too long for earlier ones of this client; nothing was done';
  return new ClientError('TIMEOUT', message, 'see `conclave status`');
}

class DoneScopes {
  private readonly scopes = new Set<string | number>();
  private isEmpty = true;
  private hasAll = false;

  add(scopes: Scopes): void {
    this.isEmpty = false;
    this.hasAll ||= scopes === null;
    for (const scope of scopes ?? []) this.scopes.add(scope);
  }

  meets(scopes: Scopes): boolean {
    return scopes === null ? !this.isEmpty : this.hasAll || scopes.some((scope) => this.scopes.has(scope));
  }
}
