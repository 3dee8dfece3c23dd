/**
 * The Raft engine: accepts writes and reads from clients, passes them to the leader, and answers them once
 * the machine has applied the entries they wait for.
 */

import { ErrorReply, OK } from '../../../../base/resp/reply.js';
import type { Consistency } from '../../../../contracts/report/engines.js';
import type { RaftStatus } from '../../../../contracts/report/raft-report.js';
import type { SnapshotReport } from '../../../../contracts/report/snapshot-report.js';
import type { ReadReady, ReadRefused } from '../../../../protocols/consensus/effects.js';
import type { RaftEvent } from '../../../../protocols/consensus/events.js';
import type { MemberChange } from '../../../../protocols/consensus/member-change.js';
import {
  type Configuration,
  EntryKind,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type SnapshotMetadata,
  type Term,
} from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { ChangeFeed } from '../../../store/changes/change.js';
import type { ReadCommand, WriteCommand } from '../../../store/command.js';
import type { LongTask } from '../../../store/long-task.js';
import type { ReceiptBudget } from '../../../store/receipts/receipt-budget.js';
import type { Store } from '../../../store/store.js';
import {
  type Answer,
  CATCH_UP_READ,
  type DataMemory,
  type DigestAnswer,
  type KeyCopy,
  type MessageSource,
  type RaftNodeEngine,
} from '../../contract/engine.js';
import { asReadReply, stopping } from '../../contract/error-replies.js';
import { excusesUnder } from '../../contract/timeouts.js';
import { AppliedHistory } from './applied-history.js';
import { ClockEntries } from './clock-entries.js';
import { LinearizableReads } from './linearizable-reads.js';
import { MemberChanges, notLeader } from './member-changes.js';
import { RaftLocks } from './raft-locks.js';
import type { RaftParts } from './raft-parts.js';
import { raftStatus, type StatusSettings } from './raft-status.js';
import { ReceiptKeeper } from './receipt-keeper.js';
import { countedGroup, ReplicaCounts } from './replica-counts.js';
import type { SharedMachine } from './shared-machine.js';
import type { SnapshotKeeper } from './snapshot-keeper.js';
import { StoreReads } from './store-reads.js';
import type { MakeWriteProtocol } from './writes/forwarded-writes.js';
import { PendingWrites } from './writes/pending-writes.js';
import { WriteProposer } from './writes/write-proposer.js';
import { WriteRouter } from './writes/write-router.js';

/** A leader applies the entries of earlier terms before its own, so few terms can have entries left. */
const LED_TERMS_MAX = 16;
/** The contexts of reads that ask the core begin at 1. */
const NO_CONTEXT = 0;

export interface EngineDependencies extends RaftParts {
  readonly machine: SharedMachine;
  readonly snapshots: Pick<SnapshotKeeper, 'take'>;
  /** A shard's router outlives its replicas. Null for a group that is always on this node, which makes its own. */
  readonly router: WriteRouter | null;
  /** See `Ticker.catchUp`. */
  catchUp(): void;
}

export interface EngineSettings extends StatusSettings {
  readonly requestMs: number;
  readonly electionMs: number;
  readonly idleHeartbeatMs?: number | undefined;
  readonly writeProtocol?: MakeWriteProtocol | undefined;
}

/** A leadership transfer that is waiting for its answer. */
interface PendingTransfer {
  readonly target: NodeId;
  readonly answer: Answer;
}

export class RaftEngine implements RaftNodeEngine {
  readonly kind = 'raft';
  readonly hasTransactions = true;
  readonly hasOwnLog = true;
  readonly refusalOf = null;
  readonly shards = null;
  readonly changes: ChangeFeed;
  readonly history: AppliedHistory;
  readonly router: WriteRouter;
  readonly proposer: WriteProposer;
  readonly replicaCounts: ReplicaCounts;
  readonly messages: MessageSource;
  readonly locks: RaftLocks;
  readonly core: RaftCore;
  readonly store: Store;
  readonly receipts: ReceiptBudget;
  private readonly receiptKeeper: ReceiptKeeper;
  private readonly pending: PendingWrites;
  readonly reads: LinearizableReads;
  readonly machine: SharedMachine;
  answeringIndex: LogIndex | null = null;
  private transfer: PendingTransfer | null = null;
  private readonly awaitingDigest: DigestAnswer[] = [];
  private readonly memberChanges: MemberChanges;
  readonly clockEntries: ClockEntries;
  private readonly storeReads: StoreReads;
  /** The latest terms in which this process has led, and the term of the entry that is being applied. */
  private ledTerms: readonly Term[] = [];
  private applyingTerm: Term = 0;

