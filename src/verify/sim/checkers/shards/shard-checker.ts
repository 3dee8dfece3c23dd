/** Checks a run with shards: the invariants of Raft in each group, and that keys are only in their own shard. */

import { firstNote, placementIn, type ShardPlacement } from '../../../../contracts/shards/placement.js';
import { type ShardId, shardOfGroup, shardOfKey } from '../../../../contracts/shards/slots.js';
import type { ReplicaEvent } from '../../../../contracts/trace/events.js';
import type { NodeZones } from '../../../../contracts/zones/zones.js';
import type { Configuration, NodeId } from '../../../../protocols/consensus/types.js';
import type { ReplicaMessage } from '../../../../server/replica/contract/replica-message.js';
import type { RaftReplica } from '../../../../server/replica/engines/raft/raft-replica.js';
import { isRelayKey } from '../../../../server/replica/engines/shards/messages/relay-marks.js';
import { ShardedReplica } from '../../../../server/replica/engines/shards/sharded-replica.js';
import type { PlannedSharding } from '../../plan.js';
import { ViolationError } from '../../violation.js';
import { groupsOf, replicaOf, type SimulatedReplica } from '../../world/replicas.js';
import type { EngineChecker, LostStretch } from '../engine-checker.js';
import type { Invariant } from '../raft/invariant.js';
import { InvariantChecker, invariants } from '../raft/invariants.js';
import { NodeObserver } from '../raft/observation.js';
import { removedForGood } from '../raft/removed-for-good.js';
import { NO_SHARD_COUNTS, type ShardCounts } from '../shard-counts.js';
import { placementsAdvance } from './placements-advance.js';
import { spreadIsKept } from './spread-is-kept.js';
import { survivesMoves } from './survives-moves.js';

/** A node may leave a shard and come back. */
export const shardInvariants: readonly Invariant[] = [
  ...invariants.filter((invariant) => invariant !== removedForGood),
  survivesMoves,
  placementsAdvance,
];

/** A node's last replica of a group, until the node is seen without one. */
interface Held {
  readonly replica: RaftReplica;
  readonly observer: NodeObserver;
  /** If it is gone after this, its node has not deleted it. */
  isDamaged: boolean;
}

interface Group {
  readonly shard: ShardId | null;
  readonly checker: InvariantChecker;
  readonly held: Map<NodeId, Held>;
  readonly former: Set<NodeId>;
  /** The newest committed voters, and the commit index that shows them. */
  voters: string;
  commitIndex: number;
}

export class ShardChecker implements EngineChecker {
  readonly shardCounts: ShardCounts = { ...NO_SHARD_COUNTS };
  /** In the order of `groupsOf`. */
  private readonly groups: readonly Group[];
  private readonly checkpoints = new Map<NodeId, number>();
  /** With zones, the committed ones by version. */
  private readonly placements = new Map<number, ShardPlacement>();
  private readonly noted = new WeakSet<Configuration>();

  constructor(
    private readonly founders: readonly NodeId[],
    private readonly sharding: PlannedSharding,
    algorithm: number,
    private readonly zones: NodeZones | undefined,
    nowMs?: () => number,
  ) {
    const placement = placementIn({ voters: founders, placement: firstNote(algorithm, zones) }, sharding);
    this.groups = groupsOf(sharding.shards).map((shard) => {
      const voters = shard === null ? founders : (placement[shard] ?? []);
      const checker = new InvariantChecker(voters, this.invariantsOf(shard), nowMs);
      return { shard, checker, held: new Map(), former: new Set(), voters: voters.join(), commitIndex: 0 };
    });
  }

  get committedCount(): number {
    return this.groups.reduce((count, { checker }) => count + checker.committedCount, 0);
  }

  lostStretchesOf(shard: ShardId | null): readonly LostStretch[] {
    return this.checkerOf(shard)?.lostStretches ?? [];
  }

  stepped(node: NodeId, replica: SimulatedReplica): void {
    if (!(replica instanceof ShardedReplica)) return;
    this.notePlacement(replica.cluster.core.committedConfiguration);
    for (const group of this.groups) {
      try {
        this.observe(group, node, replicaOf(replica, group.shard));
      } catch (error) {
        throw named(group.shard, error);
      }
    }
    const { checkpointIndex } = replica;
    if (checkpointIndex > (this.checkpoints.get(node) ?? 0)) this.shardCounts.checkpoints += 1;
    this.checkpoints.set(node, checkpointIndex);
  }

