/**
 * How many subscribers the channels and patterns of one node have. A script runs on a leader, but must count the subscribers of its
 * client's node, and cannot wait for that node. So each node keeps a copy of the counts of its peers.
 *
 * A connection between peers begins with all counts, and then carries each change. These frames are never dropped or delayed, so they
 * arrive before any script that is forwarded later.
 */
import { compileGlob, type Glob } from '../../../base/resp/glob.js';
import type { BinaryString } from '../../../base/resp/reply.js';

/** Their positions are on the wire: never reorder. */
export const SUBSCRIPTION_KINDS = ['channel', 'pattern', 'sharded'] as const;
export type SubscriptionKind = (typeof SUBSCRIPTION_KINDS)[number];

export interface SubscriberCount {
  readonly kind: SubscriptionKind;
  readonly name: BinaryString;
  readonly subscribers: number;
}

export class SubscriberCounts {
  private readonly counts: Readonly<Record<SubscriptionKind, Map<BinaryString, number>>> = {
    channel: new Map(),
    pattern: new Map(),
    sharded: new Map(),
  };
  private readonly globs = new Map<BinaryString, Glob>();

  constructor(private readonly changed?: (count: SubscriberCount) => void) {}

  /** The count of each name that has subscribers. */
  byName(kind: SubscriptionKind): ReadonlyMap<BinaryString, number> {
    return this.counts[kind];
  }

  *all(): Iterable<SubscriberCount> {
    for (const kind of SUBSCRIPTION_KINDS)
      for (const [name, subscribers] of this.counts[kind]) yield { kind, name, subscribers };
  }

  add(kind: SubscriptionKind, name: BinaryString, change: number): void {
    this.set({ kind, name, subscribers: (this.counts[kind].get(name) ?? 0) + change });
  }

  set(count: SubscriberCount): void {
    const { kind, name, subscribers } = count;
    if (subscribers === 0) {
      this.counts[kind].delete(name);
      if (kind === 'pattern') this.globs.delete(name);
    } else {
      this.counts[kind].set(name, subscribers);
      if (kind === 'pattern' && !this.globs.has(name)) this.globs.set(name, compileGlob(name));
    }
    this.changed?.(count);
  }

  /** How many times the node delivers a message of that channel. */
  deliveriesOf(channel: BinaryString, isSharded: boolean): number {
    if (isSharded) return this.counts.sharded.get(channel) ?? 0;
    let total = this.counts.channel.get(channel) ?? 0;
    for (const [pattern, subscribers] of this.counts.pattern)
      if (this.globs.get(pattern)?.(channel)) total += subscribers;
    return total;
  }
}
