/**
 * The proposer of a node. It runs requests to completion, one at a time for each register (Paxos Made Simple,
 * section 2.2; CASPaxos, section 2.2).
 */
import type { NodeId } from '../consensus/types.js';
import { Announcements } from './announcements.js';
import { type Ballot, compareBallots, isSameBallot } from './ballot.js';
import type { Answer, Change, FailureReason, Outcome } from './effects.js';
import { isLeavingQuorum } from './membership/leaving-quorum.js';
import { MEMBERS_KEY } from './membership/membership.js';
import type { Accept, Accepted, Invalidate, PromiseGiven, Rejected } from './messages.js';
import { type End, Operation, type Request, type Round } from './operation.js';
import { type Prepared, PreparedCache } from './prepared-cache.js';
import type { Acceptance, RegisterBallot, RegisterValue } from './register.js';
import { Requests } from './requests.js';
import { ballotsToSkip, RivalTurns } from './rivals.js';
import type { PaxosState } from './state.js';

const EMPTY: RegisterValue = { state: null, changes: [] };
/** The waiting time doubles with each conflict, up to this many times, so that it does not overflow. */
const DOUBLINGS_MAX = 20;

export class Proposer<Reply> {
  answers: Answer<Reply>[] = [];
  announcements = new Announcements();
  private readonly requests: Requests<Reply>;
  private readonly rivals = new RivalTurns();
  private readonly cache = new PreparedCache();
  private isConflictReported = false;

  constructor(protected readonly state: PaxosState) {
    this.requests = new Requests(state.options);
  }

  get requestCount(): number {
    return this.requests.count;
  }

  get preparedCount(): number {
    return this.state.durable.registers.preparedCount + this.cache.size;
  }

  round(key: string): Round | null {
    return this.requests.active(key)?.round ?? null;
  }

  retryTicks(key: string): number {
    const operation = this.requests.active(key);
    return operation?.round === null ? Math.max(0, operation.retryTick - this.state.nowTick) : 0;
  }

  /** The driver's name for the request that is using this ballot now, or null. */
  requestOf({ ballot, key }: RegisterBallot): number | null {
    const operation = this.requests.active(key);
    return operation !== null && isSameBallot(operation.round?.ballot ?? null, ballot)
      ? operation.request.name
      : null;
  }

  request(request: number, key: string, change: Change<Reply>): void {
    const { nowTick, options } = this.state;
    const answer = (outcome: Outcome<Reply>): void => {
      this.answers.push({ request, outcome });
    };
    if (this.state.isRemoved || !this.requests.hasRoomFor(key)) {
      answer({ type: 'refused', reason: this.state.isRemoved ? 'removed' : 'overloaded' });
      return;
    }
    const deadlineTick = nowTick + options.requestTicks;
    const end = (result: End<Reply>): void =>
      answer(result.type === 'chosen' ? { type: 'chosen', reply: result.reply as Reply } : result);
    this.add(key, { name: request, change, deadlineTick, isCollection: false, end });
  }

  /** Adds a client request or a garbage collection. A running collection on the same key is aborted. */
  add(key: string, request: Request<Reply>): void {
    const active = this.requests.active(key);
    this.requests.add(key, request);
    if (active === null) this.startNext(key);
    else if (active.request.isCollection) this.fail(active, 'contended');
  }

  get isIdle(): boolean {
    return this.requests.count === 0 && this.announcements.isEmpty;
  }

  /** See `PaxosCore.tick`. */
  tick(ticksLeft: (request: number) => number): void {
    const leftOf = ({ deadlineTick, name }: Request<Reply>): number => {
      if (this.state.nowTick < deadlineTick) return Number.POSITIVE_INFINITY;
      return name === null ? 0 : ticksLeft(name);
    };
    this.isConflictReported = false;
    this.announcements.tick();
    this.rivals.expire(this.state.nowTick);
    for (const request of this.requests.takeExpired((each) => leftOf(each) <= 0))
      this.refuse(request, 'noQuorum');
    for (const operation of this.requests.allActive())
      this.tickOperation(operation, leftOf(operation.request));
  }

