/**
 * The interface between the client server and the replication engines. Every engine has every member of `ReplicatedMachine`, and
 * what it cannot do is null or false. `kind` only selects the commands and the report that belong to one engine.
 */

import type { BinaryString, ErrorReply, Reply } from '../../../base/resp/reply.js';
import type { ArchivedPiece } from '../../../contracts/archive/record.js';
import type { AcceptorReport, BackupReport } from '../../../contracts/report/backup-report.js';
import type { Consistency } from '../../../contracts/report/engines.js';
import type { EtcdStatus } from '../../../contracts/report/etcd-report.js';
import type { PaxosStatus } from '../../../contracts/report/paxos-report.js';
import type { RaftStatus } from '../../../contracts/report/raft-report.js';
import type { SnapshotReport } from '../../../contracts/report/snapshot-report.js';
import type { ShardId, Sharding } from '../../../contracts/shards/slots.js';
import type { MemberChange } from '../../../protocols/consensus/member-change.js';
import type { Configuration, LogEntry, LogIndex, NodeId, Term } from '../../../protocols/consensus/types.js';
import type { Ballot } from '../../../protocols/paxos/ballot.js';
import type { Acceptance } from '../../../protocols/paxos/register.js';
import type { ChangeFeed } from '../../store/changes/change.js';
import type { ClientCommand, ReadCommand, SingleCommand, WriteCommand } from '../../store/command.js';
import { VERSION_READ } from '../../store/commands/internal-reads.js';
import type { Audience } from '../../store/publication.js';
import type { ReceiptUsage } from '../../store/receipts/receipt-budget.js';
import type { Ballots } from './ballots.js';
import type { ChangeHistory } from './history.js';
import type { Locks } from './lock-request.js';
import type { Sightings } from './sightings.js';
import type { Stream, StreamReader } from './stream.js';

/** Called exactly once, in the turn in which the reply is known. */
export type Answer = (reply: Reply) => void;

/** Gets a fingerprint of the machine, and the status at that moment. */
export type DigestAnswer = (digest: string, status: RaftStatus) => void;

/** The memory that the keys and values of a node take, and how much they may. */
export interface DataMemory {
  readonly dataBytes: number;
  readonly dataBytesMax: number;
}

/** The messages of publish/subscribe, as they reach this node. */
export interface MessageSource {
  /** Call this once. */
  listen(audience: Audience): void;
  /** Calls `done` once the audience has every message whose PUBLISH was answered before, on any node. */
  catchUp(done: (failure: ErrorReply | null) => void): void;
  /** Only for a gateway to etcd. */
  readonly gateways?: ListeningGateways | undefined;
}

export interface OtherGateway {
  readonly id: string;
  readonly address: string;
  /** Whether it receives messages, as it does while it has subscribers. */
  readonly listens: boolean;
}

/** The gateways that share the messages of this one. */
export interface ListeningGateways {
  readonly ownId: string;
  /** Whether they are the nodes of a local cluster, whose endpoint gives all its clients to one of them. */
  readonly areLocal: boolean;
  /** As last read. An error if etcd has refused that, and null if it has not answered. */
  readonly others: readonly OtherGateway[] | ErrorReply | null;
  /** Reads them again. */
  read(): Promise<unknown>;
}

/** `revision` is that of the keys which the reply shows. Null if it shows none, or all keys of a database. */
export type RevisionAnswer = (reply: Reply, revision: number | null) => void;

/** Its commands take effect in the order of the calls. */
export interface EnginePipeline {
  write(command: SingleCommand, answer: Answer): void;
  readonly readInOrder: ReplicatedMachine['readInOrder'];
}

