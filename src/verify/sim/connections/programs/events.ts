/** A program that follows the events of the cluster. Each process of a node numbers its events, so a gap or a repetition shows. */

import { isOperatingError } from '../../../../cluster/api/client-error.js';
import { ClusterEvents, recentEvents } from '../../../../cluster/client/follow-events.js';
import { ENDPOINT_WORD, PROXY_WORD } from '../../../../contracts/members/proxy-name.js';
import { type ClusterEvent, concernsShard, isSample } from '../../../../contracts/trace/events.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, ANSWER_MS_MAX } from './actor.js';

const EVERY_EVENT = 'followers get every event';
const PAUSE_MS_MAX = 8000;
const RECENT_COUNT = 20;

export function startEvents(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'follower');
  let follower = new Follower(actor);
  actor.lastChecks = async () => {
    // A follower owes only the events that come after it has reached a node.
    for (const event of await newestEvents(actor, follower.shard))
      await actor.eventually(EVERY_EVENT, () => (follower.lacks(event) ? `lacked ${titleOf(event)}` : null));
    follower.events.close();
  };
  actor.repeat(PAUSE_MS_MAX, async () => {
    await newestEvents(actor, follower.shard);
    if (actor.random.chance(0.5)) return;
    follower.events.close();
    await follower.events.ended;
    follower = new Follower(actor);
  });
  return [actor];
}

class Follower {
  readonly events: ClusterEvents;
  readonly shard: number | undefined;
  /** The node that it takes for one that has just joined. The past of that comes without its samples. */
  private readonly newMember: string | undefined;
  private readonly seen = new Set<string>();
  private readonly latest = new Map<string, ClusterEvent>();

  constructor(private readonly actor: Actor) {
    const { access, random, world } = actor;
    const { sharding } = world.plan;
    this.shard = sharding && random.chance(0.3) ? random.integer(0, sharding.shards - 1) : undefined;
    this.newMember = random.chance(0.3) ? access.members[0]?.id : undefined;
    this.events = new ClusterEvents({
      ...access,
      members: access.members.filter(({ id }) => id !== this.newMember),
      shard: this.shard,
      recentCount: random.pick([0, RECENT_COUNT]),
      onEvent: actor.checking((event) => this.take(event)),
    });
    actor.spawn(this.events.ended);
    this.events.change(access.members);
  }

  lacks(event: ClusterEvent): boolean {
    const latest = this.latest.get(event.node);
    const isOwed = event.node !== this.newMember || !isSample(event);
    return (
      latest !== undefined && !this.seen.has(titleOf(event)) && latest.sequence < event.sequence && isOwed
    );
  }

  private take(event: ClusterEvent): void {
    const { actor, seen, shard } = this;
    const title = titleOf(event);
    actor.require(!seen.has(title), EVERY_EVENT, `got ${title} twice`);
    actor.require(concernsShard(event, shard ?? null), EVERY_EVENT, `got ${title} of another shard`);
    const before = this.latest.get(event.node)?.sequence;
    const isNext = before === undefined || event.sequence === before + 1 || event.sequence === 1;
    // Most events of the proxy are not shown.
    const isOfProxy = event.node === PROXY_WORD || event.node === ENDPOINT_WORD;
    actor.require(
      isNext || isOfProxy || shard !== undefined || event.node === this.newMember,
      EVERY_EVENT,
      `got ${title} after event ${before}`,
    );
    seen.add(title);
    this.latest.set(event.node, event);
  }
}

async function newestEvents(actor: Actor, shard: number | undefined): Promise<readonly ClusterEvent[]> {
  const missing: string[] = [];
  const sentMs = actor.nowMs;
  const options = { ...actor.access, shard, count: RECENT_COUNT, timeoutMs: ANSWER_MS_MAX };
  const events = await actor.call(['EVENTS'], () =>
    recentEvents({ ...options, onMissing: (id) => missing.push(id) }),
  );
  if (isOperatingError(events)) return [];
  actor.require(
    missing.length === 0 || !actor.wasCalmSince(sentMs),
    EVERY_EVENT,
    `got no events of ${missing}`,
  );
  const isInOrder = events.every((event, at) =>
    events.slice(0, at).every(({ node, sequence }) => node !== event.node || sequence < event.sequence),
  );
  actor.require(
    isInOrder && events.length <= RECENT_COUNT,
    EVERY_EVENT,
    'got other recent events than it had asked for',
  );
  return events;
}

function titleOf({ node, sequence, time, type }: ClusterEvent): string {
  return `event ${sequence} of ${node} (${type} at ${time})`;
}
