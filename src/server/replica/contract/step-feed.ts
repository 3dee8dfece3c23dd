/**
 * Publishes the steps of a node as they happen, for tracing commands. Nothing is stored. Without subscribers,
 * no steps are created, and each method does only its regular work.
 */

import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import { replyText } from '../../../base/resp/reply-text.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { type PlacedStep, type Step, shortCommand, shortText } from '../../../contracts/trace/steps.js';
import type { Configuration, LogEntry, LogIndex, NodeId, Term } from '../../../protocols/consensus/types.js';
import type { PaxosMessage } from '../../../protocols/paxos/messages.js';
import type { PaxosRecord } from '../../../protocols/paxos/records.js';
import type { RegisterBallot } from '../../../protocols/paxos/register.js';
import type { ReadIndex } from '../../../protocols/raft/messages.js';
import type { Answer } from './engine.js';
import type { ReplicaMessage } from './replica-message.js';
import { questionOf, tracedMessages, tracedRegister } from './traced-message.js';

export type StepListener = (step: PlacedStep) => void;

/** What the feeds of all groups of a node have in common. */
class NodeSteps {
  origin: string | null = null;
  isFollowed = false;
  readonly listeners = new Set<StepListener>();
  sequence = 0;
  requests = 0;
}

export class StepFeed {
  /** `nowMs` is monotonic; nodes that are to be compared must share one clock. */
  constructor(
    private readonly node: NodeId,
    private readonly nowMs: () => number,
    private readonly shard: ShardId | null = null,
    private readonly shared = new NodeSteps(),
  ) {}

  /** The same feed for the group of a shard. Its steps name the shard, since each has its own log indexes and rounds. */
  about(shard: ShardId): StepFeed {
    return new StepFeed(this.node, this.nowMs, shard, this.shared);
  }

  get isFollowed(): boolean {
    return this.shared.isFollowed;
  }

  /** Returns a function that ends the subscription. */
  subscribe(listener: StepListener): () => void {
    this.shared.listeners.add(listener);
    this.shared.isFollowed = true;
    return () => {
      this.shared.listeners.delete(listener);
      this.shared.isFollowed = this.shared.listeners.size > 0;
    };
  }

  /** The request being passed to the engine right now; null if it is not traced. */
  get origin(): string | null {
    return this.shared.origin;
  }

  /** For a request that has to wait: its steps belong to it also when `action` is called later. */
  keepingOrigin(action: () => void): () => void {
    const { origin } = this;
    return origin === null ? action : () => this.during(origin, action);
  }

  /** Handles a request of `client`: `carryOut` passes it to the engine with the callback for its answer. */
  request(
    client: string,
    command: readonly BinaryString[],
    answer: Answer,
    carryOut: (answer: Answer) => void,
  ): void {
    if (!this.isFollowed) {
      carryOut(answer);
      return;
    }
    const origin = this.requestReceived(client, command);
    const recordedAnswer = (reply: Reply): void => {
      this.replySent(origin, reply);
      answer(reply);
    };
    this.during(origin, () => carryOut(recordedAnswer));
  }

  /** A request of `client` that was answered without the engine. */
  requestAnswered(client: string, command: readonly BinaryString[], reply: Reply): void {
    if (this.isFollowed) this.replySent(this.requestReceived(client, command), reply);
  }

  /** `left` is whether the message was sent, as far as this node knows. */
  messageSent(to: NodeId, message: ReplicaMessage, left: boolean): void {
    if (!this.isFollowed) return;
    for (const { shard, traced } of tracedMessages(message))
      this.record({ type: 'messageSent', to, message: traced, left }, shard);
  }

  /** Passes a message to `replica`, after recording it, so it comes before all steps that result from it. */
  receive(
    from: NodeId,
    message: ReplicaMessage,
    replica: { receive(from: NodeId, message: ReplicaMessage): void },
  ): void {
    if (!this.isFollowed) {
      replica.receive(from, message);
      return;
    }
    let origin: string | null = null;
    for (const { shard, traced } of tracedMessages(message)) {
      this.record({ type: 'messageReceived', from, message: traced }, shard);
      if (traced.type === 'forward' || traced.type === 'read')
        origin = forwardedOrigin(from, traced.requestId);
    }
    this.during(origin, () => replica.receive(from, message));
  }

  /** Records the progress of log entries. */
  entries(type: 'entriesDurable' | 'committed' | 'applied', entries: readonly LogEntry[]): void {
    if (!this.isFollowed) return;
    const [first] = entries;
    if (first === undefined) return;
    this.record({ type, firstIndex: first.index, lastIndex: first.index + entries.length - 1 });
  }