/** What every engine does for clients: it provides one replicated machine. */
interface ReplicatedMachine {
  /** Whether a write may have several keys, as with MULTI. */
  readonly hasTransactions: boolean;
  /** Whether a log orders the writes of different keys, and this node applies its commands to keys of its own. */
  readonly hasOwnLog: boolean;
  /**
   * Replicates a command and answers with the machine's reply, or with `CLUSTERDOWN`, `TRYAGAIN`,
   * `UNKNOWNOUTCOME` or `NOTSUPPORTED`. A write that has had to wait, as for a leader, is dropped if `isWanted` returns false.
   */
  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void;
  /** For an engine that otherwise orders writes only by their keys. Each connection takes one. */
  pipeline?(): EnginePipeline;
  read(command: ReadCommand, consistency: Consistency, answer: Answer): void;
  /** Like `read`, for an engine on which a read may show an older revision than one that began before it. */
  readWithRevision?(command: ReadCommand, consistency: Consistency, answer: RevisionAnswer): void;
  /**
   * While this term lasts, writes take effect in the order in which they were submitted. Null if there is no such order, as when
   * this node is not the leader or has writes waiting to be sent.
   */
  readonly orderedTerm: Term | null;
  /**
   * A read that takes effect after all writes of its keys that were submitted before it, and before those that follow.
   * Under Raft, it goes through the log (dissertation, section 6.4). Only for commands that every machine answers alike,
   * and only while `orderedTerm` is the term in which all these writes were submitted.
   */
  readonly readInOrder: ((command: ReadCommand, answer: Answer) => void) | null;
  /** Starts a linearizable read under a lease, usually answering it before it returns. False: nothing was done, so call `read`. */
  readAtOnce?(command: ReadCommand, answer: Answer): boolean;
  /** With shards, commands without a key cover all of them; the status and the log are those of the metadata group. */
  readonly shards: Shards | null;
  /** The error for a kind of write that the engine does not support, or null. Null itself if it supports all. */
  readonly refusalOf: ((command: ClientCommand) => ErrorReply | null) | null;
  /**
   * The committed changes of all keys, through whichever node; with shards, those that this node has appended as a leader.
   * Null under Paxos, where no node learns of every change.
   */
  readonly changes: ChangeFeed | null;
  /** The index of the entry whose write is being answered, right after `changes` has reported it; null at any other time. */
  readonly answeringIndex: LogIndex | null;
  /** The changes by revision, for watchers. Null without a feed of changes, and with shards, which each have their own. */
  readonly history: ChangeHistory | null;
  /** Null for an engine without data of its own. */
  readonly memory: DataMemory | null;
  /** The receipts of all replicas on this node. Left out for an engine that keeps none. */
  readonly receipts?: ReceiptUsage;
  /** How many keys this node has seen expire since its start. */
  readonly expiredKeys: number;
  /** Null for an engine that cannot order messages. */
  readonly messages: MessageSource | null;
  readonly locks: Locks;
  /** The members in force. The event `configurationChanged` reports new ones. */
  readonly configuration: Configuration;
  /**
   * Changes the members, and answers `OK` once the change is complete. Otherwise the error says why nothing changed, or
   * `UNKNOWNOUTCOME`.
   */
  readonly changeMembers: ((change: MemberChange, answer: Answer) => void) | null;
  /** Transfers leadership to `target`, then answers `OK` or an error. Null for an engine without a leader. */
  readonly transferLeadership: ((target: NodeId, answer: Answer) => void) | null;
  readonly replicaCounts: ReplicaCounter | null;
  /** Opens a copy of all keys, for a backup. It contains every write that was answered before. Each shard has its own. */
  readonly copyKeys: ((answer: (copy: KeyCopy | ErrorReply) => void) => void) | null;
  /**
   * No write of this node begins until the hold is released. `drained` is called once those that had begun are answered. Left out for an
   * engine whose copy is of one moment anyway.
   */
  holdWrites?(drained: () => void): WriteHold;
  /** Writes a snapshot of this node's data now, and deletes the log that it covers. The snapshot has no value that was deleted before. */
  readonly takeSnapshot: ((answer: (taken: SnapshotReport | ErrorReply) => void) => void) | null;
  /** Accepts no new work; requests in progress are still answered. */
  stopTakingWork(): void;
  /** Number of client writes that this node has yet to answer. */
  readonly unansweredWrites: number;
}

export interface RaftNodeEngine extends ReplicatedMachine {
  readonly kind: 'raft';
  readonly changeMembers: NonNullable<ReplicatedMachine['changeMembers']>;
  status(): RaftStatus;
  /**
   * Answers with a fingerprint of the machine and the status at that moment. All replicas have the same
   * fingerprint at the same `lastApplied`.
   */
  digest(answer: DigestAnswer): void;
  /** At most `count` entries from `from` on, for display. Entries covered by a snapshot are left out. */
  log(from: LogIndex, count: number): readonly LogEntry[];
  transferLeadership(target: NodeId, answer: Answer): void;
  readonly replicaCounts: ReplicaCounter;
}

/** How many of the leader's followers have every write that was answered here. */
export interface ReplicaCounter {
  /** As far as this node knows now. */
  known(): number;
  /** Starts counting for the writes answered so far. */
  follow(goal: CountGoal): ReplicaCount;
}

export interface CountGoal {
  /** How many followers should show the writes to reads. Only if it is 0 do those count that merely have them in their logs. */
  readonly readable: number;
  /** Those of these nodes that follow the group must be among them. */
  readonly needed?: readonly NodeId[];
  /** Another node has answered, so the count may have grown. */
  changed(): void;
}

/** One shard, whether or not this node has a replica of it. Its errors name it and its nodes. */
export interface Shard {
  readonly id: ShardId;
  /** The newest leader that this node has heard of, which may have failed since; null if it knows of none. */
  readonly leader: NodeId | null;
  readonly term: Term;
  /** The voters, as far as this node knows. */
  readonly replicas: readonly NodeId[];
  /** The node that the placement wants as its leader. */
  readonly preferred: NodeId | undefined;
  /** The commit index that its leader has announced last; 0 if none has. */
  readonly announcedIndex: number;
  /** This node's replica while it is a voter and not recovering; otherwise null. Do not keep it: replicas move. */
  readonly local: RaftNodeEngine | null;
  readonly replicaCounts: ReplicaCounter;
  /** Opens a stream from a replica, on whichever node. */
  follow(reader: StreamReader): Stream;
  /** Like those of an engine. The writes of this node reach the shard's log in the order of the calls, and a linearizable read sees the earlier ones. */
  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void;
  read(command: ReadCommand, consistency: Consistency, answer: Answer): void;
  /** While this is set, it gets the reply to each write of this node that has succeeded, and decides when that is passed on. */
  delayReply: ((reply: () => void) => void) | null;
}

