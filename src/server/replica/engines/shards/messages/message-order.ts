/**
 * Keeps the messages of this node's clients in order. Those of a script or transaction reach the metadata group only after its reply. So a request
 * that may publish through another log first waits until they are there. Requests to the same shard need not wait, since the relay keeps its order.
 */

import { ErrorReply, type Reply } from '../../../../../base/resp/reply.js';
import { isFailure } from '../../../../../contracts/faults/single-fault.js';
import type { ShardId } from '../../../../../contracts/shards/slots.js';
import type { LogIndex } from '../../../../../protocols/consensus/types.js';
import { singleCommand } from '../../../../store/command.js';
import { PUBLISHED_REVISION, VERSION_READ } from '../../../../store/commands/internal-reads.js';
import type { Answer } from '../../../contract/engine.js';
import { hasTimedOut } from '../../../contract/timeouts.js';
import type { ShardRoute } from '../routing/shard-route.js';
import type { RelayDependencies } from './message-relay.js';
import { REPORT_GAP } from './relay-marks.js';

const PUBLISHED_READ = singleCommand([VERSION_READ, '', PUBLISHED_REVISION]);
const NOT_RELAYED = new ErrorReply(
  'CLUSTERDOWN earlier Pub/Sub messages are still waiting for a majority of the nodes, and this request could overtake them. Nothing was done',
);

/** Writes to one shard that are answered, and whose messages may not be relayed yet. */
interface Round {
  /** The number of its first write, and that of the first write which has come too late for it. */
  readonly first: number;
  next: number | null;
  /** The mark must reach this entry. Infinity until the shard has said which one that is. */
  index: LogIndex;
  startedMs: number;
  state: 'batching' | 'waiting' | 'givingUp';
}

interface Waiter {
  /** The number of writes that were answered before it came. */
  readonly after: number;
  readonly shard: ShardId | null;
  done(failure: ErrorReply | null): void;
}

export class MessageOrder {
  private answered = 0;
  private readonly rounds = new Map<ShardRoute, Round>();
  private waiters: Waiter[] = [];

  constructor(private readonly dependencies: RelayDependencies) {}

  /** Calls `done` once the messages of all writes that this node has answered are relayed, except for those of `shard`. The calls for one shard keep their order. */
  afterMessages(shard: ShardId | null, done: Waiter['done']): void {
    const waiter = { after: this.answered, shard, done };
    if (this.isReady(waiter)) done(null);
    else this.waiters.push(waiter);
  }

  /** Wraps the answer to a write that may publish in `shard`. */
  following(shard: ShardRoute, answer: Answer): Answer {
    return (reply) => {
      if (!isFailure(reply)) {
        this.answered += 1;
        const round = this.rounds.get(shard);
        if (round === undefined) this.begin(shard, this.answered);
        else if (round.state !== 'batching') round.next ??= this.answered;
      }
      answer(reply);
    };
  }

  /** Call it at every tick, and when marks have changed. */
  update(): void {
    const { awaitTick, host, marks, requestMs } = this.dependencies;
    if (this.rounds.size === 0) return;
    awaitTick();
    for (const [shard, round] of this.rounds) {
      if (marks.of(shard.id).index >= round.index) this.begin(shard, round.next);
      else if (round.state === 'waiting' && hasTimedOut(host, round.startedMs, requestMs))
        this.giveUp(shard, round);
    }
    this.release();
  }

  /** Replaces the shard's round. `first` is null if no write is left for a new one. */
  private begin(shard: ShardRoute, first: number | null): void {
    if (first === null) {
      this.rounds.delete(shard);
      return;
    }
    const { host } = this.dependencies;
    const round: Round = {
      first,
      next: null,
      index: Number.POSITIVE_INFINITY,
      startedMs: host.nowMs(),
      state: 'batching',
    };
    this.rounds.set(shard, round);
    host.defer(() => this.ask(shard, round));
  }

  private ask(shard: ShardRoute, round: Round): void {
    const take = (reply: Reply): void => {
      if (typeof reply === 'number') round.index = reply;
      this.update();
    };
    round.state = 'waiting';
    this.dependencies.awaitTick();
    if (!shard.local?.readAtOnce(PUBLISHED_READ, take))
      shard.unordered.read(PUBLISHED_READ, 'linearizable', take);
  }

  /** A shard that is down must not hold up the others. Later messages may then overtake its own, so no subscriber may stay. */
  private giveUp(shard: ShardRoute, timedOut: Round): void {
    const { cluster, marks } = this.dependencies;
    const round: Round = { ...timedOut, next: null, index: Number.POSITIVE_INFINITY, state: 'givingUp' };
    this.rounds.set(shard, round);
    cluster.write(
      { kind: 'transaction', watched: [marks.watch(shard.id)], commands: [REPORT_GAP] },
      (reply) => {
        this.begin(shard, Array.isArray(reply) ? round.next : round.first);
        this.release(reply instanceof ErrorReply ? NOT_RELAYED : null);
      },
    );
  }

  private isReady({ after, shard }: Waiter): boolean {
    for (const [{ id }, { first }] of this.rounds) if (first <= after && id !== shard) return false;
    return true;
  }

  /** With a `failure`, those that are not ready get that. */
  private release(failure: ErrorReply | null = null): void {
    const { waiters } = this;
    const verdicts = waiters.map((waiter) => this.isReady(waiter));
    this.waiters = waiters.filter((_, at) => failure === null && !verdicts[at]);
    for (const [at, { done }] of waiters.entries())
      if (verdicts[at] || failure !== null) done(verdicts[at] ? null : failure);
  }
}
