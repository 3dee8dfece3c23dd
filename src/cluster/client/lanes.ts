/**
 * Keeps the calls to different shards apart, so that a shard without a majority delays only its own. A node answers the commands of a
 * connection in their order, so calls that must not wait for each other need a connection each.
 *
 * While a shard has calls under way, its further calls join them in their lane. Otherwise it takes the main lane if that is free, so a program
 * that awaits each call has a single connection. A call that concerns all shards runs in the main lane, after all earlier calls and before all
 * later ones. If it only reads and is slow, it lets those pass.
 *
 * A Pub/Sub message runs after all earlier writes. Later calls wait for it too, but only until it turns out to be slow.
 */

import { settlesWithin } from '../../base/host/waiting.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import type { Target } from './call-kinds.js';
import { type CallKind, CallOrder, waitedTooLong } from './call-order.js';
import { ClientConnections } from './client-connections.js';
import type { Attempt, ClusterClientOptions } from './failover.js';

/** A message that takes longer probably waits for a group without a majority. */
const MESSAGE_SLOW_MS = 1000;

export interface Lane {
  readonly order: CallOrder;
  readonly connections: ClientConnections;
}

/** `letPass`: later calls to single shards need no longer wait for this one, which only reads. */
type Work<Result> = (lane: Lane, letPass: () => void) => Promise<Result>;

/** `passed`: the reads of all shards that later calls no longer wait for. */
type Occupant = Target | 'passed';

interface Busy {
  readonly lane: Lane;
  calls: number;
}

interface Admission {
  readonly target: Target;
  /** It is higher for a later call. */
  readonly number: number;
}

interface Waiting extends Admission {
  start(target: Target): void;
}

export class Lanes {
  readonly main: Lane;
  private readonly others = new Map<Target, Lane>();
  private readonly busy = new Map<Occupant, Busy>();
  /** In the order of the calls. */
  private readonly waiting = new Set<Waiting>();
  /** The numbers of the writes that have not ended, in their order. */
  private readonly openWrites = new Set<number>();
  private slowMessages = 0;
  private callCount = 0;
  private succeededMs = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: ClusterClientOptions) {
    this.main = this.newLane();
  }

  /** `work` must take its turn in the lane before it awaits anything. */
  run<Result>(target: Target, kind: CallKind, attempt: Attempt, work: Work<Result>): Promise<Result> {
    // Without the settings, a further connection would lack what earlier commands have set.
    if (!this.options.sharding || this.options.settings === undefined)
      return work(this.main, () => undefined);
    this.callCount += 1;
    const number = this.callCount;
    const ended =
      target === 'message'
        ? this.timeMessage()
        : kind === 'write' || kind === 'alone'
          ? this.noteWrite(number)
          : null;
    const result = this.start({ target, number }, attempt, work);
    if (ended !== null) void result.then(ended, ended);
    return result;
  }

  /** Returns what to call when the write has ended. */
  private noteWrite(number: number): () => void {
    this.openWrites.add(number);
    return () => {
      this.openWrites.delete(number);
      this.admit();
    };
  }

  /** Returns what to call when the message has ended. */
  private timeMessage(): () => void {
    let isSlow = false;
    const cancel = this.options.host.after(MESSAGE_SLOW_MS, () => {
      isSlow = true;
      this.slowMessages += 1;
      this.admit();
    });
    return () => {
      cancel();
      if (isSlow) this.slowMessages -= 1;
    };
  }

  private start<Result>(call: Admission, attempt: Attempt, work: Work<Result>): Promise<Result> {
    const target = this.waiting.size === 0 ? this.admitted(call) : null;
    if (target !== null) return this.occupy(target, work);
    return new Promise((resolve, reject) => {
      const waiting: Waiting = { ...call, start: () => undefined };
      const started = new Promise<void>((noteStart) => {
        waiting.start = (admitted) => {
          noteStart();
          attempt.beginAt(this.succeededMs);
          if (attempt.isOver) reject(waitedTooLong());
          else resolve(this.occupy(admitted, work));
        };
      });
      this.waiting.add(waiting);
      if (this.slowMessages > 0) this.admit();
      void this.startsInTime(started, attempt).then((isSo) => {
        if (isSo || !this.waiting.delete(waiting)) return;
        reject(waitedTooLong());
        this.admit();
      });
    });
  }

  close(): void {
    for (const { connections } of [this.main, ...this.others.values()]) connections.close();
  }

  /** A call does not lose its time to earlier ones, as long as those succeed. */
  private async startsInTime(started: Promise<void>, attempt: Attempt): Promise<boolean> {
    while (!(await settlesWithin(this.options.host, started, attempt.remainingMs()))) {
      attempt.beginAt(this.succeededMs);
      if (attempt.isOver) return false;
    }
    return true;
  }

  /** As what the call may start now; null if it has to wait. */
  private admitted({ number, target: given }: Admission): Target | null {
    const { current } = this.main.connections;
    // An open transaction exists only on its connection.
    const target = current?.isOpen === true && current.isInTransaction ? 'all' : given;
    if (this.busy.size > 0 && this.busy.has('all') !== (target === 'all')) return null;
    if (target === 'message')
      return (this.openWrites.values().next().value ?? number) < number ? null : target;
    return typeof target === 'number' && this.busy.has('message') && this.slowMessages === 0 ? null : target;
  }

  private admit(): void {
    let hasPassed = false;
    for (const waiting of this.waiting) {
      const target = this.admitted(waiting);
      if (target === null && waiting.target === 'message' && this.slowMessages > 0) {
        hasPassed = true;
        continue;
      }
      // A call to all shards may begin or end a transaction, so it passes no message.
      if (target === null || (hasPassed && target === 'all')) return;
      this.waiting.delete(waiting);
      waiting.start(target);
    }
  }

  private async occupy<Result>(target: Target, work: Work<Result>): Promise<Result> {
    const lane = this.busy.get(target)?.lane ?? this.freeLane(target);
    let occupant: Occupant = target;
    const letPass = (): void => {
      if (occupant !== 'all') return;
      occupant = 'passed';
      this.enter(occupant, lane);
      this.leave('all');
    };
    this.enter(occupant, lane);
    try {
      const result = await work(lane, letPass);
      this.succeededMs = this.options.host.nowMs();
      return result;
    } finally {
      this.leave(occupant);
    }
  }

  private enter(occupant: Occupant, lane: Lane): void {
    this.busy.set(occupant, { lane, calls: (this.busy.get(occupant)?.calls ?? 0) + 1 });
  }

  private leave(occupant: Occupant): void {
    const busy = this.busy.get(occupant);
    invariant(busy !== undefined, 'a call has left a lane that it was not in');
    busy.calls -= 1;
    if (busy.calls === 0) this.busy.delete(occupant);
    this.admit();
  }

  private freeLane(target: Target): Lane {
    const isMainFree = [...this.busy.values()].every(({ lane }) => lane !== this.main);
    // A closed client opens nothing more, and its main lane rejects every call.
    if (isMainFree || this.main.connections.isClosed) return this.main;
    const lane = this.others.get(target) ?? this.newLane();
    this.others.set(target, lane);
    return lane;
  }

  private newLane(): Lane {
    return { order: new CallOrder(this.options.host), connections: new ClientConnections(this.options) };
  }
}