/** The shards of a cluster, as the commands of one node see them. */
export interface Shards {
  readonly sharding: Sharding;
  /** By id. */
  readonly all: readonly Shard[];
  /** The order of this node's writes to all shards. */
  readonly order: {
    /** The number of the newest write that has begun. */
    readonly newest: number;
    /** No write begins until `holder` has called `release`. */
    hold(holder: (release: () => void) => void): void;
  };
  /** Whether a request may publish a message. It may then have to wait for earlier messages, and later requests must not pass it. */
  mayPublish(command: WriteCommand): boolean;
  /** The number of the newest write that may change the reply to a read. */
  newestWriteFor(command: ReadCommand): number;
  /** This node's replica in any state, also while it catches up or is about to be dropped; null if it has none. */
  replicaOf(shard: ShardId): RaftNodeEngine | null;
  /** Like those of the engine, but a command without a key covers only these shards. A write needs at least one. */
  write(command: WriteCommand, covered: readonly Shard[], answer: Answer): void;
  read(command: ReadCommand, consistency: Consistency, covered: readonly Shard[], answer: Answer): void;
}

/** A count that grows as followers catch up; no more requests are sent for it after it is ended. */
export interface ReplicaCount {
  now(): number;
  /** False while `now` may be only what a majority implies, because the leader or the followers have not answered. */
  isConfirmed(): boolean;
  end(): void;
}

export interface PaxosNodeEngine extends ReplicatedMachine {
  readonly kind: 'paxos';
  readonly ballots: Ballots;
  status(): PaxosStatus;
  /** Asks every node for its acceptor's state of a key; answers once all have replied or time is up. */
  inspect(
    database: number,
    key: BinaryString,
    answer: (acceptors: readonly InspectedAcceptor[]) => void,
  ): void;
}

/** One acceptor's state of one key. */
export interface InspectedAcceptor {
  readonly node: NodeId;
  /** Null if it did not answer. */
  readonly said: { readonly register: InspectedRegister | null } | null;
}

export interface InspectedRegister {
  readonly promised: Ballot;
  readonly accepted: Acceptance | null;
  /** The acceptor knows that the value it accepted is chosen. */
  readonly isChosen: boolean;
}

export interface EtcdNodeEngine extends ReplicatedMachine {
  readonly kind: 'etcd';
  /** As the members reported it last, at most a second or so ago. */
  status(): EtcdStatus;
  /** Asks every member first. Those that do not answer soon are reported as not reachable. */
  probe(answer: (status: EtcdStatus) => void): void;
  /** The keys of all databases, as one member has them. */
  countKeys(): Promise<number | ErrorReply>;
  /** See `GatewayRegistry`. */
  readonly registry?: { readonly sightings: Sightings } | undefined;
  /** See `CallGate`. */
  readonly client: { readonly gate: { hold(idle: () => void): () => void } };
  /** How many operations etcd allows in a transaction, up to `OPERATIONS_ADVISED`. */
  probeTransactions(): Promise<Reply>;
  transferLeadership(target: NodeId, answer: Answer): void;
}

export type Engine = RaftNodeEngine | PaxosNodeEngine | EtcdNodeEngine;

/** Once it is answered, this replica has applied every acknowledged write. So no other replica may answer it. */
export const CATCH_UP_READ = { kind: 'single', database: 0, arguments: [VERSION_READ, ''] } as const;

/** A copy of all keys for a backup, read piece by piece while the cluster keeps working. */
export interface KeyCopy extends PieceSource {
  readonly report: Omit<BackupReport, 'highestToken'>;
  /** See `WRITTEN_FIELDS`. */
  readonly lastWritten?: LogIndex;
}

export interface WriteHold {
  /** Call it exactly once. */
  release(): void;
  /** Only under Paxos: see `engines/paxos/acceptor-holds.ts`. The result is null if this node's acceptor does not count. */
  readonly freeze?: () => FrozenAcceptor | null;
}

export interface FrozenAcceptor {
  readonly report: AcceptorReport;
  /** Its pieces have registers instead of records: see `contracts/archive/register-piece.ts`. */
  readonly copy: PieceSource;
}

export interface PieceSource {
  /**
   * Answers with the next keys, or null after the last ones. Wait for the answer before the next call. After an
   * error, the next call tries the same keys again.
   */
  read(answer: (piece: ArchivedPiece | ErrorReply | null) => void): void;
  /** Call it when the copy is no longer needed, read or not. */
  end(): void;
}
