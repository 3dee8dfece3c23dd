/**
 * The Paxos core: one register per key, changed by rounds of single-decree Paxos ("Paxos Made Simple",
 * Lamport 2001; "CASPaxos", Rystsov 2018). Every member is a proposer, and every voter an acceptor. The core takes one
 * input at a time and returns effects. It does no I/O, and its only clock is `tick`.
 *
 * Left out on purpose: leaders, leases, and quorums other than majorities.
 */
import { type MemberChange, memberRole } from '../consensus/member-change.js';
import type { Configuration, NodeId } from '../consensus/types.js';
import { Acceptor } from './acceptor.js';
import type { Ballot } from './ballot.js';
import { Collector } from './collector.js';
import { Dispatcher } from './dispatcher.js';
import type { Change, PaxosEffects, PersistRecords } from './effects.js';
import { ConfigurationExchange } from './membership/configuration-exchange.js';
import { MemberChanges } from './membership/member-changes.js';
import type { PaxosMessage, ScanProgress } from './messages.js';
import type { Round } from './operation.js';
import type { PaxosOptions } from './options.js';
import { Proposer } from './proposer.js';
import type { DurableState } from './records.js';
import { Recovery } from './recovery.js';
import type { Acceptance, Register, RegisterBallot } from './register.js';
import { PaxosState, type RecoveryStep, type Tap } from './state.js';
import type { PaxosStatistics } from './statistics.js';

export class PaxosCore<Reply> {
  /** Protected, like the parts below: the simulator's planted bugs subclass them and break their rules. */
  protected readonly state: PaxosState;
  protected readonly acceptor: Acceptor;
  protected readonly proposer: Proposer<Reply>;
  protected readonly collector: Collector<Reply>;
  private readonly recovery: Recovery;
  private readonly exchange: ConfigurationExchange;
  private readonly changes: MemberChanges<Reply>;
  private readonly dispatcher: Dispatcher<Reply>;

  /** Takes ownership of `recovered`. */
  constructor(options: PaxosOptions, recovered: DurableState) {
    this.state = new PaxosState(options, recovered);
    this.acceptor = this.createAcceptor();
    this.proposer = this.createProposer();
    this.collector = this.createCollector();
    this.recovery = new Recovery(this.state);
    this.exchange = new ConfigurationExchange(this.state);
    this.changes = new MemberChanges(this.state, this.proposer, this.exchange);
    this.acceptor.onTombstone = (key, ballot) => this.collector.add(key, ballot);
    this.acceptor.onRival = (prepare, before) => this.proposer.noteRivalPrepare(prepare, before);
    this.exchange.onChange = () => this.startAgain();
    const { acceptor, changes, collector, exchange, proposer, recovery } = this;
    this.dispatcher = new Dispatcher({ acceptor, changes, collector, exchange, proposer, recovery });
  }

  /**
   * How many of the next ticks will have no effects, unless another input comes first. A driver may sleep over them, and
   * call `tick` for each before the next input.
   */
  get quietTicks(): number {
    return this.proposer.isIdle && this.changes.isIdle && !this.state.isRecovering
      ? this.collector.quietTicks
      : 0;
  }

  /** Advances time by one tick. `ticksLeft` lets the driver give more time to a request that has reached its deadline. */
  tick(ticksLeft: (request: number) => number = () => 0): void {
    this.state.nowTick += 1;
    this.proposer.tick(ticksLeft);
    if (this.state.isRecovering) this.recovery.tick();
    else this.collector.tick();
    this.changes.tick(ticksLeft);
    this.settle();
  }

  /**
   * Handles a message from an authenticated peer. Ignores messages that are not for this node or its group.
   * Throws `InvariantError` if a peer violated the protocol.
   */
  step(message: PaxosMessage): void {
    const { id, options } = this.state;
    if (message.to !== id || message.from === id || message.groupId !== options.groupId) return;
    this.receive(message);
    this.settle();
  }

  /** The connection to `node` came up. It may have missed changes of the members. */
  connected(node: NodeId): void {
    if (this.state.membership.version > 0) this.exchange.inform(node);
  }