  /**
   * Another configuration is in force. Answers that were counted for the earlier one do not suffice, so every round starts
   * again with a new ballot. If the change of an operation was proposed before and chosen, that is recognized as ever.
   * Prepared ballots stay valid: see `membership/member-changes.ts`.
   */
  startAgain(): void {
    const { isRemoved, nowTick } = this.state;
    this.announcements.clear();
    // A member that gets a vote marks its own registers from now on.
    if (this.state.hasVote) this.cache.clear();
    if (isRemoved) {
      for (const request of this.requests.takeExpired(() => true)) this.refuse(request, 'removed');
    }
    for (const operation of this.requests.allActive()) {
      if (isRemoved) this.fail(operation, 'removed');
      else if (operation.request.isCollection) this.fail(operation, 'contended');
      else if (operation.round !== null) {
        operation.round = null;
        operation.retryTick = nowTick;
        this.prepare(operation);
      }
    }
  }

  /** This node's acceptor has promised the ballot of another proposer, in place of `before`. See `rivals.ts`. */
  noteRivalPrepare(prepare: RegisterBallot, before: Ballot | null): void {
    const { id, nowTick, options } = this.state;
    if (!options.takesTurns) return;
    // Most registers are not contended, and cost nothing here.
    if (before?.nodeId === id || this.requests.active(prepare.key) !== null)
      this.rivals.begin(prepare, nowTick + options.resendTicks);
  }

  /** This node's acceptor has handled an accept. */
  noteAccept(accept: RegisterBallot): void {
    const operation = this.rivals.end(accept) ? this.requests.active(accept.key) : null;
    if (operation?.round === null && this.state.nowTick >= operation.retryTick) this.prepare(operation);
  }

  /** Phase 2a: after promises from a majority, proposes "the value of the highest-numbered proposal". */
  handlePromise(message: PromiseGiven): void {
    const operation = this.requests.active(message.key);
    const round = this.roundOf(operation, message);
    if (operation === null || round === null || round.phase !== 'prepare') return;
    round.answered |= this.state.voters.bitOf(message.from);
    round.newest = this.newerOf(round.newest, message.accepted);
    if (this.isEnough(operation.key, round)) this.propose(operation, round);
  }

  handleAccepted(message: Accepted): void {
    const operation = this.requests.active(message.key);
    const round = this.roundOf(operation, message);
    if (operation === null || round === null || round.phase !== 'accept') return;
    round.answered |= this.state.voters.bitOf(message.from);
    if (message.nextPromised) round.nextPromised |= this.state.voters.bitOf(message.from);
    const isEnough = operation.request.isCollection
      ? round.answered === this.state.voters.all
      : this.isEnough(operation.key, round);
    if (isEnough) this.chosen(operation, round);
  }

  handleRejected(message: Rejected): void {
    const operation = this.requests.active(message.key);
    const round = this.roundOf(operation, message);
    if (operation === null || round === null) return;
    if (message.promised !== null) this.state.counter.see(message.promised);
    round.rejected |= this.state.voters.bitOf(message.from);
    const isLost =
      operation.request.isCollection || !this.isMajority(this.state.voters.all & ~round.rejected);
    if (isLost) this.conflict(operation, round, message.promised);
  }

  /**
   * CASPaxos, section 3.1: drops the registers from the cache, moves past the ballots of their tombstones,
   * and increases the age. Does not answer while it is uncertain whether a change to one of the registers was
   * chosen, because that can only be read from the tombstone.
   */
  handleInvalidate({ from, collection, registers }: Invalidate): void {
    const { state } = this;
    const active = registers.map(({ key }) => this.requests.active(key));
    if (active.some((operation) => operation?.isUncertain)) return;
    for (const operation of active) if (operation !== null) operation.mayCache = false;
    for (const { key, ballot } of registers) {
      this.dropPrepared(key);
      state.counter.see(ballot);
    }
    state.writeProposer(state.durable.age + 1);
    const { age } = state.durable;
    state.sendWhenDurable({ ...state.addressed(from), type: 'invalidated', collection, age });
  }

  // ---- Decisions that planted bugs override ----

  /** Whether these nodes are a quorum of the acceptors, including this node's own. */
  protected isMajority(nodes: number): boolean {
    return this.state.voters.isQuorum(nodes);
  }

