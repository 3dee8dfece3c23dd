/**
 * The one rule for timeouts: time does not count while there is evidence that the machine is slow, rather than that something has failed.
 * Nodes, gateways, the endpoint, the tools and the simulator all use it. `docs/internals/timeouts.md` gives an overview.
 *
 * It decides only when to give up. Leases, locks and expiry keep data safe, so they count all time and must never use it.
 */

/** The name of this process, which is that of no node. */
export const SELF = '';

/**
 * - `stall`: a timer of this process was late.
 * - `starvation`: the system shows a process as waiting for the processor or the disk.
 * - `work`: a node gives life signs during long work, etcd elects a leader, or a new gateway compares its clock.
 */
export type DelayCause = 'stall' | 'starvation' | 'work';

/** Chooses the delays that do not count against a timeout. */
export type Excuses = (cause: DelayCause, name: string) => boolean;

export const ANY_DELAY: Excuses = () => true;
/** For a wait that the long work of a node does not explain, such as that for a leader. */
export const SLOW_MACHINE: Excuses = (cause) => cause !== 'work';

/** For a wait on a client that may never act, and would use up all the time that a busy machine adds. */
export const OWN_STALLS: Excuses = (cause) => cause === 'stall';

/** For a wait on one node, so that the delays of another do not hide that it hangs. */
export function delaysOf(node: string): Excuses {
  return (_, name) => name === node || name === SELF;
}

/** The most that delays add to a timeout, apart from the longest stall. A lost request must end even if the delays never do. */
export const EXTENSION_MS_MAX = 120_000;
/** Life signs belong to the same work if they are at most this far apart. It is also the time for a reply to arrive after the work. */
export const SIGN_GAP_MS_MAX = 1000;
/** Timers are this late on a process that is merely busy. */
const LATE_MS_MAX = 50;
/** Looking at processes is not free, so it begins after this share of a timeout, which few waits reach. */
const QUIET_SHARE = 1 / 4;
const LOOKS_PER_TIMEOUT = 10;
const LOOK_MS_MIN = 40;
const LOST_TIMER_MS = 500;
const DELAYS_MAX = 4096;

/** What a process can find out about itself and the others of its cluster. */
export interface Witness {
  names(): Iterable<string>;
  /** What has delayed the process since the last look at it; null without evidence. */
  look(name: string): Exclude<DelayCause, 'stall'> | null;
  /** The time in which the looks so far have found the process running, or asleep for lack of work. */
  usableMs?(name: string): number;
}

export interface TimeoutPorts extends Witness {
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Runs `action` once after the delay. The returned function cancels it. */
  after(delayMs: number, action: () => void, keepsAlive: boolean): () => void;
}

export interface TimeoutOptions {
  readonly excuses?: Excuses;
  /** Whether the process keeps running for this timeout; it does by default. */
  readonly keepsAlive?: boolean;
}

export interface Timeout {
  /** Counts from now on. It has no effect once the timeout has ended. */
  restart(): void;
  cancel(): void;
}

interface Delay {
  readonly cause: DelayCause;
  readonly name: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

interface PlannedTimer {
  readonly delayMs: number;
  readonly dueMs: number;
}

export class Timeouts {
  /** In the order of their ends. They may overlap. */
  private readonly delays: Delay[] = [];
  private readonly timers = new Set<PlannedTimer>();
  /** When the timer that fired last was set. */
  private firedSetMs = Number.NEGATIVE_INFINITY;
  private timersCheckedMs = Number.NEGATIVE_INFINITY;
  private readonly looks = new Map<string, { readonly atMs: number; readonly cause: DelayCause | null }>();

  constructor(private readonly ports: TimeoutPorts) {}

  nowMs(): number {
    return this.ports.nowMs();
  }

  /** What remains of a timeout that began at `sinceMs`. Ask repeatedly while waiting, because asking is what collects the evidence. */
  leftMs(sinceMs: number, timeoutMs: number, excuses: Excuses = ANY_DELAY): number {
    const nowMs = this.ports.nowMs();
    const waitedMs = nowMs - sinceMs;
    if (waitedMs < QUIET_SHARE * timeoutMs) return timeoutMs - waitedMs;
    this.checkTimers(nowMs);
    for (const name of this.ports.names())
      if (excuses('starvation', name)) this.look(name, nowMs, lookMsOf(timeoutMs));
    return timeoutMs - waitedMs + this.excusedMs(sinceMs, nowMs, excuses);
  }

  /** Whether a process waits for the processor or the disk at present. This serves timeouts that a core counts in ticks. */
  isStarved(name: string): boolean {
    return this.look(name, this.ports.nowMs(), LOOK_MS_MIN) === 'starvation';
  }

  /** Grows while a process has the processor or needs none. It stands still without evidence, and between waits. */
  usableMs(name: string): number {
    this.look(name, this.ports.nowMs(), LOOK_MS_MIN);
    return this.ports.usableMs?.(name) ?? 0;
  }

  /** Takes the evidence that something which is no process of the cluster has been at work from `fromMs` until now. */
  noteWork(name: string, fromMs: number): void {
    this.add({ cause: 'work', name, fromMs, untilMs: this.ports.nowMs() }, fromMs);
  }

