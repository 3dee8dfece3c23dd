/**
 * The way from this node to one shard, and this node's end of the ways from the others.
 */

import { REPLY_BYTES_MAX } from '../../../../../base/resp/limits.js';
import { ErrorReply, type Reply } from '../../../../../base/resp/reply.js';
import { replyBytes } from '../../../../../base/resp/reply-size.js';
import { isFailure } from '../../../../../contracts/faults/single-fault.js';
import type { Consistency } from '../../../../../contracts/report/engines.js';
import type { ShardId } from '../../../../../contracts/shards/slots.js';
import { votersOf } from '../../../../../protocols/consensus/quorum.js';
import type { NodeId, Term } from '../../../../../protocols/consensus/types.js';
import { decodeCommand } from '../../../../store/codec/command-codec.js';
import type { ReadCommand, WriteCommand } from '../../../../store/command.js';
import { REPLY_TOO_LONG } from '../../../../store/errors.js';
import { type Answer, CATCH_UP_READ, type Shard } from '../../../contract/engine.js';
import { inShard, NOT_SERVING } from '../../../contract/error-replies.js';
import type { Host } from '../../../contract/host.js';
import { APPLIED_QUESTION, type GroupMessage, type RelayedRead } from '../../../contract/replica-message.js';
import { CONFIRM_MS, type Stream, type StreamReader } from '../../../contract/stream.js';
import type { WriteOrder } from '../../../shared/write-order.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import type { RaftReplica } from '../../raft/raft-replica.js';
import { type CountedGroup, leaderProgress, ReplicaCounts } from '../../raft/replica-counts.js';
import { WriteRouter } from '../../raft/writes/write-router.js';
import { ShardStreams } from '../streams/shard-streams.js';
import type { Sources } from '../streams/sources.js';
import type { KnownShard } from './directory.js';
import { type RelayDependencies, RelayedReads } from './relayed-reads.js';
import { SlotOrder } from './slot-order.js';

const SHORT_REPLY_BYTES_MAX = 4096;
const TOO_MANY_REPLIES = new ErrorReply(
  'TRYAGAIN too many long replies are on their way between the nodes; request less data at a time',
);

export interface RouteOptions extends RelayDependencies {
  readonly shard: ShardId;
  readonly host: Host;
  known(): KnownShard | null;
  /** This node's replica in any state. */
  replica(): RaftReplica | null;
  /** The same, if requests may use it. */
  serving(): RaftReplica | null;
  beforeTurn(action: () => void): void;
  /** Where the ring places the shard. */
  planned(): readonly NodeId[];
  readonly sources: Sources;
  readonly order: WriteOrder;
}

export class ShardRoute implements Shard {
  readonly id: ShardId;
  readonly writes: WriteRouter;
  readonly replicaCounts: ReplicaCounts;
  readonly streams: ShardStreams;
  readonly slots: SlotOrder;
  delayReply: Shard['delayReply'] = null;
  /** The way for locks. Their commands run alone on a connection and touch no key, so they need no place in `slots`. */
  readonly unordered: Pick<Shard, 'read' | 'write'> = {
    write: (command, answer, isWanted) => {
      this.options.awaitTick();
      this.writes.write(
        this.local?.renewed(command) ?? command,
        (reply) => answer(this.named(reply)),
        isWanted,
      );
    },
    read: (command, consistency, answer) =>
      (this.local ?? this.reads).read(command, consistency, (reply) => answer(this.named(reply))),
  };
  private readonly reads: RelayedReads;

  constructor(private readonly options: RouteOptions) {
    this.id = options.shard;
    this.writes = new WriteRouter({
      ...options,
      replica: () => options.replica()?.engine ?? null,
      serving: () => this.local,
      read: (command, answer) => this.reads.read(command, 'linearizable', answer),
      flushSoon: () => options.beforeTurn(() => this.flush()),
    });
    this.slots = new SlotOrder(options.order, options.host.steps, this.unordered.write);
    this.reads = new RelayedReads(options, this);
    const silenceMs = 2 * CONFIRM_MS + 2 * options.electionMs;
    this.streams = new ShardStreams({ ...options, route: this, silenceMs });
    const group: CountedGroup = {
      self: options.self,
      leader: () => this.leader,
      term: () => this.term,
      members: () => options.known()?.configuration ?? { learners: [], voters: this.replicas },
      announceCommit: () => this.local?.proposer.announceCommitSoon(),
      appliedIndex: () => options.serving()?.core.appliedIndex ?? null,
      ownProgress: () => {
        const replica = options.serving();
        return replica === null ? null : leaderProgress(replica.core);
      },
    };
    this.replicaCounts = new ReplicaCounts(group, options.host, options);
  }

  get local(): RaftEngine | null {
    return this.options.serving()?.engine ?? null;
  }

  get leader(): NodeId | null {
    const core = this.options.serving()?.core;
    const known = this.options.known();
    return core !== undefined && core.term >= (known?.term ?? 0) ? core.leader : (known?.leader ?? null);
  }

