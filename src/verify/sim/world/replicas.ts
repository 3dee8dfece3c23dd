/**
 * The replicas that simulated nodes run, and the parts of them that a planted bug replaces. Where a function takes a shard, `null`
 * means the metadata group.
 */
import { type ShardId, shardIds } from '../../../contracts/shards/slots.js';
import type { Configuration } from '../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../protocols/raft/core.js';
import type { RaftNodeEngine } from '../../../server/replica/contract/engine.js';
import type { ChangeHistory } from '../../../server/replica/contract/history.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { Locks } from '../../../server/replica/contract/lock-request.js';
import type { CommonSettings } from '../../../server/replica/contract/node-replica.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { MakePaxosCore, PaxosReplica } from '../../../server/replica/engines/paxos/paxos-replica.js';
import { type MakeRaftCore, RaftReplica } from '../../../server/replica/engines/raft/raft-replica.js';
import { ShardedReplica, type ShardedRules } from '../../../server/replica/engines/shards/sharded-replica.js';
import type { TrackedEngine } from '../../../server/replica/services/tracking/key-feeds.js';
import type { FileSystem } from '../../../server/wal/files/file-system.js';
import type { NodeClock } from './clock.js';

/** Log segments are small in simulations, so that a run fills several. */
export const SEGMENT_BYTES = 32_768;

/** Invariants inspect the state of these replicas. */
export type SimulatedReplica = RaftReplica | ShardedReplica | PaxosReplica;

export type OpenReplica = (
  host: Host,
  clock: NodeClock,
  survivor?: Pick<CommonSettings, 'intactFolders' | 'isSoleSurvivor'>,
) => Promise<SimulatedReplica>;

/** The parts that a planted bug can replace. */
export interface Sabotage {
  readonly makeCore?: (clock: NodeClock) => MakeRaftCore;
  readonly makePaxosCore?: MakePaxosCore;
  readonly shardRules?: Omit<ShardedRules, 'makeCore'>;
  readonly wrapRaftLocks?: (locks: Locks, engine: RaftNodeEngine) => Locks;
  readonly wrapHistory?: (history: ChangeHistory) => ChangeHistory;
  readonly wrapTracked?: (engine: TrackedEngine) => TrackedEngine;
  readonly alterMessage?: (message: ReplicaMessage) => ReplicaMessage;
  readonly afterStep?: (replica: SimulatedReplica, groups: readonly (ShardId | null)[]) => void;
  readonly wrapDisk?: (disk: FileSystem) => FileSystem;
}

export function groupsOf(shards: number): readonly (ShardId | null)[] {
  return [null, ...shardIds(shards)];
}

export function replicaOf(replica: SimulatedReplica | null, shard: ShardId | null): RaftReplica | null {
  if (replica instanceof ShardedReplica)
    return shard === null ? replica.cluster : (replica.held.all.get(shard) ?? null);
  return shard === null && replica instanceof RaftReplica ? replica : null;
}

export function newestLogOf(cores: readonly RaftCore[]): RaftCore | undefined {
  return [...cores].sort(
    (one, other) => other.lastLogTerm - one.lastLogTerm || other.lastLogIndex - one.lastLogIndex,
  )[0];
}

/** The members in the newest log of a group, and those that are committed. Either may decide next. */
export function currentConfigurations(cores: readonly RaftCore[]): readonly Configuration[] {
  const newest = newestLogOf(cores);
  if (newest === undefined) return [];
  const furthest = cores.reduce((best, core) => (core.commitIndex > best.commitIndex ? core : best));
  return [newest.configuration, furthest.committedConfiguration];
}

/** The leader of the highest term, in a shard or in the metadata group. */
export function leaderAmong<Node extends { readonly replica: SimulatedReplica | null }>(
  nodes: readonly Node[],
  shard: ShardId | null = null,
): Node | undefined {
  const termOf = ({ replica }: Node): number => replicaOf(replica, shard)?.term ?? 0;
  const leaders = nodes.filter(({ replica }) => replicaOf(replica, shard)?.core.role === 'leader');
  return leaders.sort((a, b) => termOf(b) - termOf(a))[0];
}
