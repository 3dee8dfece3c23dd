/**
 * What each node is in the terms of Redis Cluster and Sentinel, as this node sees it now. There a node is a master or the replica of
 * one master, never both. Clients that find it in both roles send it READONLY and read old values, or leave it out of a scan. So a node
 * that leads one shard is not a replica for another. Without shards, the leader is the master of all slots.
 */

import { SLOT_COUNT } from '../../../base/resp/key-slot.js';
import { isProxyName } from '../../../contracts/members/proxy-name.js';
import { isLedReport } from '../../../contracts/report/engines.js';
import { isServing } from '../../../contracts/report/etcd-report.js';
import { isProxyIn } from '../../../contracts/report/membership.js';
import { type ShardId, type SlotRange, slotsOf } from '../../../contracts/shards/slots.js';
import { isQuorum, isVoter, majorityOf } from '../../../protocols/consensus/quorum.js';
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import type { Engine, Shard } from '../../replica/contract/engine.js';
import type { ServerContext, Viewer } from '../context/server-context.js';
import { mastersOfReplicas } from './replica-masters.js';

/** A range of slots and its nodes. */
export interface SlotGroup {
  readonly slots: SlotRange;
  readonly master: MemberAddress;
  /** All replicas of that master, also those that have failed. */
  readonly replicas: readonly MemberAddress[];
  /** The commit index; 0 if this node does not know it. */
  readonly offset: number;
  /** Whether this node expects its commands to succeed. */
  readonly isUp: boolean;
}

export type TopologySource = Pick<ServerContext, 'engine' | 'events' | 'information' | 'migrations'>;

export class Topology {
  readonly self: MemberAddress;
  /** The proxy is not among them. A client that can reach only the endpoint sees one node, which has the address of the endpoint. */
  readonly members: readonly MemberAddress[];
  /** Empty without shards, and for a client that sees one node. */
  private readonly shards: readonly Shard[];
  /** The nodes that exchange messages with this one, and itself. */
  private readonly linked: Set<NodeId>;
  /** The nodes on the other side of a partition, which clients may still reach. */
  private readonly cut = new Set<NodeId>();
  private knownStatus: ReturnType<Engine['status']> | undefined;
  private knownGroups: readonly SlotGroup[] | undefined;

  constructor(
    private readonly server: TopologySource,
    private readonly endpoint: Viewer['endpoint'] = null,
  ) {
    const { engine, information } = server;
    const { address } = information;
    const isRemote = endpoint?.host !== undefined;
    this.self = isRemote ? { ...address, host: endpoint.host, clientPort: endpoint.port } : address;
    this.members = isRemote
      ? [this.self]
      : information.members().filter(({ id }) => !isProxyIn(engine.configuration, id));
    this.shards = isRemote ? [] : (engine.shards?.all ?? []);
    this.linked = new Set([address.id]);
    for (const { connected, id, receiving, sending } of information.peers()) {
      if (sending === 'cut' || receiving === 'cut') this.cut.add(id);
      else if (connected) this.linked.add(id);
    }
  }

  groups(): readonly SlotGroup[] {
    this.knownGroups ??= this.shards.length === 0 ? [this.soleGroup()] : this.shardGroups();
    return this.knownGroups;
  }

  /** The groups as clients are told them, in the order of their slots. The target of a migration may have one slot of a shard already. */
  ranges(): readonly SlotGroup[] {
    return this.groups().flatMap((group, shard) => {
      const master = this.shards.length > 0 ? this.earlyOwnerOf(shard) : undefined;
      if (master === undefined) return group;
      const [first, last] = group.slots;
      return [
        { ...group, slots: [first, first], master, replicas: [] },
        { ...group, slots: [first + 1, last] },
      ];
    });
  }

  /**
   * The target of a migration that has the first slot of the shard from the start, because it has no other. Some clients follow ASK only to a
   * master of slots, which a new master of Redis is once its first slot has arrived.
   */
  earlyOwnerOf(shard: ShardId): MemberAddress | undefined {
    const migration = this.server.migrations.of(shard);
    if (!migration?.isTargetUp) return undefined;
    const { target } = migration.rule;
    return this.groups().some(({ master }) => master.id === target) ? undefined : this.addressOf(target);
  }

