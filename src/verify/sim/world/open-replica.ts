/** Opens the replica of a simulated node for any engine, with the parts that a planted bug replaces. */

import type { RaftNodeEngine } from '../../../server/replica/contract/engine.js';
import type { ChangeHistory } from '../../../server/replica/contract/history.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { Locks } from '../../../server/replica/contract/lock-request.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { MakePaxosCore, PaxosReplica } from '../../../server/replica/engines/paxos/paxos-replica.js';
import type { MakeRaftCore, RaftReplica } from '../../../server/replica/engines/raft/raft-replica.js';
import type { ShardedReplica, ShardedRules } from '../../../server/replica/engines/shards/sharded-replica.js';
import type { TrackedEngine } from '../../../server/replica/services/tracking/key-feeds.js';
import type { FileSystem } from '../../../server/wal/files/file-system.js';
import type { NodeClock } from './clock.js';

/** Log segments are small in simulations, so that a run fills several. */
export const SEGMENT_BYTES = 32_768;

/** Invariants inspect the state of these replicas. */
export type SimulatedReplica = RaftReplica | ShardedReplica | PaxosReplica;

export type OpenReplica = (host: Host, clock: NodeClock) => Promise<SimulatedReplica>;

/** The parts that a planted bug can replace. */
export interface Sabotage {
  readonly makeCore?: (clock: NodeClock) => MakeRaftCore;
  readonly makePaxosCore?: MakePaxosCore;
  readonly shardRules?: Omit<ShardedRules, 'makeCore'>;
  readonly wrapRaftLocks?: (locks: Locks, engine: RaftNodeEngine) => Locks;
  readonly wrapHistory?: (history: ChangeHistory) => ChangeHistory;
  readonly wrapTracked?: (engine: TrackedEngine) => TrackedEngine;
  readonly alterMessage?: (message: ReplicaMessage) => ReplicaMessage;
  readonly wrapDisk?: (disk: FileSystem) => FileSystem;
}
