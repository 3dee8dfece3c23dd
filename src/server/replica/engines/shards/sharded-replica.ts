/**
 * A node of a cluster with shards. It is a member of the metadata group, which decides the placement, and has a replica of
 * some shards. Each of these groups is a `RaftReplica`, as is the only group of a node without shards.
 */

import { type ShardId, shardIds, shardOfGroup } from '../../../../contracts/shards/slots.js';
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import type { GroupId, LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { compareEnds } from '../../../wal/shared/group-copies.js';
import type { Host } from '../../contract/host.js';
import { type GroupRole, type NodeReplica, waitUntil } from '../../contract/node-replica.js';
import type { ReplicaMessage } from '../../contract/replica-message.js';
import { runOffline } from '../../shared/data-folder.js';
import { WriteOrder } from '../../shared/write-order.js';
import type { RaftReplica } from '../raft/raft-replica.js';
import { LogTrimmer } from './log-trimmer.js';
import { type MessageRules, ShardMessages } from './messages/shard-messages.js';
import { HeldReplicas, hasLeft } from './moving/held-replicas.js';
import type { nextChange } from './moving/next-step.js';
import { Placements } from './moving/placements.js';
import { type GroupRules, NodeGroups } from './node-groups.js';
import { Announcer } from './routing/announcer.js';
import { Directory } from './routing/directory.js';
import { ShardRoute } from './routing/shard-route.js';
import { spreadShardsOf } from './routing/spread-leaders.js';
import { ShardedEngine } from './sharded-engine.js';
import type { ShardedSettings } from './sharded-settings.js';
import type { TurnHooks } from './shared-turns.js';
import { becomeSoleSurvivor } from './sole-survivor.js';
import { Sources } from './streams/sources.js';

/** The simulator replaces these to plant bugs. */
export interface ShardedRules extends GroupRules, MessageRules {
  readonly compareEnds?: typeof compareEnds;
  readonly hasLeft?: typeof hasLeft;
  readonly nextChange?: typeof nextChange;
}

export class ShardedReplica implements NodeReplica {
  readonly engine: ShardedEngine;
  readonly held: HeldReplicas;
  readonly routes: readonly ShardRoute[];
  private readonly directory: Directory;
  private readonly announcer: Announcer;
  private readonly placements: Placements;
  private readonly trimmer: LogTrimmer;
  private readonly electionMs: number;
  /** The peers that this node can send to. */
  private readonly peers = new Set<NodeId>();
  private isHandingOver = false;
  private isRunning = false;

  private constructor(
    private readonly settings: ShardedSettings,
    private readonly host: Host,
    private readonly groups: NodeGroups,
    /** The metadata group. */
    readonly cluster: RaftReplica,
    private readonly rules: ShardedRules,
  ) {
    const { id, raft, sharding, snapshotLogBytes, tickMs } = settings;
    this.electionMs = raft.electionTimeoutTicksMin * tickMs;
    this.held = new HeldReplicas({
      self: id,
      log: groups.log,
      host,
      open: async (shard) =>
        this.engine.add(await groups.openShard(shard, (this.routes[shard] as ShardRoute).writes)),
      dropped: (shard) => {
        groups.turns.groupDropped(shard);
        this.trimmer.groupDropped();
      },
      hasLeft: rules.hasLeft ?? hasLeft,
    });
    this.directory = new Directory((update) => {
      this.held.follow(update);
      this.routes[update.shard]?.update();
      if (this.held.hasLeaving) groups.turns.ticks.awaitTick();
    });
    this.announcer = new Announcer({
      self: id,
      host,
      shardCount: sharding.shards,
      directory: this.directory,
      held: this.held.all,
      repeatMs: 2 * this.electionMs,
      peersSleep: settings.idleHeartbeatMs !== undefined,
      audience: () => (this.isRunning ? [...this.peers, ...membersOf(this.engine.configuration)] : null),
      awaitTick: () => groups.turns.ticks.awaitTick(),
    });
    this.placements = new Placements(cluster.core, sharding, this.directory);
    const sources = new Sources(host, settings.revisionOffset);
    const order = new WriteOrder(host.steps);
    this.routes = shardIds(sharding.shards).map((shard) => this.routeTo(shard, sources, order));
    this.trimmer = new LogTrimmer(groups.log, () => this.replicas, host, snapshotLogBytes);
    this.engine = new ShardedEngine({
      self: id,
      host,
      sharding,
      cluster,
      held: this.held.all,
      all: this.routes,
      placements: this.placements,
      trimmer: this.trimmer,
      sources,
      order,
      electionMs: this.electionMs,
      messages: new ShardMessages(
        {
          cluster: cluster.engine,
          held: this.held.all,
          host,
          requestMs: settings.requestTimeoutMs,
          awaitTick: () => groups.turns.ticks.awaitTick(),
        },
        rules,
      ),
    });
  }

  /** Recovers the state on disk. The node does nothing before `start`. Throws the errors of `RaftReplica.open`. */
  static async open(
    settings: ShardedSettings,
    host: Host,
    rules: ShardedRules = {},
  ): Promise<ShardedReplica> {
    if (settings.isSoleSurvivor === true)
      await runOffline(host, (host) => becomeSoleSurvivor(settings, host, rules.compareEnds));
    let replica: ShardedReplica | null = null;
    const hooks: TurnHooks = {
      tick: (active) => replica?.tick(active),
      sendPulse: () => replica?.sendPulse(),
      peerIsSilent: (peer) => replica?.wakeFor(peer),
      worked: (shard) => replica?.announcer.announceChange(shard),
    };
    const groups = await NodeGroups.open(settings, host, hooks, rules);
    replica = new ShardedReplica(settings, host, groups, await groups.openCluster(), rules);
    await replica.held.open();
    return replica;
  }

  get formerMembers(): readonly NodeId[] {
    return this.cluster.formerMembers;
  }

  get term(): Term {
    return this.cluster.term;
  }

  /** See `SharedLog`. */
  get checkpointIndex(): LogIndex {
    return this.groups.log.checkpointIndex;
  }

  start(): void {
    this.isRunning = true;
    this.groups.turns.ticks.start();
    for (const replica of this.replicas) replica.start();
  }

  startFirstElection(isLinked: (peer: NodeId) => boolean): void {
    for (const replica of this.replicas) replica.startFirstElection(isLinked);
  }

  receive(from: NodeId, message: ReplicaMessage): void {
    this.groups.turns.ticks.heardFrom(from);
    if (message.type === 'raft') this.step(message.message);
    else if (message.type === 'heartbeats') this.takeHeartbeats(message.messages);
    else if (message.type === 'shard') this.routes[message.shard]?.receive(from, message.message);
    else if (message.type === 'news') this.announcer.receive(from, message.shards);
    else this.cluster.receive(from, message);
  }

  noteActivity(peer: NodeId): void {
    for (const replica of this.replicas) replica.noteActivity(peer);
  }

  activeGroups(): readonly GroupRole[] {
    return this.replicas.flatMap((replica) => replica.activeGroups());
  }

  noteAlive(peer: NodeId, role: GroupRole): void {
    this.replicaOf(role.groupId)?.noteAlive(peer, role);
  }

  peerUp(peer: NodeId): void {
    this.peers.add(peer);
    for (const replica of this.replicas) replica.peerUp(peer);
    for (const { writes } of this.routes) writes.peerBack(peer);
    this.announcer.peerUp(peer);
    this.groups.turns.wake();
  }

  peerDown(peer: NodeId): void {
    this.peers.delete(peer);
    this.directory.peerLost(peer);
    for (const replica of this.replicas) replica.peerDown(peer);
    for (const route of this.routes) route.peerLost(peer);
    for (const { streams } of this.routes) streams.peerLost(peer);
    for (const [shard, mover] of this.groups.movers)
      mover.leadership.peerLost(peer, this.placements.targetOf(shard));
    this.groups.turns.ticks.awaitTick();
  }

  peerDisconnected(peer: NodeId): void {
    const successors = spreadShardsOf(peer, this.directory.all);
    this.cluster.peerDisconnected(peer);
    for (const [shard, replica] of this.held.all) replica.peerDisconnected(peer, successors.get(shard));
  }

  leaderEnded(term: Term, groupId: GroupId): void {
    this.replicaOf(groupId)?.leaderEnded(term);
  }

  checkDisk(): void {
    this.groups.log.checkDisk();
  }

  async handOver(isConnected: (peer: NodeId) => boolean, timeoutMs: number): Promise<void> {
    this.isHandingOver = true;
    await Promise.all([
      ...[...this.held.all.values()].map((replica) => replica.handOver(isConnected, timeoutMs)),
      this.handOverCluster(isConnected, timeoutMs),
      waitUntil(() => this.routes.every(({ writes }) => writes.isIdle), timeoutMs, this.host),
    ]);
  }

  stop(): void {
    this.isRunning = false;
    this.groups.turns.ticks.stop();
    this.trimmer.stop();
    this.held.stop();
    this.cluster.stop();
  }

  async close(): Promise<void> {
    await this.held.close();
    await this.cluster.close();
    await this.groups.log.close();
  }

  private get replicas(): readonly RaftReplica[] {
    return [this.cluster, ...this.held.all.values()];
  }

  /** The writes that the shards are still answering may publish messages. */
  private async handOverCluster(isConnected: (peer: NodeId) => boolean, timeoutMs: number): Promise<void> {
    const { cluster, engine, host } = this;
    await waitUntil(() => engine.unansweredWrites === 0 && engine.messages.relay.isIdle, timeoutMs, host);
    cluster.engine.stopTakingWork();
    await cluster.handOver(isConnected, timeoutMs);
  }

  private routeTo(shard: ShardId, sources: Sources, order: WriteOrder): ShardRoute {
    const { directory, electionMs, groups, held, host, placements, settings } = this;
    return new ShardRoute({
      shard,
      self: settings.id,
      host: { ...host, steps: host.steps.about(shard) },
      requestMs: settings.requestTimeoutMs,
      electionMs,
      replica: () => held.all.get(shard) ?? null,
      serving: () => held.serving(shard),
      known: () => directory.get(shard),
      beforeTurn: (action) => groups.turns.beforeTurn(action),
      awaitTick: () => groups.turns.awaitTick(shard),
      sources,
      order,
      planned: () => placements.targetOf(shard).nodes,
      send: (to, message) => groups.turns.sendAbout(shard, to, message),
    });
  }

  private sendPulse(): void {
    for (const peer of this.peers) this.host.send(peer, { type: 'heartbeats', messages: [] });
    this.host.flush();
  }

  /** A pulse causes no turn, but lets the node sleep longer. */
  private takeHeartbeats(messages: readonly RaftMessage[]): void {
    for (const message of messages) this.step(message);
    if (messages.length === 0) this.groups.turns.ticks.plan();
  }

  private wakeFor(silentPeer: NodeId): void {
    for (const replica of this.replicas) {
      const { configuration, leader, role } = replica.core;
      if (role === 'leader' ? !membersOf(configuration).includes(silentPeer) : leader !== silentPeer)
        continue;
      replica.expectInput();
      replica.core.wake();
    }
  }

  /** A message for a replica that does not exist yet is dropped: its leader asks again. */
  private step(message: RaftMessage): void {
    this.replicaOf(message.groupId)?.receive(message.from, { type: 'raft', message });
  }

  private replicaOf(groupId: GroupId): RaftReplica | undefined {
    const shard = shardOfGroup(groupId);
    return shard === null ? this.cluster : this.held.all.get(shard);
  }

  /** See `TurnHooks`. What a shard still has to do keeps it active. */
  private tick(active: ReadonlySet<ShardId> | 'all'): void {
    if (!this.isRunning) return;
    const { directory, groups, held, trimmer } = this;
    const routes = active === 'all' ? this.routes : this.routes.filter(({ id }) => active.has(id));
    for (const route of routes) route.update();
    for (const { streams } of routes) streams.tick();
    held.dropLeaving((shard) => directory.get(shard));
    for (const route of routes) {
      const quietMs = this.moveReplicas(route) ? 0 : route.quietMs;
      if (quietMs < Number.POSITIVE_INFINITY) groups.turns.awaitTick(route.id, quietMs);
      groups.measureData(route.id, held.all.get(route.id));
    }
    trimmer.tick();
    this.engine.messages.update();
    if (held.hasLeaving || trimmer.isWaiting) groups.turns.ticks.awaitTick();
    this.announcer.tick();
  }

  /** Returns whether a move needs the next tick. */
  private moveReplicas(route: ShardRoute): boolean {
    const replica = this.held.all.get(route.id);
    const mover = this.groups.movers.get(route.id);
    if (replica === undefined || mover === undefined || this.isHandingOver) return false;
    return mover.tick(replica, route, this.placements.targetOf(route.id), this.rules.nextChange);
  }
}
