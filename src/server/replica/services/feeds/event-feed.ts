/** The events of this run of the node. The newest are kept, and all are sent to the subscribers. */

import type { Scheduler } from '../../../../base/host/scheduler.js';
import type { ShardId } from '../../../../contracts/shards/slots.js';
import {
  type ClusterEvent,
  concernsShard,
  isSample,
  type ReplicaEvent,
} from '../../../../contracts/trace/events.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';

const KEPT_EVENTS_MAX = 2000;
/** Each of up to 64 shards has a sample for every tick. Only its newest one of this period becomes an event. */
const SHARD_SAMPLE_MS = 200;

export type EventListener = (event: ClusterEvent) => void;

export class EventFeed {
  /** The newest leader that this node has known; it may have lost it since. */
  lastLeader: NodeId | null = null;
  private readonly story: ClusterEvent[] = [];
  /** Kept separately, since they would soon crowd out all other events. */
  private readonly samples: ClusterEvent[] = [];
  private readonly listeners = new Set<EventListener>();
  private readonly heldSamples = new Map<ShardId, ReplicaEvent>();
  private sequence = 0;

  constructor(
    private readonly node: NodeId,
    private readonly scheduler: Pick<Scheduler, 'after' | 'wallMs'>,
  ) {}

  record(event: ReplicaEvent): void {
    if (event.shard === undefined || !isSample(event)) {
      this.publish(event);
      return;
    }
    if (this.heldSamples.size === 0)
      this.scheduler.after(SHARD_SAMPLE_MS, () => this.releaseSamples(), false);
    this.heldSamples.set(event.shard, event);
  }

  /** The newest `count` events, oldest first, with or without samples; fewer if fewer are kept. `shard`: see `concernsShard`. */
  recent(count: number, withSamples = true, shard: ShardId | null = null): readonly ClusterEvent[] {
    if (count <= 0) return [];
    const events = withSamples
      ? [...this.story, ...this.samples].sort((a, b) => a.sequence - b.sequence)
      : this.story;
    return events.filter((event) => concernsShard(event, shard)).slice(-Math.min(count, KEPT_EVENTS_MAX));
  }

  /** Returns the function that ends the subscription. */
  subscribe(listener: EventListener): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  private releaseSamples(): void {
    const samples = [...this.heldSamples.values()];
    this.heldSamples.clear();
    for (const sample of samples) this.publish(sample);
  }

  private publish(event: ReplicaEvent): void {
    if (event.type === 'leaderChanged' && event.shard === undefined)
      this.lastLeader = event.leader ?? this.lastLeader;
    this.sequence += 1;
    const place = { time: this.scheduler.wallMs(), node: this.node, sequence: this.sequence };
    // A busy node has an event for every tick, and V8 takes microseconds to add fields after a spread.
    const placed: ClusterEvent = Object.assign({}, event, place);
    const kept = isSample(event) ? this.samples : this.story;
    kept.push(placed);
    if (kept.length > 2 * KEPT_EVENTS_MAX) kept.splice(0, KEPT_EVENTS_MAX);
    for (const listener of this.listeners) listener(placed);
  }
}
