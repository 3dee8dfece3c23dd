/**
 * Subscribers to keyspace notifications, and a program that sets one new key after another. For as long as its connection lasts, a subscriber
 * gets each event once, and those of a shard in their order.
 */

import { PushReply, type Reply } from '../../../../base/resp/reply.js';
import { isOperatingError, unanswered } from '../../../../cluster/api/client-error.js';
import type { Following } from '../../../../cluster/api/keys.js';
import { followCommand } from '../../../../cluster/client/follow-command.js';
import { keyPrefixesOf } from '../../workload/key-prefixes.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, ANSWER_MS_MAX, ENDPOINT, isUnknown } from './actor.js';
import { startPublisher } from './publisher.js';

const EVERY_EVENT = 'subscribers get every event';
const CHANNEL = '__keyspace@0__:';
const PREFIX = 'noticed:';
const SUBSCRIBE = ['PSUBSCRIBE', `${CHANNEL}${PREFIX}*`];
const WRITE_PAUSE_MS_MAX = 250;
const STAY_MS_MAX = 30_000;
/** Longer than a node keeps its streams open without a subscriber. */
const AWAY_MS_MAX = 3000;

interface Write {
  readonly key: string;
  /** The hash tag, which stands for the shard. */
  readonly tag: string;
  readonly number: number;
  outcome: 'done' | 'refused' | 'unknown';
}

export function startSubscribers(world: ClientWorld): readonly Client[] {
  const writer = new Actor(world, 'setter');
  const keys = writer.openKeys();
  const tags = keyPrefixesOf(world.plan);
  const writes: Write[] = [];
  writer.repeat(WRITE_PAUSE_MS_MAX, async () => {
    const tag = writer.random.pick(tags);
    const write: Write = {
      key: `${PREFIX}${tag}:${writes.length}`,
      tag,
      number: writes.length,
      outcome: 'unknown',
    };
    writes.push(write);
    const result = await writer.call(['SET', write.key], () => keys.put(write.key, ''));
    if (!isUnknown(result)) write.outcome = isOperatingError(result) ? 'refused' : 'done';
  });
  // With shards, only a subscriber at the endpoint gets the events of all.
  const second = subscribing(new Actor(world, 'subscriber2'), writes, world.plan.sharding !== undefined);
  return [writer, subscribing(new Actor(world, 'subscriber1'), writes, true), second, startPublisher(world)];
}

function subscribing(actor: Actor, writes: readonly Write[], usesEndpoint: boolean): Actor {
  const keys = actor.openKeys();
  let present: { readonly following: Following; readonly subscription: Subscription } | null = null;
  let isOver = false;
  const follow = async (onReply: (reply: Reply) => void): Promise<Following | null> => {
    if (!usesEndpoint) return keys.follow(SUBSCRIBE, onReply);
    const connection = await actor.connect(ENDPOINT);
    return connection && followCommand(connection, SUBSCRIBE, ANSWER_MS_MAX, onReply);
  };
  const work = async (): Promise<void> => {
    for (
      await actor.sleep(WRITE_PAUSE_MS_MAX);
      !actor.world.isEnding();
      await actor.sleep(actor.random.pick([50, AWAY_MS_MAX]))
    ) {
      const subscription = new Subscription(actor, writes);
      const following = await follow(actor.checking((reply) => subscription.take(reply))).catch(unanswered);
      if (following === null) continue;
      present = { following, subscription };
      if (isOver) following.close();
      actor.host.after(
        actor.random.between(0, STAY_MS_MAX),
        () => actor.world.isEnding() || following.close(),
      );
      await following.ended;
      present = null;
    }
  };
  actor.spawn(work());
  actor.lastChecks = async () => {
    await actor.eventually(EVERY_EVENT, () => {
      const missed = present?.subscription.firstMissed(() => true);
      return missed === undefined ? null : `was still connected without the event of ${missed.key}`;
    });
    isOver = true;
    present?.following.close();
  };
  return actor;
}

/** What one connection has got. */
class Subscription {
  private readonly seen = new Set<Write>();
  /** The number of the first write that was sent after the confirmation. */
  private first: number | null = null;

  constructor(
    private readonly actor: Actor,
    private readonly writes: readonly Write[],
  ) {}

  take(reply: Reply): void {
    const { actor, seen, writes } = this;
    const [kind, , channel, event] =
      reply instanceof PushReply ? reply.items : Array.isArray(reply) ? reply : [];
    if (kind === 'psubscribe') {
      this.first = writes.length;
      return;
    }
    const write = writes.findLast(({ key }) => CHANNEL + key === channel);
    const isTrue =
      write !== undefined && write.outcome !== 'refused' && event === 'set' && this.first !== null;
    actor.require(isTrue, EVERY_EVENT, `got ${JSON.stringify(reply)}, which is no event that has happened`);
    if (write === undefined) return;
    actor.require(!seen.has(write), EVERY_EVENT, `got the event of ${write.key} twice`);
    seen.add(write);
    // Each write is sent once the one before it has ended, so one that was done has come first.
    const missed = this.firstMissed(({ number, tag }) => tag === write.tag && number < write.number);
    actor.require(
      missed === undefined,
      EVERY_EVENT,
      `got the event of ${write.key} without that of ${missed?.key}`,
    );
  }

  firstMissed(isDue: (write: Write) => boolean): Write | undefined {
    const later = this.writes.slice(this.first ?? this.writes.length);
    return later.find((write) => write.outcome === 'done' && !this.seen.has(write) && isDue(write));
  }
}
