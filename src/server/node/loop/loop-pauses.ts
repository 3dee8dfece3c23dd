/**
 * Measures how long this node recently handled nothing. All its work runs on one event loop, so peers and
 * clients get no answer during a long turn.
 *
 * It compares the ticks that the replica has anyway with the time at which they were due.
 * `monitorEventLoopDelay` of Node.js needs a timer of its own, and waking an idle node for it is not free.
 *
 * A suspended process has paused, too: for its peers there is no difference. The sleep of the whole machine
 * counts only where the monotonic clock runs on during it, which it does not on Linux.
 */

const RECENT_MS = 60_000;
/** Timers are not exact: a tick that is later by less does not count, so an idle node has nothing to record. */
const PAUSE_MS_MIN = 5;
/** A pause may have begun at any moment of the sleep before a late tick. Counting a part of the sleep halves the possible error. */
const UNCOUNTED_SLEEP_MS = 45;
const COUNTED_SLEEP_MS_MAX = 65;

interface Pause {
  readonly endMs: number;
  readonly pauseMs: number;
}

export class LoopPauses {
  /** Each is shorter than the one before it: a pause hides earlier ones that were not longer. */
  private readonly recent: Pause[] = [];
  private tickDueMs = Number.POSITIVE_INFINITY;
  private countedSleepMs = 0;

  /** `nowMs`: monotonic milliseconds. */
  constructor(private readonly nowMs: () => number) {}

  /** Call this whenever the next tick is planned. `intervalMs`: the time until then. */
  ticked(intervalMs: number): void {
    const endMs = this.nowMs();
    const pauseMs = this.overdueMs(endMs);
    this.tickDueMs = endMs + intervalMs;
    this.countedSleepMs = Math.min(
      Math.max(0, Math.ceil(intervalMs) - UNCOUNTED_SLEEP_MS),
      COUNTED_SLEEP_MS_MAX,
    );
    if (pauseMs === 0) return;
    this.forgetOld(endMs);
    while ((this.recent.at(-1)?.pauseMs ?? Number.POSITIVE_INFINITY) <= pauseMs) this.recent.pop();
    this.recent.push({ endMs, pauseMs });
  }

  /**
   * The longest pause that ended in the last minute, in whole milliseconds; 0 on an idle node. With default
   * timing, it is exact to about one heartbeat.
   */
  longestMs(): number {
    const nowMs = this.nowMs();
    this.forgetOld(nowMs);
    // After a pause, requests may be answered before the next tick.
    return Math.max(this.recent[0]?.pauseMs ?? 0, this.overdueMs(nowMs));
  }

  private overdueMs(nowMs: number): number {
    const overdueMs = Math.floor(nowMs - this.tickDueMs);
    // A tick that is only a little late is no sign of a long pause.
    return overdueMs < PAUSE_MS_MIN ? 0 : overdueMs + Math.min(overdueMs, this.countedSleepMs);
  }

  private forgetOld(nowMs: number): void {
    while ((this.recent[0]?.endMs ?? nowMs) < nowMs - RECENT_MS) this.recent.shift();
  }
}
