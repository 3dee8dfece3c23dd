/** The engine of a node with shards. Commands go to the shards, and questions about the cluster to the group of all nodes. */
import { ErrorReply } from '../../../base/resp/reply.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import type { RaftStatus } from '../../../contracts/report/raft-report.js';
import type { SnapshotReport } from '../../../contracts/report/snapshot-report.js';
import type { ShardId, Sharding } from '../../../contracts/shards/slots.js';
import type { MemberChange } from '../../../protocols/consensus/member-change.js';
import type { Configuration, LogEntry, LogIndex, NodeId } from '../../../protocols/consensus/types.js';
import type { ChangeFeed } from '../../store/changes/change.js';
import type { ReadCommand, WriteCommand } from '../../store/command.js';
import type {
  Answer,
  DataMemory,
  DigestAnswer,
  MessageSource,
  RaftNodeEngine,
  ReplicaCounter,
  Shards,
} from '../engine.js';
import type { Locks } from '../locks/locks.js';
import type { RaftReplica } from '../raft/raft-replica.js';
import type { CommandRouter } from './command-router.js';
import { leastCounts } from './keyless/least-counts.js';
import type { LogTrimmer } from './log-trimmer.js';
import type { Placements } from './moving/placements.js';
import type { ShardRoute } from './routing/shard-route.js';
import { shardingReport } from './sharding-report.js';
import type { ShardFeeds } from './waits/shard-feeds.js';

export interface ShardedEngineParts {
  readonly sharding: Sharding;
  /** The group of all nodes. */
  readonly cluster: RaftReplica;
  readonly held: ReadonlyMap<ShardId, RaftReplica>;
  readonly routes: readonly ShardRoute[];
  readonly router: CommandRouter;
  readonly placements: Placements;
  readonly trimmer: LogTrimmer;
  readonly feeds: ShardFeeds;
}

export class ShardedEngine implements RaftNodeEngine {
  readonly kind = 'raft';
  readonly hasTransactions = true;
  readonly hasOwnLog = true;
  readonly shards: Shards;
  readonly changes: ChangeFeed;
  /** Writes to different shards have no order. */
  readonly orderedTerm = null;
  readonly readInOrder = null;
  readonly answeringIndex = null;
  readonly refusalOf = null;
  readonly history = null;
  readonly copyKeys = null;
  readonly messages: MessageSource;
  readonly locks: Locks;
  readonly replicaCounts: ReplicaCounter;
  private readonly cluster: RaftNodeEngine;

  constructor(private readonly parts: ShardedEngineParts) {
    const { cluster, held, routes, sharding } = parts;
    this.cluster = cluster.engine;
    this.shards = {
      sharding,
      all: routes,
      replicaOf: (shard) => held.get(shard)?.engine ?? null,
      follow: (shard, reader) => parts.feeds.follow(shard, reader),
      write: (command, covered, answer) => parts.router.write(command, covered, answer),
      read: (command, consistency, covered, answer) =>
        parts.router.read(command, consistency, covered, answer),
    };
    this.messages = cluster.engine.messages;
    this.locks = parts.feeds.locks;
    this.changes = parts.feeds.changes;
    this.replicaCounts = leastCounts(routes);
  }

  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void {
    this.parts.router.write(command, this.parts.routes, answer, isWanted);
  }

  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    this.parts.router.read(command, consistency, this.parts.routes, answer);
  }

  get memory(): DataMemory {
    const { cluster, held } = this.parts;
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
    const completed = this.parts.placements.complete(change);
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
    this.parts.trimmer.take(answer);
  }

  /** The group of all nodes still takes the messages of the last writes: `ShardedReplica.handOver` stops it. */
  stopTakingWork(): void {
    for (const { writes } of this.parts.routes) writes.stop();
  }

  get unansweredWrites(): number {
    return [...this.parts.held.values()].reduce(
      (count, { engine }) => count + engine.unansweredWrites,
      this.cluster.unansweredWrites,
    );
  }

  private withShards(status: RaftStatus): RaftStatus {
    const { cluster, held, sharding } = this.parts;
    return { ...status, sharding: shardingReport(sharding, cluster, held) };
  }
}