  constructor(
    private readonly parts: EngineDependencies,
    private readonly settings: EngineSettings,
  ) {
    const { core, host, store, turns } = parts;
    this.core = core;
    this.store = store;
    this.changes = store.changes;
    this.machine = parts.machine;
    this.history = new AppliedHistory(this, store, this.machine, host);
    // Messages are entries of the log: each node delivers them when it applies them.
    this.messages = {
      listen: (audience) => store.listen(audience),
      catchUp: (done) => this.history.confirm((reply) => done(reply instanceof ErrorReply ? reply : null)),
    };
    this.receipts = parts.shares.receipts;
    this.receiptKeeper = new ReceiptKeeper(parts, settings.requestMs);
    this.clockEntries = new ClockEntries(parts);
    this.storeReads = new StoreReads(parts, this.machine, this.clockEntries);
    this.pending = new PendingWrites(settings.requestMs);
    this.router = parts.router ?? this.ownRouter();
    this.proposer = new WriteProposer(parts, this.pending, settings, (origin, answer) => {
      if (this.readAtOnce(CATCH_UP_READ, answer, origin)) return;
      this.reads.add(CATCH_UP_READ, answer, origin);
      turns.wake();
    });
    this.locks = new RaftLocks(parts, this, () => this.proposer.announceCommit());
    const group = countedGroup(core, () => this.proposer.announceCommitSoon());
    this.replicaCounts = new ReplicaCounts(group, host, turns);
    this.memberChanges = new MemberChanges(core, host, settings.requestMs);
    this.reads = new LinearizableReads(
      host,
      {
        requestRead: (context, reads) => {
          const { leasedReadCount, readRound } = core;
          core.requestRead(context);
          host.steps.readAsked(reads, context, readRound, core.leasedReadCount > leasedReadCount);
          turns.wake();
        },
        beginRead: () => this.clockEntries.beginRead(),
        expireBy: (timeMs) => this.clockEntries.expireBy(timeMs),
        appliedIndex: () => store.lastApplied,
        answer: (reads) => this.storeReads.answerAll(reads),
      },
      settings.requestMs,
      settings.electionMs,
    );
  }

  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void {
    this.router.write(this.renewed(command), answer, isWanted);
  }