  /**
   * The member that answers, in the eyes of clients. Some need one to call itself `myself`, so the proxy speaks for a master. With shards, so
   * does a replica to the clients of the endpoint, whose writes it takes.
   */
  get myself(): MemberAddress {
    const master = this.endpoint !== null && this.shards.length > 0 ? this.masterAbove() : undefined;
    return master ?? this.addressOf(this.self.id) ?? this.groups()[0]?.master ?? this.self;
  }

  /** Undefined for a node that is no replica. */
  masterAbove(id: NodeId = this.self.id): MemberAddress | undefined {
    const isBelow = ({ master, replicas }: SlotGroup): boolean =>
      this.shards.length === 0 ? master.id !== id : replicas.some((replica) => replica.id === id);
    return this.groups().find(isBelow)?.master;
  }

  replicasOf(id: NodeId): readonly MemberAddress[] {
    return this.groups().find(({ master }) => master.id === id)?.replicas ?? [];
  }

  /** The shards whose keys a node has in the eyes of clients: its own, or those of its master. Sorted by id. */
  served(node: NodeId = this.self.id): readonly Shard[] {
    const id = this.masterAbove(node)?.id ?? node;
    return this.shards.filter((shard) => this.groups()[shard.id]?.master.id === id);
  }

  /**
   * Whether this node calls itself a replica. Without shards, a candidate does so even while it stands in as the master of the slots,
   * because a client of Sentinel stays with a node that says it is the master.
   */
  get isReplica(): boolean {
    if (this.server.engine.shards !== null) return this.masterAbove() !== undefined;
    return isLedReport(this.status) && this.status.role !== 'leader';
  }

  /**
   * The sum of the terms, so it rises whenever slots get another master. Valkey GLIDE scans a node again if its epoch has changed
   * meanwhile. Paxos has no number that all nodes share.
   */
  get epoch(): number {
    if (this.shards.length > 0) return this.shards.reduce((sum, { term }) => sum + term, 0);
    return isLedReport(this.status) ? this.status.term : 0;
  }

  /** How much of the logs that this node serves another node is known to have, or how much this one has applied. */
  offsetOf(id: NodeId): number {
    if (this.server.engine.shards === null) return this.offsetIn(this.status, id);
    const offsets = this.served().map(({ announcedIndex, local, replicas }) => {
      if (local === null) return announcedIndex;
      // A replica without a copy of the shard reads from the leader.
      return this.offsetIn(local.status(), replicas.includes(id) ? id : this.self.id);
    });
    return offsets.reduce((sum, offset) => sum + offset, 0);
  }

  /** Null if this node knows of none, or if its process has ended. */
  leaderOf({ leader }: Shard): MemberAddress | null {
    return leader === null || this.isDisconnected(leader) ? null : (this.addressOf(leader) ?? null);
  }

  reachesReplicaOf({ replicas }: Shard): boolean {
    return replicas.some((id) => this.linked.has(id));
  }

  isReachable(id: NodeId): boolean {
    return this.linked.has(id);
  }

  /** Whether the connection to a node is lost without a partition, as when its process has ended. */
  isDisconnected(id: NodeId): boolean {
    return !this.linked.has(id) && !this.cut.has(id);
  }

  /** If this node cannot serve a group, it vouches for none of its replicas: those that it reaches may be cut off with it. */
  isHealthy(id: NodeId): boolean {
    const master = this.masterAbove(id);
    const isServed =
      master === undefined || this.groups().some((one) => one.master.id === master.id && one.isUp);
    return this.linked.has(id) && isServed;
  }

  /** Whether there is a leader or, under Paxos, a connected majority of the voters. With shards, this is about the metadata group. */
  get canServe(): boolean {
    const { status } = this;
    if (status.engine === 'etcd') return isServing(status);
    return isLedReport(status) ? status.leader !== null : this.reachesQuorum();
  }

  private offsetIn(status: ReturnType<Engine['status']>, id: NodeId): number {
    if (!isLedReport(status)) return 0;
    if (id === this.self.id) return status.role === 'leader' ? status.commitIndex : status.lastApplied;
    if (status.engine === 'raft') return status.followers.find((one) => one.id === id)?.matchIndex ?? 0;
    return status.etcdMembers.find(({ name }) => name === id)?.raftIndex ?? 0;
  }

