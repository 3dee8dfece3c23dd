/**
 * Gives a replica its ticks, and sleeps over the _quiet_ ones, which would only advance counters. Waking a process costs far more than
 * such a tick. The core still gets every tick: the quiet ones arrive together, before its next input.
 */
import type { Host } from '../contract/host.js';

/**
 * A sleeping node notices neither a step of the wall clock nor that it is held up, so it looks at least this often. It is a little more
 * than two default heartbeats, so that a follower's alarm rings only once for both.
 */
const SLEEP_MS_MAX = 110;

export interface Ticked {
  /** How many of the next ticks are quiet, unless an input arrives. Too few do no harm. */
  quietTicks(): number;
  /** This many quiet ticks have passed. */
  passQuietly(ticks: number): void;
  /** A tick is due that may have work to do. `plan` must follow once it is handled. `wasStalled`: a sleep has ended too late. */
  tickDue(wasStalled: boolean): void;
}

/** How many ticks certainly come before a deadline that is `leftMs` away. */
export function ticksWithin(leftMs: number, tickMs: number): number {
  return Math.max(0, Math.ceil(leftMs / tickMs) - 1);
}

export class Ticker {
  /** The time of the last tick that was passed on, and how many quiet ones follow it. */
  private tickedMs = 0;
  private quietTicks = 0;
  /** Infinity while no alarm is set. */
  private alarmMs = Number.POSITIVE_INFINITY;
  private maySleep = false;
  /** The sleep ends only because of `SLEEP_MS_MAX`, so the replica probably needs no turn then. */
  private isCutShort = false;
  private cancel: (() => void) | undefined;

  constructor(
    private readonly host: Pick<Host, 'alarm' | 'every' | 'nowMs'>,
    private readonly tickMs: number,
    private readonly replica: Ticked,
    /** How much longer it may sleep, for a replica whose heartbeats can be this far apart. */
    private readonly idleMs = 0,
  ) {}

  start(): void {
    const { host, replica, tickMs } = this;
    if (host.alarm === undefined) this.cancel = host.every(tickMs, () => replica.tickDue(false));
    else {
      this.maySleep = true;
      this.tickedMs = host.nowMs();
      this.setAlarm();
    }
  }

  stop(): void {
    this.maySleep = false;
    this.quietTicks = 0;
    this.cancel?.();
  }

  /** Call this before anything reads or restarts a timer of the core. */
  catchUp(): void {
    if (this.quietTicks > 0) this.passUntil(this.host.nowMs());
  }

  /** Call this at the end of each turn. Once the next tick has work, that stands, so the turns of a busy node pay nothing here. */
  plan(): void {
    if (!this.maySleep || (this.quietTicks === 0 && this.alarmMs !== Number.POSITIVE_INFINITY)) return;
    const quietTicks = this.replica.quietTicks();
    this.quietTicks = Math.min(quietTicks, ticksWithin(SLEEP_MS_MAX + this.idleMs, this.tickMs));
    this.isCutShort = this.quietTicks < quietTicks;
    // Each heartbeat puts off a follower's deadline. An alarm that rings too early is cheaper than moving it every time, unless they are rare.
    const laterMs = this.dueMs - this.alarmMs;
    if (laterMs < -this.tickMs / 2 || laterMs > SLEEP_MS_MAX) this.setAlarm();
  }

  private get dueMs(): number {
    return this.tickedMs + (this.quietTicks + 1) * this.tickMs;
  }

  private passUntil(nowMs: number): void {
    const ticks = Math.min(this.quietTicks, Math.floor((nowMs - this.tickedMs) / this.tickMs));
    if (ticks <= 0) return;
    this.quietTicks -= ticks;
    this.tickedMs += ticks * this.tickMs;
    this.replica.passQuietly(ticks);
  }

  private setAlarm(): void {
    this.cancel?.();
    this.alarmMs = this.dueMs;
    this.cancel = this.host.alarm?.(this.alarmMs - this.host.nowMs(), this.ring);
  }

  private readonly ring = (): void => {
    const { dueMs, tickMs } = this;
    const nowMs = this.host.nowMs();
    if (nowMs < dueMs && this.alarmMs < dueMs - tickMs / 2) {
      this.setAlarm();
      return;
    }
    this.passUntil(dueMs);
    // Ticks do not catch up after a stall: a late tick must not look like many.
    const wasStalled = nowMs - dueMs > tickMs;
    this.tickedMs = wasStalled ? nowMs : dueMs;
    this.alarmMs = Number.POSITIVE_INFINITY;
    if (wasStalled || !this.isCutShort || this.replica.quietTicks() === 0) this.replica.tickDue(wasStalled);
    else {
      this.replica.passQuietly(1);
      this.plan();
    }
  };
}