  /** Returns the round only if it is the current one. Answers to earlier rounds do not count for it. */
  protected roundOf(operation: Operation<Reply> | null, message: { readonly ballot: Ballot }): Round | null {
    const round = operation?.round ?? null;
    return round !== null && isSameBallot(round.ballot, message.ballot) ? round : null;
  }

  protected newerOf(left: Acceptance | null, right: Acceptance | null): Acceptance | null {
    if (left === null || right === null) return left ?? right;
    return compareBallots(right.ballot, left.ballot) > 0 ? right : left;
  }

  protected propose(operation: Operation<Reply>, round: Round): void {
    const { request } = operation;
    const value = operation.propose(round.ballot, round.newest?.value ?? EMPTY);
    // Only a client is likely to write the register again.
    const ridesAlong = operation.conflicts === 0 && request.name !== null && this.state.options.preparesAhead;
    round.phase = 'accept';
    round.answered = 0;
    round.rejected = 0;
    round.value = value;
    round.next = ridesAlong ? this.state.nextBallot() : null;
    this.sendRound(operation, round);
  }

  protected chosen(operation: Operation<Reply>, round: Round): void {
    const { key, request, reply } = operation;
    const { ballot, next, value } = round;
    if (value === null) return;
    this.state.chosen.push({ key, ballot });
    this.announcements.add({ key, ballot });
    const { registers } = this.state.durable;
    registers.markChosen(key, ballot);
    if (next !== null && operation.mayCache && this.isMajority(round.nextPromised)) {
      if (this.state.hasVote) registers.markPrepared(key, ballot, next);
      else this.cache.put(key, { ballot: next, newest: { ballot, value } });
    }
    this.requests.finish(key);
    if (request.name !== null) this.state.statistics.chosen += 1;
    request.end({ type: 'chosen', reply, ballot, value });
    this.startNext(key);
  }

  /**
   * The next ballot of a register and its chosen value, if a majority has already promised the one and accepted
   * the other (CASPaxos, section 2.2.1). An operation on such a register takes a single round trip. Each ballot is
   * returned only once, even if it is not used.
   */
  protected takePrepared(key: string): Prepared | null {
    const { registers } = this.state.durable;
    const register = registers.takePrepared(key) ? registers.get(key) : null;
    if (register === null || register.accepted === null) return this.cache.take(key);
    return { ballot: register.promised, newest: register.accepted };
  }

  /** The request timed out or lost too often. A prepared ballot is dropped, so that it is not reused. */
  protected fail(operation: Operation<Reply>, reason: FailureReason): void {
    const { key, request } = operation;
    this.dropPrepared(key);
    this.requests.finish(key);
    if (operation.isUncertain) this.leave(request, { type: 'unknown', reason });
    else this.refuse(request, reason);
    this.startNext(key);
  }

  private dropPrepared(key: string): void {
    this.state.durable.registers.takePrepared(key);
    this.cache.take(key);
  }

  private refuse(request: Request<Reply>, reason: FailureReason): void {
    this.leave(request, { type: 'refused', reason });
  }

  private leave(request: Request<Reply>, end: End<Reply>): void {
    if (request.name !== null) this.state.statistics.unanswered += 1;
    request.end(end);
  }

  // ---- Rounds ----

  private isEnough(key: string, round: Round): boolean {
    return this.isMajority(round.answered) || (key === MEMBERS_KEY && isLeavingQuorum(this.state, round));
  }

  private startNext(key: string): void {
    if (this.requests.active(key) !== null) return;
    const request = this.requests.next(key);
    if (request === null) return;
    const operation = new Operation(key, request);
    this.requests.start(operation);
    const prepared = this.takePrepared(key);
    if (prepared === null || request.isCollection) this.prepare(operation);
    else {
      this.state.statistics.roundsWithoutPrepare += 1;
      this.propose(operation, this.beginRound(operation, prepared.ballot, prepared.newest));
    }
  }

  /** Not allowed during recovery or a rival's turn. In that case it is retried at each tick until the request times out. */
  private prepare(operation: Operation<Reply>): void {
    if (!this.state.mayPropose || this.rivals.has(operation.key)) return;
    if (this.state.options.takesTurns) this.state.counter.skip(ballotsToSkip(operation.lostPrepares));
    this.sendRound(operation, this.beginRound(operation, this.state.nextBallot(), null));
  }