  /** Changes the members. Answered exactly once, under the driver's name `request`: see `membership/member-changes.ts`. */
  changeMembers(request: number, change: MemberChange): void {
    this.changes.request(request, change);
    this.settle();
  }

  /** Applies `change` to the register of `key`. Answered exactly once, under the driver's name `request`. */
  request(request: number, key: string, change: Change<Reply>): void {
    this.proposer.request(request, key, change);
    this.settle();
  }

  /** The disk has everything up to and including the write with this sequence number. */
  persisted(sequence: number): void {
    this.state.held.persisted(sequence);
    this.settle();
  }

  /** Copies an acceptance from another acceptor. Allowed only while `recoveryStep` is `copying`. */
  copy(key: string, acceptance: Acceptance): void {
    this.recovery.copy(key, acceptance);
    if (acceptance.value.state === null) this.collector.add(key, acceptance.ballot);
    this.settle();
  }

  /** All acceptances were copied. `recoveryStep` becomes `copied` once they are durable. */
  endCopying(): void {
    this.recovery.endCopying();
    this.settle();
  }

  /** Lets this node's acceptor answer again. Allowed only while `recoveryStep` is `copied`. */
  endRecovery(): void {
    this.recovery.end();
  }

  /** Whether `takeEffects` may return anything; false right after a call. */
  hasEffects(): boolean {
    const { chosen, events, messages, records } = this.state;
    const { announcements, answers } = this.proposer;
    const answerCount = answers.length + this.changes.answers.length;
    const count = records.length + messages.length + answerCount + chosen.length + events.length;
    return count > 0 || announcements.isDue;
  }

  /** The effects of all inputs since the last call, which the driver must carry out: see `carryOutShared`. */
  takeEffects(): PaxosEffects<Reply> {
    const { changes, proposer, state } = this;
    this.announceChosen();
    const persist = this.takePersist();
    const { messages, chosen, events } = state;
    const { answers } = proposer;
    const membersAnswers = changes.answers;
    changes.answers = [];
    state.messages = [];
    state.chosen = [];
    state.events = [];
    proposer.answers = [];
    return { messages, persist, answers, membersAnswers, chosen, events };
  }

  /** Gets each message when it leaves, and before it is handled, also those from this node to itself. It may only read the core. */
  set tap(tap: Tap | null) {
    this.state.tap = tap;
  }

  /** The register that this node's acceptor was asked about last; null if it was not asked since the start. */
  get lastKey(): string | null {
    return this.state.lastKey;
  }

  get id(): NodeId {
    return this.state.id;
  }

  /** The configuration in force. */
  get configuration(): Configuration {
    return this.state.configuration;
  }

  /** The version of the configuration in force; 0 until the members change for the first time. */
  get configurationVersion(): number {
    return this.state.membership.version;
  }

  /** How far the change under way has got with scanning all registers; null if this node knows of none. */
  get scanProgress(): ScanProgress | null {
    return this.exchange.progress;
  }

  /** All members. Each of them may propose. */
  get members(): readonly NodeId[] {
    return this.state.members;
  }

  /** The acceptors: the voters of the configuration in force. */
  get nodes(): readonly NodeId[] {
    return this.state.nodes;
  }

  /** Whether this node is an acceptor. Any other member only proposes, and stores no registers. */
  get hasVote(): boolean {
    return this.state.hasVote;
  }

  /** Whether these nodes are a quorum of the acceptors. */
  isQuorum(nodes: Iterable<NodeId>): boolean {
    const { voters } = this.state;
    return voters.isQuorum(voters.bitsOf(nodes));
  }

  /** Identifies the current attempt to recover. A change of the members starts another one. */
  get recoveryNumber(): number {
    return this.recovery.number;
  }

  /** The highest ballot counter that this node has used or seen. */
  get counter(): number {
    return this.state.counter.current;
  }

  /** How far this node has got with recovering what it lost. */
  get recoveryStep(): RecoveryStep {
    return this.state.recoveryStep;
  }

  /** Whether this node's acceptor is recovering and does not answer. */
  get isRecovering(): boolean {
    return this.state.isRecovering;
  }

