/**
 * Passes a node's writes to one shard: through its own replica if it has one, otherwise straight to the leader, bound to its term.
 * As in `write-routing.ts`, a write is sent again only if it certainly did nothing. A later write never overtakes it: the way
 * changes only once all writes on the old one are answered.
 */
import { ErrorReply } from '../../../../base/resp/reply.js';
import type { NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { Answer } from '../../engine.js';
import { leaderLost, stopping, WITHDRAWN } from '../../error-replies.js';
import type { RaftEngine } from '../../raft/raft-engine.js';
import { ForwardedWrites } from '../../raft/writes/forwarded-writes.js';
import { type RoutedWrite, WaitingWrites } from '../../raft/writes/waiting-writes.js';
import type { ForwardOutcome } from '../../replica-message.js';
import type { RouteParts } from './route-parts.js';

/** Never reaches a client. */
const HANDED_BACK = new ErrorReply('TRYAGAIN the replica has moved; nothing was done');

export class ShardWrites {
  private readonly forwarded: ForwardedWrites;
  private readonly waiting: WaitingWrites;
  /** The replica that has unanswered writes, and how many. */
  private passedTo: RaftEngine | null = null;
  private passed = 0;
  private arrivals = 0;
  /** Where the newest write was forwarded. `isLost`: the connection has broken since. */
  private destination: { readonly leader: NodeId; readonly term: Term; isLost: boolean } | null = null;
  private supersededMs: number | null = null;
  private isStopped = false;

  constructor(private readonly parts: RouteParts) {
    this.forwarded = new ForwardedWrites(parts.requestMs, parts.host);
    this.waiting = new WaitingWrites(parts.requestMs);
  }

  /** Whether this node's replica has writes to answer. */
  get usesReplica(): boolean {
    return this.passed > 0;
  }

  get isIdle(): boolean {
    return this.passed === 0 && this.forwarded.isEmpty;
  }

  write(payload: Uint8Array, answer: Answer, isWanted?: () => boolean): void {
    if (this.isStopped) {
      answer(stopping());
      return;
    }
    const { host } = this.parts;
    this.arrivals += 1;
    this.send({
      payload,
      answer,
      isWanted,
      refuse: null,
      onlyInTerm: null,
      startedMs: host.nowMs(),
      arrival: this.arrivals,
      origin: host.steps.origin,
    });
  }

  answered(leader: NodeId, request: number, outcome: ForwardOutcome): void {
    const write = this.forwarded.take(leader, request);
    if (write === null) return;
    if (outcome === null) this.waiting.add(write);
    else write.answer(outcome.value);
    // The node that has just refused is asked again only at the next tick.
    if (this.forwarded.isEmpty && (this.isSuperseded || this.parts.local() !== null)) this.retry();
  }

  peerLost(peer: NodeId): void {
    this.forwarded.peerLost(peer);
    if (this.destination?.leader === peer) this.destination.isLost = true;
  }

  peerBack(peer: NodeId): void {
    if (this.destination?.leader === peer) this.forwarded.leaderBack(this.destination.term);
  }

  /** Call this at every tick, and whenever the way to the shard may have changed. */
  update(): void {
    if (this.isIdle && this.waiting.isEmpty) return;
    const nowMs = this.parts.host.nowMs();
    if (this.passedTo !== this.parts.local()) this.passedTo?.writes.handBackWaiting(HANDED_BACK);
    this.giveUpSuperseded(nowMs);
    this.forwarded.expire(nowMs);
    this.waiting.expire(nowMs);
    this.retry();
  }

  /** Accepts no new work. */
  stop(): void {
    this.isStopped = true;
    for (const write of this.waiting.takeAll()) write.answer(stopping());
  }

  private get isSuperseded(): boolean {
    return this.destination !== null && (this.parts.known()?.term ?? 0) > this.destination.term;
  }

  /**
   * A later term has committed an entry, so the writes of earlier ones have happened or never will. Without the log, only their
   * leader can say which. One that has handed over does so in a moment.
   */
  private giveUpSuperseded(nowMs: number): void {
    if (this.forwarded.isEmpty || !this.isSuperseded) return;
    this.supersededMs ??= nowMs;
    if (!this.destination?.isLost && nowMs - this.supersededMs < this.parts.electionMs) return;
    for (const { leader, write } of this.forwarded.takeBefore(Number.POSITIVE_INFINITY))
      write.answer(leaderLost(leader));
  }

  private retry(): void {
    if (this.waiting.isEmpty) return;
    for (const write of this.waiting.takeAll()) {
      if (write.isWanted?.() === false) write.answer(WITHDRAWN);
      else this.send(write);
    }
  }

  private send(write: RoutedWrite): void {
    const local = this.parts.local();
    const isSent = this.waiting.isEmpty && (local === null ? this.forward(write) : this.pass(write, local));
    if (!isSent) this.waiting.add(write);
  }

  private pass(write: RoutedWrite, local: RaftEngine): boolean {
    if (!this.forwarded.isEmpty || (this.passedTo ?? local) !== local) return false;
    this.passedTo = local;
    this.passed += 1;
    const answer: Answer = (reply) => {
      this.passed -= 1;
      if (this.passed === 0) this.passedTo = null;
      if (reply === HANDED_BACK) this.waiting.add(write);
      else write.answer(reply);
    };
    local.writes.write(write.payload, answer, write.isWanted);
    return true;
  }

  private forward(write: RoutedWrite): boolean {
    const { forwarded, parts } = this;
    const known = parts.known();
    if (known === null || known.leader === parts.self || this.passed > 0 || forwarded.hasDoubtful(known.term))
      return false;
    const { leader, term } = known;
    const requestId = forwarded.add({ leader, term, afterIndex: 0 }, write);
    parts.host.steps.forwarded(write.origin, requestId);
    if (!parts.send(leader, { type: 'forward', requestId, term, payload: write.payload })) {
      forwarded.take(leader, requestId);
      return false;
    }
    if (this.destination?.term !== term || this.destination.isLost)
      this.destination = { leader, term, isLost: false };
    this.supersededMs = null;
    return true;
  }
}
