/**
 * An engine of one node without a log on disk. It applies commands at once, or answers when the test says so.
 */

import { Random } from '../../../src/base/random/random.js';
import { ErrorReply, OK, type Reply } from '../../../src/base/resp/reply.js';
import type { Consistency } from '../../../src/contracts/report/engines.js';
import type { RaftStatus } from '../../../src/contracts/report/raft-report.js';
import type { SnapshotReport } from '../../../src/contracts/report/snapshot-report.js';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import type { MemberChange } from '../../../src/protocols/consensus/member-change.js';
import { EntryKind, LogEntry, type LogIndex, type NodeId } from '../../../src/protocols/consensus/types.js';
import {
  type Answer,
  CATCH_UP_READ,
  type KeyCopy,
  type MessageSource,
  type RaftNodeEngine,
  type ReplicaCount,
} from '../../../src/server/replica/contract/engine.js';
import { ReplicatedLocks, recordsIn } from '../../../src/server/replica/shared/locks/replicated-locks.js';
import type { ChangeFeed } from '../../../src/server/store/changes/change.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import type { ReadCommand, WriteCommand } from '../../../src/server/store/command.js';
import { finish } from '../../../src/server/store/long-task.js';
import type { Audience } from '../../../src/server/store/publication.js';
import { Store } from '../../../src/server/store/store.js';
import { TEST_SEED } from '../../seed.js';
import { REAL_TIME } from '../etcd/real-time.js';

export class LocalEngine implements RaftNodeEngine {
  private readonly random = new Random(TEST_SEED, 'engine');
  readonly kind = 'raft';
  readonly hasTransactions = true;
  readonly hasOwnLog = true;
  readonly refusalOf = null;
  readonly shards = null;
  readonly history = null;
  readonly memory = { dataBytes: 0, dataBytesMax: 0 };
  readonly answeringIndex = null;
  /** The commands received from the session, in order: `write SET k v`, `read GET k`, `stale GET k`. */
  readonly asked: string[] = [];
  /** The highest number of requests that were open at the same time. */
  openMax = 0;
  /** Replaces the answers of the store. */
  refusal: Reply | null = null;
  readonly transfers: NodeId[] = [];
  readonly memberChanges: MemberChange[] = [];
  configuration = newConfiguration(['n1', 'n2', 'n3']);
  statusChanges: Partial<RaftStatus> = {};
  /** Null unless a test sets it: reads then wait for earlier writes. */
  orderedTerm: number | null = null;
  /** How many replicas hold every write. */
  replicas = 0;
  /** What the leader answers when it is asked for that number; null if it does not. */
  replicasAtLeader: number | null = null;
  countsBegun = 0;
  /** Counts that were started and not ended. */
  openCounts = 0;

  audience: Audience | null = null;
  readonly messages: MessageSource;
  /** No lease ends. */
  readonly locks = new ReplicatedLocks(recordsIn(this), REAL_TIME);

  private readonly entries: LogEntry[] = [];
  private readonly waiting: (() => void)[] = [];

  /**
   * `soon`: before the next turn of the event loop; `manually`: by `release`; a number: after that many
   * milliseconds.
   */
  constructor(
    public answers: 'at once' | 'soon' | 'manually' | number = 'soon',
    readonly store = new Store(),
  ) {
    this.messages = {
      catchUp: (done) =>
        this.read(CATCH_UP_READ, 'linearizable', (reply) => done(reply instanceof ErrorReply ? reply : null)),
      listen: (audience) => {
        this.audience = audience;
        store.listen(audience);
      },
    };
    store.onLockChange((name, lock) => queueMicrotask(() => this.locks.waits.changed(name, lock, true)));
  }

  get changes(): ChangeFeed {
    return this.store.changes;
  }

  get open(): number {
    return this.waiting.length;
  }

  changeMembers(change: MemberChange, answer: Answer): void {
    this.memberChanges.push(change);
    answer(OK);
  }