  /**
   * Whether this node's acceptor can answer alone if the answer may be old. One that is recovering or joining may have
   * nothing at all.
   */
  get isEstablished(): boolean {
    const { id, isRecovering, configuration } = this.state;
    const role = memberRole(configuration, id);
    return !isRecovering && (role === 'voter' || role === 'leaving');
  }

  /** Ballots below this one are rejected. Null if there is no such limit. */
  get floor(): Ballot | null {
    return this.state.durable.floor;
  }

  /** How often this proposer has had to clear its cache for a collection. */
  get age(): number {
    return this.state.durable.age;
  }

  /** The state that a snapshot has to include. Read-only. */
  get durable(): DurableState {
    return this.state.durable;
  }

  /** This acceptor's register for a key, or null. */
  register(key: string): Register | null {
    return this.state.durable.registers.get(key);
  }

  /** The ballot in progress for a key, and the newest acceptance it found, or null. */
  round(key: string): Pick<Round, 'ballot' | 'newest' | 'phase' | 'rejected' | 'skipsPrepare'> | null {
    return this.proposer.round(key);
  }

  /** The ticks until this node tries again after losing a round for the key; 0 if it is not waiting for that. */
  retryTicks(key: string): number {
    return this.proposer.retryTicks(key);
  }

  /** The request for which this node is using the ballot now, or null. */
  requestOf(ballot: RegisterBallot): number | null {
    return this.proposer.requestOf(ballot);
  }

  /** The number of requests that are running or waiting here. */
  get requestCount(): number {
    return this.proposer.requestCount;
  }

  /** The number of registers whose next round can skip the prepare phase. */
  get preparedCount(): number {
    return this.proposer.preparedCount;
  }

  /** The number of tombstones that this node has to collect. */
  get tombstoneCount(): number {
    return this.collector.size;
  }

  statistics(): Readonly<PaxosStatistics> {
    return { ...this.state.statistics };
  }

  protected createAcceptor(): Acceptor {
    return new Acceptor(this.state);
  }

  protected createProposer(): Proposer<Reply> {
    return new Proposer<Reply>(this.state);
  }

  protected createCollector(): Collector<Reply> {
    return new Collector<Reply>(this.state, this.proposer);
  }

  /** Messages of another version are not handled: see `membership/configuration-exchange.ts`. */
  private receive(message: PaxosMessage): void {
    const { id, members, membership, tap } = this.state;
    tap?.(message, false);
    if (message.type === 'configured' || message.version === membership.version) {
      if (message.type === 'configured' || members.includes(message.from)) this.dispatcher.handle(message);
    } else if (message.from !== id) this.exchange.inform(message.from);
  }

  private startAgain(): void {
    this.collector.startAgain();
    this.proposer.startAgain();
    this.recovery.startAgain();
    this.changes.changed();
  }

  /** Messages from this node to itself are handled at once, except those that have to wait for the disk. */
  private settle(): void {
    const { state } = this;
    do {
      for (const message of state.own.splice(0)) this.receive(message);
      if (state.records.length === 0) state.held.park();
      this.takeReleased();
    } while (state.own.length > 0);
  }

  private takeReleased(): void {
    const { state } = this;
    for (const each of state.held.takeReleased()) {
      if (each.type === 'reserved') state.counter.reservedOnDisk(each.counter);
      else if (each.type === 'copied') state.recoveryStep = 'copied';
      else state.send(each);
    }
  }

  private takePersist(): PersistRecords | null {
    const { state } = this;
    if (state.records.length === 0) return null;
    if (state.counter.isReservationNear) state.reserveCounters();
    const { records } = state;
    state.records = [];
    const sequence = state.held.nextSequence();
    state.held.park();
    return { sequence, records };
  }

  /** Section 2.3 of Paxos Made Simple: a distinguished learner, here each proposer, informs the others. */
  private announceChosen(): void {
    const { proposer, state } = this;
    const registers = proposer.announcements.take();
    if (registers.length === 0) return;
    for (const node of state.nodes) {
      if (node !== state.id) state.send({ ...state.addressed(node), type: 'chosen', registers });
    }
  }
}
