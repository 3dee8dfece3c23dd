/** The engine of a node with shards. Commands go to the shards, and questions about the cluster to the metadata group. */

import { ErrorReply } from '../../../../base/resp/reply.js';
import type { Consistency } from '../../../../contracts/report/engines.js';
import type { RaftStatus } from '../../../../contracts/report/raft-report.js';
import type { ReplicaReport, ShardingReport } from '../../../../contracts/report/shard-report.js';
import type { SnapshotReport } from '../../../../contracts/report/snapshot-report.js';
import { algorithmIn, holdersOf } from '../../../../contracts/shards/placement.js';
import type { ShardId, Sharding } from '../../../../contracts/shards/slots.js';
import type { MemberChange } from '../../../../protocols/consensus/member-change.js';
import type { Configuration, LogEntry, LogIndex, NodeId } from '../../../../protocols/consensus/types.js';
import type { ChangeFeed, ChangeListener } from '../../../store/changes/change.js';
import type { ReadCommand, WriteCommand } from '../../../store/command.js';
import type { ReceiptBudget } from '../../../store/receipts/receipt-budget.js';
import type {
  Answer,
  DataMemory,
  DigestAnswer,
  RaftNodeEngine,
  ReplicaCounter,
  WriteHold,
} from '../../contract/engine.js';
import type { Locks } from '../../contract/lock-request.js';
import { askEach } from '../../shared/ask-all.js';
import { leastCounts } from '../../shared/shard-choices.js';
import type { RaftEngine } from '../raft/raft-engine.js';
import type { RaftReplica } from '../raft/raft-replica.js';
import { CommandRouter, type ShardDependencies } from './command-router.js';
import type { LogTrimmer } from './log-trimmer.js';
import type { ShardMessages } from './messages/shard-messages.js';
import { type Placements, versionOf } from './moving/placements.js';
import type { Sources } from './streams/sources.js';
import { ShardedLocks } from './waits/sharded-locks.js';

export interface ShardedEngineDependencies extends ShardDependencies {
  readonly messages: ShardMessages;
  readonly placements: Placements;
  readonly trimmer: LogTrimmer;
  readonly sources: Sources;
}

export class ShardedEngine implements RaftNodeEngine {
  readonly kind = 'raft';
  readonly hasTransactions = true;
  readonly hasOwnLog = true;
  readonly shards: CommandRouter;
  readonly changes: OwnChanges;
  /** Writes to different shards have no common log. */
  readonly orderedTerm = null;
  readonly readInOrder = null;
  readonly answeringIndex = null;
  readonly refusalOf = null;
  readonly history = null;
  readonly copyKeys = null;
  readonly messages: ShardMessages;
  readonly locks: Locks;
  readonly receipts: ReceiptBudget;
  readonly replicaCounts: ReplicaCounter;
  private readonly cluster: RaftNodeEngine;

  constructor(private readonly dependencies: ShardedEngineDependencies) {
    const { all, cluster, held, host, messages } = dependencies;
    this.cluster = cluster.engine;
    this.shards = new CommandRouter(dependencies, messages.order);
    this.messages = messages;
    this.receipts = cluster.engine.receipts;
    this.locks = new ShardedLocks(all, host);
    this.changes = new OwnChanges(held, dependencies.sources);
    this.replicaCounts = leastCounts(all);
  }

