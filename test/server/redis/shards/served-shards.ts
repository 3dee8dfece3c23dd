/** Real nodes with shards on virtual time, with real client servers in front of them. */

import { GROUP_ID } from '../../../../src/protocols/consensus/types.js';
import type { ReplicaMessage } from '../../../../src/server/replica/contract/replica-message.js';
import { ShardedNodes } from '../../replica/engines/shards/sharded-nodes.js';
import { UNTIMED } from '../../replica/script-cluster.js';
import { type Host, type HostOptions, startHost } from '../harness.js';

/** Sends requests in one write, and lets virtual time pass until all are answered. */
export type Ask = (...requests: readonly (string | readonly string[])[]) => Promise<unknown[]>;

export const portOf = (id: string | null | undefined): number => 7400 + Number(id?.slice(1));

export const isOfMetadataGroup = (message: ReplicaMessage): boolean =>
  message.type === 'raft' && message.message.groupId === GROUP_ID;

export class ServedShards extends ShardedNodes {
  override interpreter = UNTIMED;

  /** A node that has no replica of the shard. */
  stranger(shard: number): string {
    return this.ids.find((id) => !this.state(shard).replicas.includes(id)) as string;
  }

  leader(shard: number): string {
    return this.state(shard).leader as string;
  }

  followers(shard: number): string[] {
    return this.state(shard).replicas.filter((id) => id !== this.leader(shard));
  }

  metadataFollower(): string {
    return this.ids.find((id) => this.node(id).cluster.core.role === 'follower') as string;
  }

  /** The node gets no entries of the metadata group, and so no Pub/Sub messages, for that long. */
  delayMetadataFor(id: string, forMs: number): void {
    const untilMs = this.nowMs + forMs;
    this.carries = ({ message, to }) => this.nowMs >= untilMs || to !== id || !isOfMetadataGroup(message);
  }

  /** Resolves once all nodes know the new leader. */
  async handOver(shard: number, target: string): Promise<void> {
    this.node(this.leader(shard))
      .engine.shards.replicaOf(shard)
      ?.transferLeadership(target, () => {});
    const nodes = [...this.running.values()];
    await this.until(() => nodes.every(({ engine }) => engine.shards.all[shard]?.leader === target));
  }

  /** Leaves the shard with one follower, which it returns. */
  async breakShard(shard: number): Promise<string> {
    const [survivor = '', other = ''] = this.followers(shard);
    this.kill(this.leader(shard));
    this.kill(other);
    await this.pass(1500);
    return survivor;
  }

  async connect(id: string, options: HostOptions = {}): Promise<Ask> {
    return this.connectTo(await this.startServer(id, options));
  }

  startServer(id: string, options: HostOptions = {}): Promise<Host> {
    const addressOf = (member: string) => ({
      id: member,
      host: '127.0.0.1',
      clientPort: portOf(member),
      peerPort: portOf(member) + 100,
    });
    const peerOf = (peer: string) =>
      ({ id: peer, connected: this.running.has(peer), sending: 'ok', receiving: 'ok' }) as const;
    const information = {
      address: addressOf(id),
      members: () => this.ids.map(addressOf),
      peers: () => this.ids.filter((peer) => peer !== id).map(peerOf),
    };
    return startHost({ ...options, id, realEngine: this.node(id).engine, information });
  }

  async connectTo(host: Host): Promise<Ask> {
    const client = await host.connect();
    return async (...requests) => {
      const expected = client.replies.length + requests.length;
      client.send(...requests);
      while (client.replies.length < expected && !client.closed) await this.pass(1);
      return client.next(requests.length);
    };
  }
}