  /** The write of `origin` has a log entry. */
  proposed(origin: string | null, { index, term }: { readonly index: LogIndex; readonly term: Term }): void {
    if (origin !== null) this.record({ type: 'proposed', origin, index, term });
  }

  /** The entry at `index`, which belongs to the request of `origin`, puts `configuration` in force. */
  membersProposed(
    origin: string | null,
    { index, term }: { readonly index: LogIndex; readonly term: Term },
    { voters, votersOutgoing }: Configuration,
  ): void {
    const majoritiesOf = [voters, votersOutgoing].filter((set) => set.length > 0);
    if (origin !== null) this.record({ type: 'proposed', origin, index, term, majoritiesOf });
  }

  /** The write of `origin` was forwarded to the leader, or its read to a replica of the shard. */
  forwarded(origin: string | null, requestId: number): void {
    if (origin !== null) this.record({ type: 'forwarded', origin, requestId });
  }

  /** The write of `origin` has outlived the leader that it was given to. It was done, or it goes to the next leader. */
  writeSettled(origin: string | null, formerLeader: NodeId, isDone: boolean): void {
    if (origin !== null) this.record({ type: 'writeSettled', origin, formerLeader, isDone });
  }

  /** A leader was asked for a read index. */
  readQueued(message: ReadIndex, afterRound: number, isLeased = false): void {
    if (this.isFollowed)
      this.record({
        type: 'readQueued',
        question: questionOf(message),
        afterRound,
        ...(isLeased && { isLeased }),
      });
  }

  /** All of `reads` wait for the same confirmation, by a majority or by a lease. */
  readAsked(
    reads: readonly { readonly origin: string | null }[],
    context: number,
    afterRound: number,
    isLeased = false,
  ): void {
    if (!this.isFollowed) return;
    const origins = reads.flatMap(({ origin }) => (origin === null ? [] : [origin]));
    if (origins.length > 0)
      this.record({ type: 'readAsked', origins, context, afterRound, ...(isLeased && { isLeased }) });
  }

  readConfirmed(context: number, index: LogIndex): void {
    if (this.isFollowed) this.record({ type: 'readConfirmed', context, index });
  }

  /** The command of `origin` became a request to the register `key`. */
  requestStarted(origin: string | null, key: string, request: number): void {
    if (origin !== null) this.record({ type: 'requestStarted', origin, key, request });
  }

  /**
   * `core` knows which request a message's round belongs to; answers to other nodes' rounds belong to no
   * request here.
   */
  roundSent(message: PaxosMessage, core: { requestOf(message: RegisterBallot): number | null }): void {
    if (!this.isFollowed || (message.type !== 'prepare' && message.type !== 'accept')) return;
    const request = core.requestOf(message);
    if (request !== null) this.record({ type: 'roundSent', request, ...tracedRegister(message) });
  }

  registersDurable(records: readonly PaxosRecord[]): void {
    if (!this.isFollowed) return;
    const traced = records.flatMap((record) =>
      record.type === 'promised' || record.type === 'accepted'
        ? [{ type: record.type, ...tracedRegister(record) }]
        : [],
    );
    if (traced.length > 0) this.record({ type: 'registersDurable', records: traced });
  }

  chosen(registers: readonly RegisterBallot[]): void {
    if (!this.isFollowed || registers.length === 0) return;
    this.record({ type: 'chosen', registers: registers.map(tracedRegister) });
  }

  /** Names the request of a client of this node. */
  private requestReceived(client: string, command: readonly BinaryString[]): string {
    this.shared.requests += 1;
    const origin = `${this.node}/${this.shared.requests}`;
    this.record({ type: 'requestReceived', origin, client, command: shortCommand(command) });
    return origin;
  }

  private replySent(origin: string, reply: Reply): void {
    this.record({ type: 'replySent', origin, reply: shortText(replyText(reply)) });
  }

  /** Everything that `action` passes to the engine is attributed to `origin`. */
  private during(origin: string | null, action: () => void): void {
    const outer = this.shared.origin;
    this.shared.origin = origin;
    try {
      action();
    } finally {
      this.shared.origin = outer;
    }
  }

  private record(step: Step, shard = this.shard): void {
    this.shared.sequence += 1;
    const placed: PlacedStep = {
      ...step,
      ...(shard === null ? {} : { shard }),
      node: this.node,
      timeMs: this.nowMs(),
      sequence: this.shared.sequence,
    };
    for (const listener of this.shared.listeners) listener(placed);
  }
}

/** The receiver's name for a write or read that `follower` forwards. */
function forwardedOrigin(follower: NodeId, requestId: number): string {
  return `${follower}>${requestId}`;
}
