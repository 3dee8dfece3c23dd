/**
 * Measures leases on one node's monotonic clock, so no step of a wall clock affects them. A lease runs from the moment that
 * the node first sees its stamp. That is after its renewal was sent, so it never ends earlier than its owner expects.
 *
 * A node that starts to measure, such as a new leader, gives the leases that it inherits all the time that their records
 * have left. If that happened again and again, they would never end. So it writes down what is left of them, at
 * intervals that double, until they are renewed.
 *
 * No command on a lock compares times. Each renewal leaves a random _stamp_ in the record. When a lease has run out, the node
 * proposes to end it only if it still has that stamp, so a renewal that enters the log first wins.
 */
import type { BinaryString } from '../../../../base/resp/reply.js';
import { LockCommand } from '../../../store/locks/handlers.js';
import type { Lock } from '../../../store/locks/lock.js';
import type { Host } from '../../contract/host.js';

const FIRST_CHECKPOINT_MS = 100;
/** When to repeat a command that has not ended a lease. */
const RETRY_MS = 250;
const COMMANDS_AT_ONCE_MAX = 256;
const NEVER = Number.POSITIVE_INFINITY;
const NONE: readonly never[] = [];

interface Timer {
  readonly seenMs: number;
  endMs: number;
  /** When to write what is left. */
  dueMs: number;
}

interface TimedLock {
  /** By stamp. */
  readonly timers: ReadonlyMap<string, Timer>;
  dueMs: number;
}

export class LeaseTimers {
  private readonly locks = new Map<BinaryString, TimedLock>();
  /** Nothing is due before this. */
  private dueMs = NEVER;

  constructor(private readonly host: Pick<Host, 'nowMs'>) {}

  /** Any state of a lock will do, even an outdated one, or one that is never chosen. */
  see(name: BinaryString, { leases }: Lock, isInherited = false): void {
    const nowMs = this.host.nowMs();
    const known = this.locks.get(name)?.timers;
    const timers = new Map<string, Timer>();
    let dueMs = NEVER;
    for (const { leftMs, stamp } of leases) {
      const checkpointMs = isInherited ? nowMs + FIRST_CHECKPOINT_MS : NEVER;
      const timer = known?.get(stamp) ?? { seenMs: nowMs, endMs: NEVER, dueMs: checkpointMs };
      if (nowMs + leftMs < timer.endMs) {
        timer.endMs = nowMs + leftMs;
        timer.dueMs = Math.min(timer.dueMs, timer.endMs);
      }
      timers.set(stamp, timer);
      dueMs = Math.min(dueMs, timer.dueMs);
    }
    if (timers.size === 0) this.locks.delete(name);
    else this.locks.set(name, { timers, dueMs });
    this.dueMs = Math.min(this.dueMs, dueMs);
  }

  /** For how long nothing is due. */
  get quietMs(): number {
    return this.dueMs === NEVER ? NEVER : this.dueMs - this.host.nowMs();
  }

  /** The commands to replicate now. */
  takeDue(): readonly (readonly BinaryString[])[] {
    if (this.dueMs === NEVER) return NONE;
    const nowMs = this.host.nowMs();
    if (nowMs < this.dueMs) return NONE;
    const commands: BinaryString[][] = [];
    this.dueMs = NEVER;
    for (const [name, lock] of this.locks) {
      if (lock.dueMs <= nowMs && commands.length < COMMANDS_AT_ONCE_MAX)
        commands.push([LockCommand.Shorten, name, ...takeTimes(lock, nowMs)]);
      this.dueMs = Math.min(this.dueMs, lock.dueMs);
    }
    return commands;
  }

  /** The command that ends the leases of one lock that are over; null if none is. */
  ending(name: BinaryString): readonly BinaryString[] | null {
    const nowMs = this.host.nowMs();
    const over = [...(this.locks.get(name)?.timers ?? [])].filter(([, { endMs }]) => endMs <= nowMs);
    return over.length === 0 ? null : [LockCommand.Shorten, name, ...over.flatMap(([stamp]) => [stamp, '0'])];
  }
}

/** The stamps that are due, each followed by the time that is left. */
function takeTimes(lock: TimedLock, nowMs: number): readonly string[] {
  const words: string[] = [];
  lock.dueMs = NEVER;
  for (const [stamp, timer] of lock.timers) {
    const { endMs, seenMs } = timer;
    if (timer.dueMs <= nowMs || endMs <= nowMs) {
      words.push(stamp, String(Math.max(0, Math.ceil(endMs - nowMs))));
      timer.dueMs = endMs <= nowMs ? nowMs + RETRY_MS : Math.min(endMs, nowMs + (nowMs - seenMs));
    }
    lock.dueMs = Math.min(lock.dueMs, timer.dueMs);
  }
  return words;
}
