/**
 * The shards in the terms of Redis Cluster, as this node sees them now. There a node is a master or a replica, never both. Clients
 * that find it in both roles send it READONLY and read old values, or leave it out of a scan. So a node that leads one shard is not
 * shown as a replica of another.
 */
import { slotsOf } from '../../../contracts/shards/slots.js';
import { majorityOf } from '../../../protocols/consensus/quorum.js';
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import type { Shard, Shards } from '../../replica/contract/engine.js';
import type { SlotGroup } from '../cluster/masters.js';
import type { ServerContext } from '../context/server-context.js';

export class Topology {
  private readonly self: MemberAddress;
  private readonly members: ReadonlyMap<NodeId, MemberAddress>;
  /** The nodes that exchange messages with this one, and itself. */
  private readonly linked: Set<NodeId>;
  /** The nodes on the other side of a partition, which clients may still reach. */
  private readonly cut = new Set<NodeId>();

  constructor(
    { information }: Pick<ServerContext, 'information'>,
    private readonly shards: Shards,
  ) {
    this.self = information.address;
    this.members = new Map([this.self, ...information.members()].map((member) => [member.id, member]));
    this.linked = new Set([this.self.id]);
    for (const { connected, id, receiving, sending } of information.peers()) {
      if (sending === 'cut' || receiving === 'cut') this.cut.add(id);
      else if (connected) this.linked.add(id);
    }
  }

  /** Null if this node knows of none, or if its process has ended. */
  leaderOf({ leader }: Shard): MemberAddress | null {
    const isAlive = leader !== null && (this.linked.has(leader) || this.cut.has(leader));
    return isAlive ? (this.members.get(leader) ?? null) : null;
  }

  /**
   * The leader, or else a running node that stands in for it: some clients do not start unless they reach a master for each
   * slot. A node that is cut off from the majority of a shard names one on the other side.
   */
  masterOf(shard: Shard): MemberAddress {
    const leader = this.leaderOf(shard);
    if (leader !== null) return leader;
    const replicas = [...shard.replicas].sort();
    const far = this.hasMajority(shard) ? [] : replicas.filter((id) => this.cut.has(id));
    const near = [...replicas, ...[...this.members.keys()].sort()].filter((id) => this.linked.has(id));
    return [...far, ...near].flatMap((id) => this.members.get(id) ?? [])[0] ?? this.self;
  }

  /** The shards that this node is the master of. */
  led(): readonly Shard[] {
    return this.shards.all.filter((shard) => this.masterOf(shard).id === this.self.id);
  }

  reachesReplicaOf({ replicas }: Shard): boolean {
    return replicas.some((id) => this.linked.has(id));
  }

  groups(): readonly SlotGroup[] {
    const { all } = this.shards;
    const masters = new Set(all.map((shard) => this.masterOf(shard).id));
    // With enough shards every node is about to lead one, and some clients never forget that they saw it as a replica.
    const showsReplicas = all.length < this.members.size;
    return all.map((shard) => ({
      slots: slotsOf(shard.id, all.length),
      master: this.masterOf(shard),
      replicas: (showsReplicas ? [...shard.replicas] : [])
        .sort()
        .filter((id) => !masters.has(id) && this.linked.has(id))
        .flatMap((id) => this.members.get(id) ?? []),
      epoch: shard.term,
      // A whole status is costly, and CLUSTER INFO, which the endpoint sends ten times a second, does not need it.
      get offset(): number {
        return shard.local?.status().commitIndex ?? 0;
      },
      isUp: this.linked.has(shard.leader ?? '') && this.hasMajority(shard),
    }));
  }

  private hasMajority({ replicas }: Shard): boolean {
    return replicas.filter((id) => this.linked.has(id)).length >= majorityOf(replicas.length);
  }
}