  /** Announces a timer, whose lateness then shows a stall. Call the returned function when it fires or is cancelled. */
  expectTimer(delayMs: number): () => void {
    const timer = { delayMs: Math.max(0, delayMs), dueMs: this.ports.nowMs() + delayMs };
    this.timers.add(timer);
    return () => {
      if (!this.timers.delete(timer)) return;
      const nowMs = this.ports.nowMs();
      if (nowMs >= timer.dueMs - 1) this.firedSetMs = timer.dueMs - delayMs;
      this.checkTimer(timer, nowMs);
    };
  }

  /** Runs `expired` once the timeout is over. It wakes in steps, so that it notices stalls and collects evidence. */
  start(
    timeoutMs: number,
    expired: () => void,
    { excuses, keepsAlive = true }: TimeoutOptions = {},
  ): Timeout {
    const { ports } = this;
    let sinceMs = ports.nowMs();
    const sleep = (delayMs: number): (() => void) => {
      const fired = this.expectTimer(delayMs);
      const cancel = ports.after(Math.ceil(delayMs), step, keepsAlive);
      return () => {
        cancel();
        fired();
      };
    };
    const step = (): void => {
      endSleep();
      const leftMs = this.leftMs(sinceMs, timeoutMs, excuses);
      const quietMs = sinceMs + QUIET_SHARE * timeoutMs - ports.nowMs();
      if (leftMs <= 0) expired();
      else endSleep = sleep(Math.min(leftMs, Math.max(quietMs, lookMsOf(timeoutMs))));
    };
    let endSleep = sleep(QUIET_SHARE * timeoutMs);
    return {
      restart: () => {
        sinceMs = ports.nowMs();
      },
      cancel: () => endSleep(),
    };
  }

  /** After a stall, input may be handled before the timers that are late. */
  private checkTimers(nowMs: number): void {
    if (Math.abs(nowMs - this.timersCheckedMs) < LATE_MS_MAX / 2) return;
    this.timersCheckedMs = nowMs;
    for (const timer of this.timers) {
      // A timer that later ones have overtaken is lost, as when a test has faked it. It would pass for a stall that never ends.
      if (timer.dueMs + LOST_TIMER_MS < this.firedSetMs) this.timers.delete(timer);
      else this.checkTimer(timer, nowMs);
    }
  }

  /**
   * The stall may have begun at any moment since the timer was set. Excusing that time too means that no timeout ends right after a long
   * stall, before this process has read what has arrived.
   */
  private checkTimer({ delayMs, dueMs }: PlannedTimer, nowMs: number): void {
    const lateMs = nowMs - dueMs;
    if (lateMs <= LATE_MS_MAX) return;
    this.add(
      { cause: 'stall', name: SELF, fromMs: dueMs - Math.min(delayMs, lateMs), untilMs: nowMs },
      dueMs,
    );
  }

  private look(name: string, nowMs: number, intervalMs: number): DelayCause | null {
    const last = this.looks.get(name);
    // A timer may fire a millisecond early.
    if (last !== undefined && Math.abs(nowMs - last.atMs) < intervalMs - 1) return last.cause;
    const cause = this.ports.look(name);
    this.looks.set(name, { atMs: nowMs, cause });
    const fromMs = last?.atMs ?? nowMs - intervalMs;
    if (cause !== null) this.add({ cause, name, fromMs, untilMs: nowMs }, fromMs);
    return cause;
  }

  /** The delay continues an earlier one of its kind that still lasted at `beganMs`. */
  private add(delay: Delay, beganMs: number): void {
    const { delays } = this;
    const at = delays.findLastIndex(
      ({ cause, name, untilMs }) => untilMs < beganMs || (cause === delay.cause && name === delay.name),
    );
    const earlier = delays[at];
    const continues = earlier !== undefined && earlier.untilMs >= beganMs;
    if (continues) delays.splice(at, 1);
    delays.push(continues ? { ...delay, fromMs: Math.min(earlier.fromMs, delay.fromMs) } : delay);
    if (delays.length > DELAYS_MAX) delays.shift();
  }

  /** Goes back in time, so that a moment with several delays counts once. */
  private excusedMs(sinceMs: number, nowMs: number, excuses: Excuses): number {
    let excusedMs = 0;
    let longestStallMs = 0;
    let reachedMs = nowMs;
    for (let at = this.delays.length - 1; at >= 0; at -= 1) {
      const delay = this.delays[at];
      if (delay === undefined || delay.untilMs <= sinceMs) break;
      // A delay ends in the future only if a test has faked the clock. It would excuse all time until then.
      if (delay.untilMs > nowMs || !excuses(delay.cause, delay.name)) continue;
      const fromMs = Math.max(delay.fromMs, sinceMs);
      excusedMs += Math.max(0, Math.min(delay.untilMs, reachedMs) - fromMs);
      reachedMs = Math.min(reachedMs, fromMs);
      if (delay.cause === 'stall') longestStallMs = Math.max(longestStallMs, delay.untilMs - fromMs);
    }
    return Math.min(excusedMs, EXTENSION_MS_MAX + longestStallMs);
  }
}

function lookMsOf(timeoutMs: number): number {
  return Math.max(LOOK_MS_MIN, timeoutMs / LOOKS_PER_TIMEOUT);
}