  sent(message: ReplicaMessage, replica: SimulatedReplica): void {
    if (message.type !== 'raft' && message.type !== 'heartbeats') return;
    for (const each of message.type === 'raft' ? [message.message] : message.messages) {
      const shard = shardOfGroup(each.groupId);
      const core = replicaOf(replica, shard)?.core;
      try {
        if (core !== undefined) this.checkerOf(shard)?.sent(each, core);
      } catch (error) {
        throw named(shard, error);
      }
    }
  }

  recorded(event: ReplicaEvent): void {
    if (event.type === 'snapshotInstalled' && event.shard !== undefined) this.shardCounts.snapshots += 1;
  }

  /** A new process has new replicas, and so gets new observers. */
  forget(): void {}

  damaged(node: NodeId): void {
    for (const { held, checker } of this.groups) {
      checker.damaged(node);
      const own = held.get(node);
      if (own !== undefined) own.isDamaged = true;
    }
  }

  lostPower(syncedMs: number): void {
    for (const { checker } of this.groups) checker.lostPower(syncedMs);
  }

  recovering(intact: readonly SimulatedReplica[]): boolean {
    const survivors = intact.flatMap((replica) => replicaOf(replica, null)?.core.id ?? []);
    const areWhole = this.groups.map(({ checker, former, held, shard }) => {
      const cores = intact.flatMap((replica) => replicaOf(replica, shard)?.core ?? []);
      const isWhole = checker.recovering(cores, survivors);
      // Until the survivor has committed an entry, the newest committed one still names the former voters.
      for (const node of [...this.founders, ...former, ...held.keys()]) checker.damaged(node);
      return isWhole;
    });
    return areWhole.every(Boolean);
  }

  private invariantsOf(shard: ShardId | null): readonly Invariant[] {
    if (shard === null) return invariants;
    if (this.zones === undefined) return shardInvariants;
    return [...shardInvariants, spreadIsKept(this.zones, (version) => this.placements.get(version)?.[shard])];
  }

  /** It uses the true zones, so a cluster that has forgotten one cannot excuse a move by its own placement. */
  private notePlacement(configuration: Configuration): void {
    const { placement, voters } = configuration;
    const { sharding, zones } = this;
    if (zones === undefined || placement === undefined || this.noted.has(configuration)) return;
    this.noted.add(configuration);
    this.placements.set(
      placement.version,
      placementIn({ voters, placement: { ...placement, zones } }, sharding),
    );
  }

  private checkerOf(shard: ShardId | null): InvariantChecker | undefined {
    return this.groups[(shard ?? -1) + 1]?.checker;
  }

  private observe(group: Group, node: NodeId, replica: RaftReplica | null): void {
    let held = group.held.get(node);
    if (replica === null) {
      if (held !== undefined) this.dropped(group, node, held);
      return;
    }
    if (held?.replica !== replica) held = this.opened(group, node, replica);
    const observation = held.observer.look(replica.core);
    if (observation === null) return;
    group.checker.stepped(observation);
    const { commitIndex, committedConfiguration } = replica.core;
    if (group.shard === null || commitIndex <= group.commitIndex) return;
    const voters = committedConfiguration.voters.join();
    if (voters !== group.voters) this.shardCounts.moves += 1;
    group.voters = voters;
    group.commitIndex = commitIndex;
  }

  private opened(group: Group, node: NodeId, replica: RaftReplica): Held {
    const held = { replica, observer: new NodeObserver(node), isDamaged: false };
    group.held.set(node, held);
    if (group.former.delete(node) && replica.core.lost === 'disk') this.shardCounts.rejoins += 1;
    replica.engine.changes.subscribe({
      changed: ({ changes }) => {
        for (const change of changes)
          if ('key' in change && change.database === 0) this.checkKey(change.key, group.shard, node);
      },
      missed: () => {},
    });
    return held;
  }

  private dropped(group: Group, node: NodeId, held: Held): void {
    group.held.delete(node);
    group.checker.dropped(node);
    if (held.isDamaged) return;
    group.former.add(node);
    this.shardCounts.drops += 1;
  }

  private checkKey(key: string, shard: ShardId | null, node: NodeId): void {
    const own = shardOfKey(key, this.sharding.shards);
    if (own === shard || (shard === null && isRelayKey(key))) return;
    const message = `${node} changes ${key} in ${groupName(shard)}, but the key belongs to shard ${own}`;
    throw new ViolationError('keys are in their own shard', message);
  }
}

function groupName(shard: ShardId | null): string {
  return shard === null ? 'the metadata group' : `shard ${shard}`;
}

function named(shard: ShardId | null, error: unknown): unknown {
  if (!(error instanceof ViolationError)) return error;
  return new ViolationError(error.invariant, `in ${groupName(shard)}, ${error.message}`);
}