  /** The same command, with the current versions of watched keys that have not changed. */
  renewed(command: WriteCommand): WriteCommand {
    if (command.kind !== 'transaction' || !this.machine.isWhole) return command;
    return { ...command, watched: command.watched.map((key) => this.store.renew(key)) };
  }

  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    if (consistency === 'stale') {
      this.storeReads.answerAll([{ command, answer, origin: null }]);
      return;
    }
    this.reads.add(command, answer, this.parts.host.steps.origin);
    this.parts.turns.wake();
  }

  /** A read must not overtake an earlier one, which may be of the same connection, nor see a key whose time is over. */
  readAtOnce(command: ReadCommand, answer: Answer, origin = this.parts.host.steps.origin): boolean {
    if (!this.reads.isEmpty || !this.storeReads.isCurrentUnderLease) return false;
    const reads = [{ command, answer, origin }];
    if (origin !== null) this.parts.host.steps.readAsked(reads, NO_CONTEXT, this.core.readRound, true);
    this.storeReads.answerAll(reads);
    return true;
  }

  get orderedTerm(): Term | null {
    return this.proposer.isOrdered && !this.router.mustWait ? this.core.term : null;
  }

  readInOrder(command: ReadCommand, answer: Answer): void {
    const { host } = this.parts;
    const startedMs = host.nowMs();
    this.router.write(command, (reply) =>
      answer(reply instanceof ErrorReply ? asReadReply(reply, host.nowMs() - startedMs) : reply),
    );
  }

  get expiredKeys(): number {
    return this.store.expiredKeys;
  }

  get memory(): DataMemory {
    return { dataBytes: this.store.dataBytes, dataBytesMax: this.parts.dataBytesMax };
  }

  get configuration(): Configuration {
    return this.core.configuration;
  }

  changeMembers(change: MemberChange, answer: Answer): void {
    this.parts.catchUp();
    this.memberChanges.begin(change, answer);
    this.parts.turns.wake();
  }

  status(): RaftStatus {
    this.parts.catchUp();
    return raftStatus(this.core, this.store.lastApplied, this.settings);
  }

  digest(answer: DigestAnswer): void {
    // Those that wait for the same turn share one digest, so that impatient clients do not pile up work.
    if (this.awaitingDigest.push(answer) > 1) return;
    let status = this.status();
    let answers: DigestAnswer[] = [];
    const begin = (): LongTask<string> => {
      answers = this.awaitingDigest.splice(0);
      status = this.status();
      return this.store.digest();
    };
    this.machine.run(begin, (digest) => {
      for (const each of answers) each(digest, status);
    });
  }

  log(from: LogIndex, count: number): readonly LogEntry[] {
    return this.core.entries(from, from + count - 1);
  }

  /** `isChoice` is false if the cluster itself moves the leadership. Only shards tell the difference: see `leader-mover.ts`. */
  transferLeadership(target: NodeId, answer: Answer, isChoice = true): void {
    const { core, shard } = this.parts;
    if (core.role !== 'leader') {
      answer(notLeader(core));
      return;
    }
    this.parts.catchUp();
    const refusal = core.transferLeadership(target, isChoice && shard !== undefined);
    if (refusal !== null) {
      answer(target === core.leader && !core.isTransferring ? OK : new ErrorReply(`ERR ${refusal}`));
      return;
    }
    this.transfer = { target, answer };
    this.parts.turns.wake();
  }

  /**
   * Confirmed like any read. When a read is answered, the machine has applied every write that was answered before the
   * read began, and is frozen in the same moment.
   */
  copyKeys(answer: (copy: KeyCopy | ErrorReply) => void): void {
    const { core, store } = this;
    this.history.confirm((reply) => {
      if (reply instanceof ErrorReply) answer(reply);
      else {
        const keys = store.keys();
        const report = { index: keys.lastApplied, term: core.termAt(keys.lastApplied), keyCount: keys.size };
        answer({
          report,
          lastWritten: store.lastWritten,
          read: (done) => done(keys.read()),
          end: () => keys.end(),
        });
      }
    });
  }

  takeSnapshot(answer: (taken: SnapshotReport | ErrorReply) => void): void {
    void this.keepValuesOffDisk().then(() =>
      this.router.isStopped ? answer(stopping()) : this.parts.snapshots.take(answer),
    );
  }

  /** Call this before a snapshot that a user has asked for. */
  keepValuesOffDisk(): Promise<void> {
    return this.receiptKeeper.keepValuesOffDisk(() => this.router.isStopped);
  }

  /** Accepts no new work; requests in progress are still answered. */
  stopTakingWork(): void {
    this.router.stop();
  }

  /** Number of unanswered writes that were proposed here. */
  get unansweredWrites(): number {
    return this.proposer.unansweredWrites;
  }

  /**
   * Applies a committed entry and answers its write. Returns false if it takes long: call it again to continue.
   */
  apply(entry: LogEntry): boolean {
    if (entry.kind !== EntryKind.Command) {
      this.store.advance(entry.index);
      if (entry.kind === EntryKind.Noop) this.termBegan(entry.index, entry.term);
      if (entry.kind === EntryKind.Configuration) this.memberChanges.applied(entry);
      // Answers a write that this node had proposed in the place of the entry, in another term.
      this.pending.applied(entry.index, entry.term, OK);
      return true;
    }
    this.applyingTerm = entry.term;
    const reply = this.machine.apply(entry);
    if (reply === undefined) return false;
    this.answeringIndex = entry.index;
    this.pending.applied(entry.index, entry.term, reply);
    this.answeringIndex = null;
    return true;
  }

  /** Whether this process has appended the command that is being applied. That is true of one process in the cluster. */
  get isApplyingOwnEntry(): boolean {
    return this.ledTerms.includes(this.applyingTerm);
  }

  /** The machine has applied entries up to `index`, which reads may be waiting for. */
  applied(index: LogIndex): void {
    this.reads.applied(index);
    this.proposer.applied();
    this.clockEntries.applied();
    this.receiptKeeper.changed();
  }

  /** A snapshot replaced the machine. */
  restored(metadata: SnapshotMetadata): void {
    this.machine.replaced();
    this.pending.covered(metadata.index);
    this.memberChanges.covered(metadata.index);
    this.termBegan(metadata.index, metadata.term);
    this.reads.applied(this.store.lastApplied);
    this.locks.waits.missed();
    this.receiptKeeper.changed();
  }

  answerRead(read: ReadReady): void {
    this.parts.host.steps.readConfirmed(read.context, read.index);
    this.reads.ready(read.context, read.index);
  }

  refuseRead(read: ReadRefused): void {
    this.reads.refused(read.context);
  }

  /** Handles core events that decide the outcome of requests. */
  observe(event: RaftEvent): void {
    if (event.type === 'roleChanged' && event.to === 'leader')
      this.ledTerms = [event.term, ...this.ledTerms].slice(0, LED_TERMS_MAX);
    if (event.type === 'leaderChanged') this.router.retryWaiting();
    if (event.type === 'configurationChanged') this.memberChanges.trace(event);
    if (event.type === 'transferEnded') this.transferEnded(event.target, event.succeeded);
  }

  /** Whether a request waits here for the leader or for a majority. */
  get hasRequests(): boolean {
    const { memberChanges, pending, proposer, reads, replicaCounts, router } = this;
    const hasWrites = pending.size > 0 || !proposer.isIdle || !router.isIdle || router.mustWait;
    return hasWrites || !reads.isIdle || !replicaCounts.isIdle || !memberChanges.isIdle;
  }

  /** For how long neither `tick` nor the locks have anything to do, unless an input arrives. */
  get quietMs(): number {
    if (this.hasRequests) return 0;
    return Math.min(this.clockEntries.quietMs, this.locks.quietMs, this.receiptKeeper.quietMs);
  }

  tick(): void {
    const { appliedIndex: applied, commitIndex: committed } = this.parts.core;
    const { host } = this.parts;
    const excuses = excusesUnder(this.core.leader);
    this.pending.expire(host, excuses, { applied, committed });
    this.proposer.tick();
    this.router.update();
    this.reads.tick(excuses);
    this.replicaCounts.tick();
    this.memberChanges.tick();
    this.receiptKeeper.tick();
    this.clockEntries.proposeDue();
  }

  private ownRouter(): WriteRouter {
    const { core, host, turns } = this.parts;
    return new WriteRouter({
      ...this.settings,
      self: core.id,
      host,
      replica: () => this,
      serving: () => this,
      known: () => null,
      flushSoon: () => turns.wake(),
      send: (to, message) => turns.send(to, message),
    });
  }

  private termBegan(index: LogIndex, term: Term): void {
    this.proposer.termBegan(index, term);
    this.memberChanges.termBegan(term);
    this.router.termBegan(term, this.core, this.store.receipts.ofNodes);
    this.locks.termBegan(term);
  }

  private transferEnded(target: NodeId, succeeded: boolean): void {
    const transfer = this.transfer;
    if (transfer === null || transfer.target !== target) return;
    this.transfer = null;
    transfer.answer(
      succeeded ? OK : new ErrorReply(`ERR ${target} did not take over within an election timeout`),
    );
  }
}
