/**
 * Shows others that this node makes progress with long work, so that they do not take it for dead. Only the work itself causes a
 * sign (`work-meter.ts`). A node that is suspended or stuck sends none, and is replaced after the usual timeout.
 */
import { EXTENSION_MS_MAX, SELF, SIGN_GAP_MS_MAX } from '../../../base/progress/timeouts.js';
import type { NodeId } from '../../../protocols/consensus/types.js';

/** A busy machine causes single signs too. Work is long from this many on, and is marked for the tools once for each as many. */
const LONG_WORK_SIGNS = 4;
const INTERVAL_MS_MAX = 50;
/** Work that begins this long before a sign would be due cannot rely on the next tick to show that it is long. */
const LONG_SLEEP_MS = 160;

export interface LifeSignPorts {
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Leaves a mark for the tools and the endpoint, whose questions a busy node cannot answer. */
  mark(): void;
  /** Runs `action` once the present turn has ended. Only a node that sleeps for long needs it. */
  readonly afterTurn?: ((action: () => void) => void) | undefined;
}

export class LifeSigns {
  /** Sends a sign to the peers at once, if the node has any yet. `isStalled`: the node cannot send its heartbeats. */
  send: (isStalled: boolean) => void = () => undefined;
  private readonly intervalMs: number;
  private readonly own = new Series();
  private readonly ofPeers = new Map<NodeId, Series>();
  /** From this time on, progress causes a sign. Each tick puts it off. */
  private dueMs: number;
  /** A turn that lasts beyond this time is taken for an endless loop. Loading the data, before the first tick, has no limit. */
  private endlessMs = Number.POSITIVE_INFINITY;
  /** Like `dueMs`, for a turn that has begun during a long sleep. */
  private turnDueMs = Number.POSITIVE_INFINITY;
  private slicedMs = Number.NEGATIVE_INFINITY;
  private slicingSinceMs = 0;

  constructor(
    heartbeatMs: number,
    private readonly ports: LifeSignPorts,
  ) {
    this.intervalMs = Math.min(heartbeatMs, INTERVAL_MS_MAX);
    this.dueMs = ports.nowMs() + this.intervalMs;
  }

  /** Call this on every tick. `tickMs`: the time until the next one. */
  ticked(tickMs: number): void {
    this.dueMs = this.ports.nowMs() + tickMs + this.intervalMs;
    this.endlessMs = this.dueMs + EXTENSION_MS_MAX;
  }

  /** Work has advanced within a turn. */
  readonly progressed = (): void => {
    const nowMs = this.ports.nowMs();
    if (this.dueMs - nowMs > LONG_SLEEP_MS) this.timeTurn(nowMs);
    if (nowMs < Math.min(this.dueMs, this.turnDueMs) || nowMs > this.endlessMs) return;
    if (nowMs >= this.dueMs) this.dueMs = nowMs + this.intervalMs;
    if (Number.isFinite(this.turnDueMs)) this.turnDueMs = nowMs + this.intervalMs;
    this.sign(nowMs, true);
  };

  /** See `Host`. Heartbeats leave between the slices, but requests wait for the last one. */
  readonly workContinues = (): void => {
    const nowMs = this.ports.nowMs();
    if (nowMs - this.slicedMs > 2 * INTERVAL_MS_MAX) this.slicingSinceMs = nowMs;
    this.slicedMs = nowMs;
    if (nowMs - this.slicingSinceMs < INTERVAL_MS_MAX) return;
    this.slicingSinceMs = nowMs;
    this.sign(nowMs, false);
  };

  /** A sign of a peer has arrived. */
  received(peer: NodeId): void {
    const series = this.ofPeers.get(peer) ?? new Series();
    this.ofPeers.set(peer, series);
    series.add(this.ports.nowMs());
  }

  /** Those that have ever sent a sign. */
  get peers(): Iterable<NodeId> {
    return this.ofPeers.keys();
  }

  /** Whether a peer, or `SELF`, makes progress with long work. */
  isWorking(name: NodeId): boolean {
    return (name === SELF ? this.own : this.ofPeers.get(name))?.isLong(this.ports.nowMs()) === true;
  }

  private timeTurn(nowMs: number): void {
    const { afterTurn } = this.ports;
    if (afterTurn === undefined || Number.isFinite(this.turnDueMs)) return;
    this.turnDueMs = nowMs + this.intervalMs;
    afterTurn(() => {
      this.turnDueMs = Number.POSITIVE_INFINITY;
    });
  }

  private sign(nowMs: number, isStalled: boolean): void {
    this.send(isStalled);
    this.own.add(nowMs);
    if (this.own.count % LONG_WORK_SIGNS === 0) this.ports.mark();
  }
}

/** The latest signs that followed each other without a gap. */
class Series {
  count = 0;
  private lastMs = Number.NEGATIVE_INFINITY;

  add(nowMs: number): void {
    this.count = nowMs - this.lastMs > SIGN_GAP_MS_MAX ? 1 : this.count + 1;
    this.lastMs = nowMs;
  }

  isLong(nowMs: number): boolean {
    return this.count >= LONG_WORK_SIGNS && nowMs - this.lastMs <= SIGN_GAP_MS_MAX;
  }
}
