/**
 * Merges the events of several nodes into one stream ordered by time. Each event is held back briefly, so
 * that an earlier event of another node can still go first. Events of one node always keep their order.
 */
import type { Cancel, Scheduler } from '../../base/host/scheduler.js';
import type { ClusterEvent } from '../../contracts/trace/events.js';

/** How long an event is held back: longer than a turn of a busy node, too short for a person to notice. */
const WINDOW_MS = 50;

interface HeldEvent {
  readonly event: ClusterEvent;
  /** The time of the event, or the latest earlier time of its node if that node's clock was set back. */
  readonly orderTime: number;
  readonly arrivedAt: number;
}

export class EventMerge {
  private held: HeldEvent[] = [];
  private readonly lastOrderTime = new Map<string, number>();
  private cancelTimer: Cancel | undefined;

  constructor(
    private readonly scheduler: Scheduler,
    private readonly emit: (event: ClusterEvent) => void,
  ) {}

  /** Events of one node must be added in sequence. */
  add(event: ClusterEvent): void {
    const orderTime = Math.max(event.time, this.lastOrderTime.get(event.node) ?? Number.NEGATIVE_INFINITY);
    this.lastOrderTime.set(event.node, orderTime);
    this.held.push({ event, orderTime, arrivedAt: this.scheduler.nowMs() });
    this.cancelTimer ??= this.scheduler.after(WINDOW_MS, () => this.release());
  }

  /** Discards the events that are held back. */
  close(): void {
    this.cancelTimer?.();
    this.held = [];
  }

  private release(): void {
    this.cancelTimer = undefined;
    const arrivedBefore = this.scheduler.nowMs() - WINDOW_MS + 1;
    const newestDue = this.held.reduce(
      (newest, held) => (held.arrivedAt <= arrivedBefore ? Math.max(newest, held.orderTime) : newest),
      Number.NEGATIVE_INFINITY,
    );
    // Events earlier than a due event are released with it; otherwise they would appear out of order.
    const due = this.held.filter((held) => held.orderTime <= newestDue).sort(byTime);
    this.held = this.held.filter((held) => held.orderTime > newestDue);
    if (this.held.length > 0) this.cancelTimer = this.scheduler.after(WINDOW_MS, () => this.release());
    for (const { event } of due) this.emit(event);
  }
}

/** Stable: events of one node with equal times keep their order. */
function byTime(left: HeldEvent, right: HeldEvent): number {
  return left.orderTime - right.orderTime;
}

/** The newest `count` events of all lists, ordered by time. Each list keeps its order. */
export function mergeRecent(lists: ReadonlyArray<readonly ClusterEvent[]>, count: number): ClusterEvent[] {
  const placed = lists.flatMap((events) => {
    let orderTime = Number.NEGATIVE_INFINITY;
    return events.map((event) => {
      orderTime = Math.max(orderTime, event.time);
      return { event, orderTime, arrivedAt: 0 };
    });
  });
  const ordered = placed.sort(byTime).map(({ event }) => event);
  return count <= 0 ? [] : ordered.slice(-count);
}