  private beginRound(operation: Operation<Reply>, ballot: Ballot, newest: Acceptance | null): Round {
    const { durable, nowTick, statistics } = this.state;
    statistics.rounds += 1;
    operation.round = {
      ballot,
      age: durable.age,
      phase: 'prepare',
      skipsPrepare: newest !== null,
      newest,
      answered: 0,
      rejected: 0,
      value: null,
      next: null,
      nextPromised: 0,
      beganTick: nowTick,
      sentTick: nowTick,
    };
    return operation.round;
  }

  /** Sends the round to all nodes that have not answered. */
  private sendRound({ key }: Operation<Reply>, round: Round): void {
    const { state } = this;
    const { age, ballot, next, value } = round;
    round.sentTick = state.nowTick;
    this.announcements.join();
    const { groupId, id: from } = state.options;
    const { version } = state.membership;
    const { nodes } = state;
    const answered = round.answered | round.rejected;
    for (let place = 0; place < nodes.length; place += 1) {
      if ((answered & (1 << place)) !== 0) continue;
      const to = nodes[place] as NodeId;
      if (value === null) {
        state.sendWithBallot({ groupId, from, to, version, type: 'prepare', key, ballot, age }, ballot);
      } else {
        const accept: Accept = { groupId, from, to, version, type: 'accept', key, ballot, age, value, next };
        state.sendWithBallot(accept, next ?? ballot);
      }
    }
  }

  /** `extraTicks`: what is left after its deadline; Infinity before that. */
  private tickOperation(operation: Operation<Reply>, extraTicks: number): void {
    const { nowTick, options } = this.state;
    const { round } = operation;
    if (extraTicks <= 0) this.fail(operation, 'noQuorum');
    else if (round === null) {
      // The backoff after a very slow round must not use up the time that is left once the nodes are quick again.
      const isLastChance =
        extraTicks <= options.requestTicks / 2 && operation.retryTick - nowTick > extraTicks / 2;
      if (nowTick >= operation.retryTick || isLastChance) this.prepare(operation);
    } else if (nowTick - round.sentTick >= options.resendTicks) this.proceed(operation, round);
  }

  /** The nodes without an answer may be down. Those that rejected are then needed, with a higher ballot. */
  private proceed(operation: Operation<Reply>, round: Round): void {
    if (round.rejected === 0) this.sendRound(operation, round);
    else this.conflict(operation, round, null);
  }

  /** CASPaxos, section 2.1: retries with a higher ballot, after a random time to avoid another collision. */
  private conflict(operation: Operation<Reply>, round: Round, promised: Ballot | null): void {
    const { events, nowTick, options, statistics } = this.state;
    const { key } = operation;
    statistics.conflicts += 1;
    if (!this.isConflictReported && key !== MEMBERS_KEY) {
      this.isConflictReported = true;
      const { phase, ballot } = round;
      events.push({ type: 'ballotConflict', key, counter: ballot.counter, phase, winner: promised });
    }
    operation.round = null;
    operation.conflicts += 1;
    if (round.phase === 'prepare') operation.lostPrepares += 1;
    if (operation.conflicts >= options.roundsMax || operation.request.isCollection) {
      this.fail(operation, 'contended');
      return;
    }
    const waitTicks = this.backoffTicks(operation.conflicts, nowTick - round.beganTick);
    operation.retryTick = nowTick + waitTicks;
    if (waitTicks === 0) this.prepare(operation);
  }

  /**
   * On a slow network, the winner needs about as long as the lost round has taken. A retry before then would interrupt it, and
   * the two would duel until both time out.
   */
  private backoffTicks(conflicts: number, roundTicks: number): number {
    const { backoffTicksMax, random, resendTicks } = this.state.options;
    if (roundTicks > 2 * resendTicks) return Math.floor(roundTicks * (0.5 + random()));
    return Math.floor(random() * Math.min(2 ** Math.min(conflicts, DOUBLINGS_MAX), backoffTicksMax + 1));
  }
}
