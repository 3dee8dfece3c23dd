/** With redirects, a sharded channel belongs to its slot. As in Redis Cluster, its subscriptions end when the slot leaves the node. */

import { keySlot } from '../../../base/resp/key-slot.js';
import { type BinaryString, PushReply } from '../../../base/resp/reply.js';
import { type ShardId, shardOfSlot } from '../../../contracts/shards/slots.js';
import type { ServerContext } from '../context/server-context.js';
import { isRedirected } from './shard-scope.js';
import { Topology, type TopologySource } from './topology.js';

type Server = TopologySource & Pick<ServerContext, 'clients' | 'scheduler' | 'subscriptions'>;

/** What a node serves also depends on shards that it does not hold, and no event reports their leaders. */
const CHECK_MS = 100;

export class SlotChannels {
  /** The shards whose channels may have subscribers here. A check is planned unless this is empty. */
  private readonly followed = new Set<ShardId>();
  private isChecking = false;

  constructor(private readonly server: Server) {}

  /** Call it when a client that gets redirections has subscribed. */
  follow(channel: BinaryString): void {
    this.followed.add(this.shardOf(channel));
    if (!this.isChecking) this.planCheck();
  }

  private planCheck(): void {
    if (this.server.subscriptions.byName('sharded').size === 0) this.followed.clear();
    this.isChecking = this.followed.size > 0;
    if (this.isChecking) this.server.scheduler.after(CHECK_MS, () => this.check(), false);
  }

  /** Subscribers first get the messages that were published while the slot was here. */
  private check(): void {
    if (this.departed().size === 0) this.planCheck();
    else {
      this.server.engine.messages?.catchUp(() => {
        this.unsubscribe(this.departed());
        this.planCheck();
      });
    }
  }

  /** A shard without a leader has not left yet, because its subscribers would have nowhere to go. */
  private departed(): ReadonlySet<ShardId> {
    const topology = new Topology(this.server);
    const served = topology.served();
    const elsewhere = (this.server.engine.shards?.all ?? [])
      .filter((shard) => !served.includes(shard) && topology.leaderOf(shard) !== null)
      .filter(({ id }) => topology.earlyOwnerOf(id)?.id !== topology.self.id);
    return this.followed.intersection(new Set(elsewhere.map(({ id }) => id)));
  }

  private unsubscribe(shards: ReadonlySet<ShardId>): void {
    const { subscriptions } = this.server;
    for (const shard of shards) this.followed.delete(shard);
    for (const client of [...this.server.clients()].filter(isRedirected)) {
      for (const channel of subscriptions.namesOf(client, 'sharded')) {
        if (!shards.has(this.shardOf(channel))) continue;
        subscriptions.remove(client, 'sharded', channel);
        client.push(new PushReply(['sunsubscribe', channel, subscriptions.namesOf(client, 'sharded').size]));
      }
    }
  }

  private shardOf(channel: BinaryString): ShardId {
    return shardOfSlot(keySlot(channel), this.server.engine.shards?.all.length ?? 1);
  }
}
