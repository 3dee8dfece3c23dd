/**
 * The replicas of shards that this node has. It creates one when a leader names it as a member, and drops one when a leader shows
 * that its removal is committed.
 *
 * A node may have been a voter of the same shard before, and has forgotten what it promised then. So every replica but the first
 * ones begins as one that has lost its disk: it has no vote until it has caught up (`protocols/raft/recovery.ts`).
 */
import { groupOf, type ShardId, shardOfGroup } from '../../../../../contracts/shards/slots.js';
import { isVoter, membersOf } from '../../../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../../protocols/raft/core.js';
import { isOutOfRoom } from '../../../../wal/errors.js';
import { NEW_REPLICA } from '../../../../wal/shared/group-folders.js';
import type { SharedLog } from '../../../../wal/shared/shared-log.js';
import type { Host } from '../../../contract/host.js';
import type { RoutingUpdate } from '../../../contract/replica-message.js';
import type { RaftReplica } from '../../raft/raft-replica.js';

export interface HeldReplicasParts {
  readonly self: NodeId;
  readonly log: SharedLog;
  readonly host: Pick<Host, 'failed' | 'freeMemory' | 'log'>;
  /** Opens the replica of a group that the log has. */
  open(shard: ShardId): Promise<RaftReplica>;
  /** A replica was deleted. */
  dropped(shard: ShardId): void;
  /** `hasLeft`, unless the simulator plants a bug. */
  hasLeft(core: RaftCore, update: RoutingUpdate): boolean;
}

/**
 * Whether `update` shows that a replica is no member any more. An update may be old, and the node may have been added again since. The entry
 * that did so is later than the update, and is in its log before the node can count for anything.
 */
export function hasLeft(
  { id, lastLogIndex, lastLogTerm }: RaftCore,
  { commitIndex, configuration, term }: RoutingUpdate,
): boolean {
  const isAhead = lastLogTerm >= term && lastLogIndex > commitIndex;
  return !isAhead && !membersOf(configuration).includes(id);
}

export class HeldReplicas {
  readonly all = new Map<ShardId, RaftReplica>();
  /** Replicas that take no new requests, and are dropped once they have answered the others. */
  private readonly leaving = new Set<ShardId>();
  /** The files of these shards are being created or deleted. */
  private readonly changing = new Map<ShardId, Promise<void>>();
  private isStopped = false;

  constructor(private readonly parts: HeldReplicasParts) {}

  /** Opens the replicas that the log has. Throws the errors of `RaftReplica.open`. */
  async open(): Promise<void> {
    for (const shard of this.parts.log.groups.flatMap((group) => shardOfGroup(group) ?? [])) {
      this.all.set(shard, await this.parts.open(shard));
    }
  }

  get hasLeaving(): boolean {
    return this.leaving.size > 0;
  }

  /** The replica, unless it may be far behind its group. */
  serving(shard: ShardId): RaftReplica | null {
    const replica = this.all.get(shard);
    if (replica === undefined || this.leaving.has(shard)) return null;
    const { configuration, id, lost, role } = replica.core;
    return role === 'leader' || (lost === null && isVoter(configuration, id)) ? replica : null;
  }

  /** Call this with the newest routing update of a shard. */
  follow(update: RoutingUpdate): void {
    const { shard } = update;
    if (this.isStopped || this.changing.has(shard)) return;
    const replica = this.all.get(shard);
    if (replica === undefined) {
      if (membersOf(update.configuration).includes(this.parts.self)) this.change(shard, this.create(shard));
    } else if (this.parts.hasLeft(replica.core, update)) this.leaving.add(shard);
    else this.leaving.delete(shard);
  }

  /** `routingUpdateOf`: the newest routing update of a shard, which is judged again because the replica may have got entries since. */
  dropLeaving(routingUpdateOf: (shard: ShardId) => RoutingUpdate | null): void {
    for (const shard of this.leaving) {
      const replica = this.all.get(shard);
      const update = routingUpdateOf(shard);
      if (replica === undefined || update === null || !this.parts.hasLeft(replica.core, update))
        this.leaving.delete(shard);
      else if (isIdle(replica)) this.change(shard, this.drop(shard, replica));
    }
  }

  stop(): void {
    this.isStopped = true;
    for (const replica of this.all.values()) replica.stop();
  }

  async close(): Promise<void> {
    await Promise.all(this.changing.values());
    await Promise.all([...this.all.values()].map((replica) => replica.close()));
  }

  private change(shard: ShardId, work: Promise<void>): void {
    const ended = work.then(
      () => void this.changing.delete(shard),
      (error: unknown) => this.parts.host.failed(error),
    );
    this.changing.set(shard, ended);
  }

  /** On a full disk, a later update tries again. */
  private async create(shard: ShardId): Promise<void> {
    const { host, log, open } = this.parts;
    try {
      await log.create([groupOf(shard)], NEW_REPLICA);
    } catch (error) {
      if (!isOutOfRoom(error)) throw error;
      host.log.warn({ shard }, `disk full: could not take a replica of shard ${shard}`);
      return;
    }
    const replica = await open(shard);
    this.all.set(shard, replica);
    if (!this.isStopped) replica.start();
  }

  private async drop(shard: ShardId, replica: RaftReplica): Promise<void> {
    this.all.delete(shard);
    this.leaving.delete(shard);
    replica.stop();
    await replica.keeper.installed();
    await replica.close();
    await this.parts.log.drop(groupOf(shard));
    this.parts.dropped(shard);
    this.parts.host.freeMemory?.();
    this.parts.host.log.info({ shard }, `shard ${shard}: has moved to other nodes; deleted its data`);
  }
}

/** Reads may be waiting for the rest of a long entry. */
function isIdle({ engine }: RaftReplica): boolean {
  return engine.unansweredWrites === 0 && !engine.proposer.hasWrites && engine.machine.isWhole;
}