  private get status(): ReturnType<Engine['status']> {
    this.knownStatus ??= this.server.engine.status();
    return this.knownStatus;
  }

  /** Under Paxos every node is its own master, and lists the others as replicas so that clients can turn to them when it fails. */
  private soleGroup(): SlotGroup {
    const id = this.status.leader ?? this.standIn();
    const master = this.members.find((member) => member.id === id) ?? this.members[0] ?? this.self;
    return {
      slots: [0, SLOT_COUNT - 1],
      master,
      replicas: this.members.filter((member) => member !== master),
      offset: isLedReport(this.status) ? this.status.commitIndex : 0,
      isUp: this.canServe,
    };
  }

  /**
   * Any node that reaches a majority serves every command, so it can stand in for a leader. A node that is cut off must not
   * attract clients: it names the last leader that it knew, or else a node on the other side.
   */
  private standIn(): NodeId {
    const { engine, events, information } = this.server;
    const voters = information.peers().flatMap(({ id }) => (isVoter(engine.configuration, id) ? [id] : []));
    const last = voters.find((id) => id === events.lastLeader);
    const far = voters.filter((id) => this.cut.has(id));
    if (!this.reachesQuorum()) return far.find((id) => id === last) ?? far[0] ?? last ?? this.nearest.id;
    // If the process of the last leader has ended, an election is under way.
    return last === undefined || this.isDisconnected(last) ? this.nearest.id : last;
  }

  /** This node, or for the proxy a member that it reaches. */
  private get nearest(): MemberAddress {
    const { members, self } = this;
    return this.addressOf(self.id) ?? members.find(({ id }) => this.linked.has(id)) ?? members[0] ?? self;
  }

  private reachesQuorum(): boolean {
    return isQuorum(this.server.engine.configuration, (id) => this.linked.has(id));
  }

  private shardGroups(): readonly SlotGroup[] {
    const { members, shards } = this;
    const led = shards.map((shard) => ({ shard, master: this.masterOf(shard) }));
    const held = this.listsReplicas ? led : [];
    const above = mastersOfReplicas(
      held.map(({ master, shard }) => ({
        master: master.id,
        holders: shard.replicas,
        preferred: shard.preferred,
      })),
    );
    const replicas = members.filter(({ id }) => !this.server.migrations.isTarget(id));
    return led.map(({ master, shard }) => ({
      slots: slotsOf(shard.id, shards.length),
      master,
      replicas: replicas.filter(({ id }) => above.get(id) === master.id),
      // A whole status is costly, and CLUSTER INFO, which the endpoint sends ten times a second, does not need it.
      get offset(): number {
        return shard.local?.status().commitIndex ?? shard.announcedIndex;
      },
      isUp: this.linked.has(shard.leader ?? '') && this.hasMajority(shard),
    }));
  }

  /** With enough shards every node is about to lead one, and some clients never forget that they saw it as a replica. */
  get listsReplicas(): boolean {
    return this.shards.length < this.server.engine.configuration.voters.length;
  }

  /**
   * The leader, or else a running node that stands in for it: some clients do not start unless they reach a master for each
   * slot. A node that is cut off from the majority of a shard names one on the other side.
   */
  private masterOf(shard: Shard): MemberAddress {
    const leader = this.leaderOf(shard);
    if (leader !== null) return leader;
    const replicas = [...shard.replicas].sort();
    const far = this.hasMajority(shard) ? [] : replicas.filter((id) => this.cut.has(id));
    const near = [...replicas, ...[...this.linked].sort()].filter((id) => this.linked.has(id));
    return [...far, ...near].flatMap((id) => this.addressOf(id) ?? [])[0] ?? this.nearest;
  }

  private addressOf(id: NodeId): MemberAddress | undefined {
    const isOwn = id === this.self.id && !isProxyName(id);
    return this.members.find((member) => member.id === id) ?? (isOwn ? this.self : undefined);
  }

  private hasMajority({ replicas }: Shard): boolean {
    return replicas.filter((id) => this.linked.has(id)).length >= majorityOf(replicas.length);
  }
}