  /** Call it for each replica of a shard, before that starts. */
  add(replica: RaftReplica): RaftReplica {
    const { engine } = replica;
    this.changes.add(engine);
    this.messages.relay.add(engine);
    return replica;
  }

  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void {
    this.shards.write(command, this.shards.all, answer, isWanted);
  }

  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    this.shards.read(command, consistency, this.shards.all, answer);
  }

  readAtOnce(command: ReadCommand, answer: Answer): boolean {
    return this.shards.readAtOnce(command, answer);
  }

  holdWrites(drained: () => void): WriteHold {
    const { all, order } = this.dependencies;
    const release = order.holdNow();
    askEach(all, ({ slots }, done) => slots.afterAllWrites(() => done(null)), drained);
    return { release };
  }

  get expiredKeys(): number {
    return [...this.dependencies.held.values()].reduce((count, { engine }) => count + engine.expiredKeys, 0);
  }

  get memory(): DataMemory {
    const { cluster, held } = this.dependencies;
    const { dataBytes, dataBytesMax } = cluster.engine.memory;
    return {
      dataBytes: [...held.values()].reduce((bytes, { engine }) => bytes + engine.memory.dataBytes, dataBytes),
      dataBytesMax,
    };
  }

  get configuration(): Configuration {
    return this.cluster.configuration;
  }

  changeMembers(change: MemberChange, answer: Answer): void {
    const completed = this.dependencies.placements.complete(change);
    if (completed instanceof ErrorReply) answer(completed);
    else this.cluster.changeMembers(completed, answer);
  }

  status(): RaftStatus {
    return this.withShards(this.cluster.status());
  }

  digest(answer: DigestAnswer): void {
    this.cluster.digest((digest, status) => answer(digest, this.withShards(status)));
  }

  log(from: LogIndex, count: number): readonly LogEntry[] {
    return this.cluster.log(from, count);
  }

  transferLeadership(target: NodeId, answer: Answer): void {
    this.cluster.transferLeadership(target, answer);
  }

  takeSnapshot(answer: (taken: SnapshotReport | ErrorReply) => void): void {
    const { cluster, held, trimmer } = this.dependencies;
    const groups = [cluster, ...held.values()];
    void Promise.all(groups.map(({ engine }) => engine.keepValuesOffDisk())).then(() => trimmer.take(answer));
  }

  /** The metadata group still takes the messages of the last writes: `ShardedReplica.handOver` stops it. */
  stopTakingWork(): void {
    for (const { writes } of this.dependencies.all) writes.stop();
  }

  get unansweredWrites(): number {
    return [...this.dependencies.held.values()].reduce(
      (count, { engine }) => count + engine.unansweredWrites,
      this.cluster.unansweredWrites,
    );
  }

  private withShards(status: RaftStatus): RaftStatus {
    const { cluster, held, sharding } = this.dependencies;
    return { ...status, sharding: shardingReport(sharding, cluster, held) };
  }
}

/** The part of a node's status that is about shards. */
function shardingReport(
  sharding: Sharding,
  cluster: RaftReplica,
  held: ReadonlyMap<ShardId, RaftReplica>,
): ShardingReport {
  const { committedConfiguration } = cluster.core;
  return {
    ...sharding,
    placementVersion: versionOf(committedConfiguration),
    placementAlgorithm: algorithmIn(committedConfiguration),
    holders: holdersOf(committedConfiguration),
    held: [...held]
      .map(([shard, replica]) => replicaReport(shard, replica))
      .sort((one, other) => one.shard - other.shard),
  };
}

function replicaReport(shard: ShardId, { core, engine }: RaftReplica): ReplicaReport {
  const { commitIndex, configuration, lastLogIndex, lastLogTerm, leader, role, term } = core;
  const { learners, voters, votersOutgoing } = configuration;
  return {
    shard,
    role,
    isPreCandidate: core.role === 'candidate' ? core.isPreCandidate : null,
    term,
    leader,
    commitIndex,
    lastApplied: core.appliedIndex,
    lastLogIndex,
    lastLogTerm,
    voters,
    learners,
    votersOutgoing,
    isRecovering: core.lost !== null,
    isCommitted: configuration === core.committedConfiguration,
    placementVersion: versionOf(configuration),
    dataBytes: engine.memory.dataBytes,
    snapshotBytesSent: core.snapshotsSent().reduce((bytes, { sentBytes }) => bytes + sentBytes, 0) || null,
  };
}

/**
 * The changes of the entries that this node has appended as the leader of a shard. Each entry has one such node, so the feeds of
 * all nodes together report a change once, as the masters of Redis Cluster do. Revisions rise only within a shard.
 */
class OwnChanges implements ChangeFeed {
  readonly isLive = true;
  /** For each listener, what ends its subscription to each replica. They keep no dropped replica in memory. */
  private readonly listeners = new Map<ChangeListener, WeakMap<RaftEngine, () => void>>();

  constructor(
    private readonly held: ReadonlyMap<ShardId, { readonly engine: RaftEngine }>,
    private readonly sources: Sources,
  ) {}

  subscribe(listener: ChangeListener): () => void {
    const endings = new WeakMap<RaftEngine, () => void>();
    for (const { engine } of this.held.values()) endings.set(engine, this.listen(engine, listener));
    this.listeners.set(listener, endings);
    return () => {
      this.listeners.delete(listener);
      for (const { engine } of this.held.values()) endings.get(engine)?.();
    };
  }

  /** Call it for each new replica. */
  add(engine: RaftEngine): void {
    for (const [listener, endings] of this.listeners) endings.set(engine, this.listen(engine, listener));
  }

  /** Only keyspace notifications listen here. While they are on, any replica may have to take over a stream of them. */
  private listen(engine: RaftEngine, listener: ChangeListener): () => void {
    const stopKeeping = this.sources.noticesOf(engine).keep();
    const unsubscribe = engine.changes.subscribe({
      changed: (commit) => {
        if (engine.isApplyingOwnEntry) listener.changed(commit);
      },
      missed: () => listener.missed(),
    });
    return () => {
      stopKeeping();
      unsubscribe();
    };
  }
}