  get term(): Term {
    return Math.max(this.options.serving()?.term ?? 0, this.options.known()?.term ?? 0);
  }

  get replicas(): readonly NodeId[] {
    const { known, planned, serving } = this.options;
    const configuration = serving()?.core.configuration ?? known()?.configuration;
    return configuration === undefined ? planned() : votersOf(configuration);
  }

  get preferred(): NodeId | undefined {
    return this.options.planned()[0];
  }

  get announcedIndex(): number {
    return this.options.known()?.commitIndex ?? 0;
  }

  /** For how long ticks have nothing to do here, unless an input arrives. */
  get quietMs(): number {
    const { reads, replicaCounts, streams, writes } = this;
    return writes.isIdle && !writes.mustWait && reads.isIdle && replicaCounts.isIdle ? streams.quietMs : 0;
  }

  write(command: WriteCommand, answer: Answer, isWanted?: () => boolean): void {
    const { delayReply } = this;
    this.slots.write(command, delayReply === null ? answer : delayed(answer, delayReply), isWanted);
  }

  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    const { slots, unordered } = this;
    if (consistency === 'stale' || !slots.delays(command)) unordered.read(command, consistency, answer);
    else slots.afterWrites(command, () => unordered.read(command, consistency, answer));
  }

  /** See `Engine.readAtOnce`. */
  readAtOnce(command: ReadCommand, answer: Answer): boolean {
    if (this.slots.delays(command)) return false;
    return this.local?.readAtOnce(command, (reply) => answer(this.named(reply))) ?? false;
  }

  /** Asks whether the replica on `node` has applied what is committed now. It says so by answering a read in time. */
  askIfApplied(node: NodeId, done: (hasApplied: boolean) => void): void {
    this.reads.read(CATCH_UP_READ, 'linearizable', (reply) => done(!(reply instanceof ErrorReply)), node);
  }

  follow(reader: StreamReader): Stream {
    return this.streams.follow(reader);
  }

  receive(from: NodeId, message: GroupMessage): void {
    const { replica, send } = this.options;
    if (message.type === 'progressAnswer' && message.requestId === APPLIED_QUESTION)
      this.replicaCounts.applied(from, message.commitIndex);
    if (message.type === 'read') this.answerRead(from, message);
    else if (message.type === 'stream') this.streams.receive(from, message);
    else if (message.type === 'readReply') this.reads.answered(from, message.requestId, message.reply);
    else if (message.type === 'forwardGap' || message.type === 'forwardReply')
      this.writes.receive(from, message);
    else if (message.type === 'progressAnswer' && message.requestId !== APPLIED_QUESTION)
      this.replicaCounts.answered(message.term, message.requestId, message);
    else if (message.type === 'forward' && replica() === null) {
      const { count = 1, requestId } = message;
      send(from, {
        type: 'forwardReply',
        requestId,
        reply: null,
        ...(count > 1 && { following: Array(count - 1).fill(null) }),
      });
    } else replica()?.receive(from, message);
  }

  peerLost(peer: NodeId): void {
    this.writes.peerLost(peer);
    this.reads.peerLost(peer);
  }

  /** Call this at every tick, and whenever the way to the shard may have changed. */
  update(): void {
    const replica = this.options.replica();
    // A replica that has left the group gets no more entries, so its reads would wait for ever.
    if (replica !== null && this.local === null) {
      for (const { answer, command } of replica.engine.reads.takeAll()) {
        if (command === CATCH_UP_READ) answer(NOT_SERVING);
        else this.reads.read(command, 'linearizable', answer);
      }
    }
    this.writes.update();
    this.reads.update();
    this.replicaCounts.tick();
  }

  /** A replica whose leader is idle has to notice that writes wait for it. */
  private flush(): void {
    this.writes.flush();
    this.options.replica()?.planTicks();
  }

  private answerRead(from: NodeId, { isStale, payload, requestId }: RelayedRead): void {
    const { local, options } = this;
    const { command } = decodeCommand(payload);
    if (local === null || command.kind !== 'single') {
      options.send(from, { type: 'readReply', requestId, reply: null });
      return;
    }
    local.read(command, isStale ? 'stale' : 'linearizable', (reply) => {
      const send = (value: Reply): boolean =>
        options.send(from, { type: 'readReply', requestId, reply: { value } });
      // Without an error, a reply that does not fit would be asked for again and again, until the read times out.
      const bytes = replyBytes(reply);
      if (bytes > REPLY_BYTES_MAX) send(REPLY_TOO_LONG);
      else if (!send(reply) && bytes > SHORT_REPLY_BYTES_MAX) send(TOO_MANY_REPLIES);
    });
  }

  private named(reply: Reply): Reply {
    return reply instanceof ErrorReply ? inShard(this, reply) : reply;
  }
}

function delayed(answer: Answer, delay: NonNullable<Shard['delayReply']>): Answer {
  return (reply) => (isFailure(reply) ? answer(reply) : delay(() => answer(reply)));
}
