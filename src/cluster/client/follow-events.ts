/** The events of a whole cluster, reported by all its nodes, as one stream ordered by time. */

import { processName } from '../../contracts/members/proxy-name.js';
import type { ClusterEvent } from '../../contracts/trace/events.js';
import { shownEvent } from '../../contracts/trace/shown-event.js';
import { type NodeAddress, votersAmong } from '../api/backend.js';
import type { ClientError } from '../api/client-error.js';
import type { EventStream, FollowedEvents, RecentEvents } from '../api/observer.js';
import type { ClusterAccess } from './connect-to-node.js';
import { EventMerge, mergeRecent } from './event-merge.js';
import { NodeEvents, rememberedEvents } from './node-events.js';

export type FollowOptions = ClusterAccess & Omit<FollowedEvents, 'nodes'>;

/** Follows every node. Nodes that are down join when they are back. Ends only with `close`. */
export class ClusterEvents implements EventStream {
  readonly ended: Promise<void>;
  private end: (error?: ClientError) => void = () => {};
  private readonly merge: EventMerge;
  private readonly nodes = new Map<string, NodeEvents>();
  /** Members whose past events are still to come. New events wait for them. */
  private readonly awaited = new Set<string>();
  private readonly past: Array<readonly ClusterEvent[]> = [];
  private readonly waiting: ClusterEvent[] = [];

  constructor(private readonly options: FollowOptions) {
    this.merge = new EventMerge(options.host, options.onEvent);
    this.ended = new Promise((resolve, reject) => {
      this.end = (error) => {
        for (const node of this.nodes.values()) node.close();
        this.merge.close();
        if (error === undefined) resolve();
        else reject(error);
      };
    });
    for (const { id } of options.members) this.awaited.add(id);
    for (const member of options.members) this.follow(member, options.recentCount);
  }

  /** Follows these members from now on, and shows everything that new ones have done. */
  change(members: readonly NodeAddress[]): void {
    for (const [id, node] of this.nodes) {
      if (members.some((member) => member.id === id)) continue;
      node.close();
      this.nodes.delete(id);
      this.release(id, []);
    }
    for (const member of members) if (!this.nodes.has(member.id)) this.follow(member, null);
  }

  close(): void {
    this.end();
  }

  /** `recentCount`: null for a node that has just joined, all of whose events are new. */
  private follow(member: NodeAddress, recentCount: number | null): void {
    const { cluster, host, password, shard } = this.options;
    const options =
      recentCount === null
        ? {
            host,
            password,
            cluster,
            shard,
            recentCount: Number.POSITIVE_INFINITY,
            recentWithoutSamples: true,
          }
        : { host, password, cluster, shard, recentCount };
    const event = (reported: ClusterEvent): void => {
      const [one] = shownEvents([reported], this.options);
      if (one === undefined) return;
      if (this.awaited.size === 0) this.merge.add(one);
      else this.waiting.push(one);
    };
    const recent = (events: readonly ClusterEvent[]): void => {
      if (recentCount === null) events.forEach(event);
      else this.release(member.id, shownEvents(events, this.options));
    };
    const node = new NodeEvents(member, options, { recent, event, failed: (error) => this.end(error) });
    this.nodes.set(member.id, node);
    node.run().catch(this.end);
  }

  /** Emits the past events once those of every node are known. */
  private release(id: string, past: readonly ClusterEvent[]): void {
    if (!this.awaited.delete(id)) return;
    const { accepts = () => true, recentCount } = this.options;
    this.past.push(past.filter(accepts));
    if (this.awaited.size > 0) return;
    const recent = mergeRecent(this.past.splice(0), recentCount);
    for (const event of [...recent, ...this.waiting.splice(0)]) this.merge.add(event);
  }
}

/**
 * The newest `count` of the events that `choose` selects, over all nodes that answer, oldest first. `choose`
 * receives all events that the nodes still have, ordered by time. Rejects with ClientError only if no node
 * answers.
 */
export async function recentEvents(
  options: ClusterAccess & Omit<RecentEvents, 'nodes'>,
): Promise<readonly ClusterEvent[]> {
  const { count, choose = (events) => events } = options;
  const results = await Promise.allSettled(
    options.members.map((member) => rememberedEvents(member, options)),
  );
  const lists = results.flatMap((result) =>
    result.status === 'fulfilled' ? [shownEvents(result.value, options)] : [],
  );
  if (lists.length === 0 && results.length > 0) {
    throw results.find((result) => result.status === 'rejected')?.reason;
  }
  for (const [at, { id }] of options.members.entries())
    if (results[at]?.status === 'rejected') options.onMissing?.(processName(id));
  const chosen = choose(mergeRecent(lists, Number.POSITIVE_INFINITY));
  return count <= 0 ? [] : chosen.slice(-count);
}

function shownEvents(events: readonly ClusterEvent[], { members }: ClusterAccess): readonly ClusterEvent[] {
  return events.flatMap((event) => shownEvent(event, votersAmong(members)) ?? []);
}