  write(command: WriteCommand, answer: Answer): void {
    this.asked.push(`write ${describe(command)}`);
    this.schedule(() => answer(this.refusal ?? this.apply(command)));
  }

  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    this.asked.push(`${consistency === 'stale' ? 'stale' : 'read'} ${describe(command)}`);
    const run = (): void => {
      this.expire();
      answer(this.refusal ?? this.store.read(command, Date.now(), this.random.next));
    };
    if (consistency === 'stale') run();
    else this.schedule(run);
  }

  readInOrder(command: ReadCommand, answer: Answer): void {
    this.asked.push(`read in order ${describe(command)}`);
    this.schedule(() => answer(this.refusal ?? this.apply(command)));
  }

  /** Answers the oldest `count` requests. */
  release(count = Number.POSITIVE_INFINITY): void {
    for (const run of this.waiting.splice(0, count)) run();
  }

  get expiredKeys(): number {
    return this.store.expiredKeys;
  }

  status(): RaftStatus {
    const { lastApplied } = this.store;
    return {
      engine: 'raft',
      id: 'n1',
      role: 'leader',
      term: 3,
      votedFor: 'n1',
      leader: 'n1',
      commitIndex: lastApplied,
      lastApplied,
      lastLogIndex: lastApplied,
      lastLogTerm: 3,
      snapshotIndex: 0,
      voters: ['n1', 'n2', 'n3'],
      learners: [],
      votersOutgoing: [],
      snapshotsSent: [],
      sharding: null,
      recovering: null,
      uncommittedBytes: 0,
      usesLeases: false,
      usesAdaptiveHeartbeat: false,
      idleHeartbeatMs: 0,
      firstLogIndex: 1,
      termRuns: [{ term: 3, firstIndex: 1 }],
      heartbeatMs: 50,
      electionElapsedMs: 20,
      electionTimeoutMs: 400,
      votesGranted: [],
      isPreCandidate: null,
      votesRefused: [],
      followers: [],
      ...this.statusChanges,
    };
  }

  get unansweredWrites(): number {
    return this.waiting.length;
  }

  copyKeys(answer: (copy: KeyCopy | ErrorReply) => void): void {
    this.schedule(() => {
      if (this.refusal instanceof ErrorReply) answer(this.refusal);
      else {
        const keys = this.store.keys();
        const report = { index: keys.lastApplied, term: 3, keyCount: keys.size };
        answer({ report, read: (done) => done(keys.read()), end: () => keys.end() });
      }
    });
  }

  takeSnapshot(answer: (taken: SnapshotReport) => void): void {
    answer({ index: this.store.lastApplied, logBytesBefore: 1000, logBytesAfter: 10 });
  }

  /** Every request is answered at once, so there is no work to refuse. */
  stopTakingWork(): void {}

  digest(answer: (digest: string, status: RaftStatus) => void): void {
    answer(finish(this.store.digest()), this.status());
  }

  log(from: LogIndex, count: number): readonly LogEntry[] {
    return this.entries.filter(({ index }) => index >= from && index < from + count);
  }

  transferLeadership(target: NodeId, answer: Answer): void {
    this.transfers.push(target);
    answer(OK);
  }

  readonly replicaCounts = {
    known: (): number => this.replicas,
    follow: (): ReplicaCount => {
      this.countsBegun += 1;
      this.openCounts += 1;
      return {
        now: () => this.replicasAtLeader ?? this.replicas,
        isConfirmed: () => this.replicasAtLeader !== null,
        end: () => {
          this.openCounts -= 1;
        },
      };
    },
  };

  /** Applies a command as if another client had sent it. */
  apply(command: WriteCommand): Reply {
    const index = this.store.lastApplied + 1;
    const payload = encodeCommand(command, Date.now());
    this.entries.push(new LogEntry(index, 3, EntryKind.Command, payload));
    return this.store.apply(index, payload);
  }

  /** Does nothing if the test has switched to another mode in the meantime. */
  private releaseInTime(): void {
    if (typeof this.answers === 'number') this.release();
  }

  private expire(): void {
    if (this.store.nextExpiryMs <= Date.now()) this.apply({ kind: 'clock' });
  }

  private schedule(run: () => void): void {
    if (this.answers === 'at once') {
      run();
      return;
    }
    this.waiting.push(run);
    this.openMax = Math.max(this.openMax, this.waiting.length);
    if (this.waiting.length > 1) return;
    if (this.answers === 'soon') setImmediate(() => this.release());
    if (typeof this.answers === 'number') setTimeout(() => this.releaseInTime(), this.answers);
  }
}

function describe(command: WriteCommand): string {
  if (command.kind === 'clock') return 'CLOCK';
  if (command.kind === 'transaction') return `[${command.commands.map(describe).join('; ')}]`;
  return command.arguments.map((argument) => argument.slice(0, 20)).join(' ');
}
