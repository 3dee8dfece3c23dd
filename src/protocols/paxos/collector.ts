/**
 * Collects garbage: removes registers that hold only a tombstone, using all the steps of CASPaxos, section
 * 3.1. Skipping a step would let a late message bring back a deleted value, or let an acceptor that still has
 * the tombstone hide a new value.
 *
 * Every member has to answer, since each of them may propose. So nothing is collected while one is down.
 */
import type { NodeId } from '../consensus/types.js';
import type { Ballot } from './ballot.js';
import type { AgesRaised, CollectionMessage, Invalidated, Removed } from './messages.js';
import type { End } from './operation.js';
import type { Proposer } from './proposer.js';
import type { RegisterBallot } from './register.js';
import type { PaxosState } from './state.js';

/**
 * The number of steps in a collection, each limited to the time of one request. Other nodes collect a node's
 * tombstones only after all its steps must be over.
 */
const STEPS = 4;
const DOUBLINGS_MAX = 10;

interface Collection {
  readonly id: number;
  /** The keys of the tombstones being collected. */
  readonly keys: readonly string[];
  step: 'writing' | 'invalidating' | 'raising' | 'removing';
  /** Tombstones that every acceptor has accepted, with their ballots. */
  readonly registers: RegisterBallot[];
  /** Writes that have not finished. */
  unwritten: number;
  readonly ages: Map<NodeId, number>;
  /** The nodes that have answered the current step. */
  readonly answered: Set<NodeId>;
  sentTick: number;
  deadlineTick: number;
}

export class Collector<Reply> {
  /** The tick at which each of this proposer's tombstones is due, earliest first. */
  private readonly due = new Map<string, number>();
  /** The same for tombstones of other proposers, which may be unable to collect them. */
  private readonly dueOfOthers = new Map<string, number>();
  private pausedUntilTick = 0;
  /** Consecutive failures. */
  private failures = 0;
  private collection: Collection | null = null;

  constructor(
    protected readonly state: PaxosState,
    private readonly proposer: Proposer<Reply>,
  ) {
    const { registers, tombstones } = state.durable;
    for (const key of tombstones) {
      const ballot = registers.ballots(key)?.accepted ?? null;
      if (ballot !== null) this.add(key, ballot);
    }
  }

  /** The number of this node's tombstones that are waiting to be collected. */
  get size(): number {
    return this.due.size;
  }

  /** This node's acceptor has accepted a tombstone. A member without a vote stores none, so the first voter collects in its place. */
  add(key: string, { nodeId }: Ballot): void {
    const { configuration, id, nowTick, options } = this.state;
    const isOwn =
      nodeId === id || (configuration.voters[0] === id && configuration.learners.includes(nodeId));
    const due = isOwn ? this.due : this.dueOfOthers;
    this.due.delete(key);
    this.dueOfOthers.delete(key);
    const { collectAfterTicks, requestTicks } = options;
    due.set(key, nowTick + collectAfterTicks + (isOwn ? 0 : STEPS * requestTicks + 3 * collectAfterTicks));
  }

  /** How many ticks pass before there is something to collect. */
  get quietTicks(): number {
    if (this.collection !== null) return 0;
    const [own = Number.POSITIVE_INFINITY] = this.due.values();
    const [others = Number.POSITIVE_INFINITY] = this.dueOfOthers.values();
    return Math.max(0, Math.max(this.pausedUntilTick, Math.min(own, others)) - this.state.nowTick - 1);
  }

  tick(): void {
    const { collection } = this;
    const { nowTick, options } = this.state;
    if (collection === null) {
      if (nowTick >= this.pausedUntilTick) this.begin();
    } else if (collection.step !== 'writing') {
      if (nowTick >= collection.deadlineTick) this.end(collection, false);
      else if (nowTick - collection.sentTick >= options.resendTicks) this.sendStep(collection);
    }
  }

  /**
   * Another configuration is in force. Nodes that have joined did not take part in the earlier steps, so the collection
   * starts again from the first one.
   */
  startAgain(): void {
    const { collection } = this;
    if (collection !== null) this.end(collection, false);
  }

  /** A proposer has cleared its cache and reports its new age. */
  handleInvalidated({ from, collection: id, age }: Invalidated): void {
    const collection = this.at(id, 'invalidating');
    if (collection === null) return;
    collection.ages.set(from, age);
    if (this.isAnsweredByAll(collection, from)) this.go(collection, 'raising');
  }

  handleAgesRaised({ from, collection: id }: AgesRaised): void {
    const collection = this.at(id, 'raising');
    if (collection !== null && this.isAnsweredByAll(collection, from)) this.go(collection, 'removing');
  }

  handleRemoved({ from, collection: id }: Removed): void {
    const collection = this.at(id, 'removing');
    if (collection !== null && this.isAnsweredByAll(collection, from)) this.end(collection, true);
  }

  /** Step 1: write the tombstones to every acceptor, using the identity function. */
  protected begin(): void {
    const { events, nowTick, options } = this.state;
    const keys = [...this.takeDue(this.due), ...this.takeDue(this.dueOfOthers)];
    if (keys.length === 0) return;
    const deadlineTick = nowTick + options.requestTicks;
    const collection: Collection = {
      id: this.state.nextBallot().counter,
      keys,
      step: 'writing',
      registers: [],
      unwritten: keys.length,
      ages: new Map(),
      answered: new Set(),
      sentTick: nowTick,
      deadlineTick,
    };
    this.collection = collection;
    events.push({ type: 'collectionStarted', tombstones: keys.length });
    for (const key of keys) {
      const change = (state: string | null): { state: string | null; reply: null } => ({
        state,
        reply: null,
      });
      const end = (result: End<Reply>): void => this.written(collection, key, result);
      this.proposer.add(key, { name: null, change, deadlineTick, isCollection: true, end });
    }
  }

  /** Removes and returns the due tombstones that still exist. */
  private takeDue(due: Map<string, number>): readonly string[] {
    const { durable, nowTick, options } = this.state;
    const keys: string[] = [];
    for (const [key, dueTick] of due) {
      if (dueTick > nowTick || keys.length >= options.collectedAtOnceMax) break;
      due.delete(key);
      if (durable.tombstones.has(key)) keys.push(key);
    }
    return keys;
  }

  protected go(collection: Collection, step: Collection['step']): void {
    collection.step = step;
    collection.answered.clear();
    collection.deadlineTick = this.state.nowTick + this.state.options.requestTicks;
    this.sendStep(collection);
  }

  private written(collection: Collection, key: string, result: End<Reply>): void {
    collection.unwritten -= 1;
    if (result.type !== 'chosen' || collection !== this.collection) this.tryAgain(key);
    else if (result.value.state === null) collection.registers.push({ key, ballot: result.ballot });
    if (collection.unwritten > 0 || collection !== this.collection) return;
    if (collection.registers.length > 0) this.go(collection, 'invalidating');
    else this.end(collection, false);
  }

  /** Retries later, unless another node has rewritten the tombstone and will collect it. */
  private tryAgain(key: string): void {
    if (this.dueOfOthers.has(key)) return;
    this.due.set(key, this.state.nowTick + this.state.options.collectAfterTicks);
  }

  private sendStep(collection: Collection): void {
    const { state } = this;
    collection.sentTick = state.nowTick;
    for (const node of state.members) {
      if (!collection.answered.has(node)) state.send(this.messageOf(collection, node));
    }
  }

  private messageOf({ id, step, registers, ages }: Collection, to: NodeId): CollectionMessage {
    const addressed = { ...this.state.addressed(to), collection: id };
    if (step === 'removing') return { ...addressed, type: 'remove', registers };
    if (step === 'invalidating') return { ...addressed, type: 'invalidate', registers };
    return { ...addressed, type: 'raiseAges', ages: Array.from(ages, ([nodeId, age]) => ({ nodeId, age })) };
  }

  private at(id: number, step: Collection['step']): Collection | null {
    const { collection } = this;
    return collection !== null && collection.id === id && collection.step === step ? collection : null;
  }

  private isAnsweredByAll({ answered }: Collection, from: NodeId): boolean {
    answered.add(from);
    return this.state.members.every((node) => answered.has(node));
  }

  /** Nodes that collect the same tombstones block each other, so the pause is random and grows. */
  private pauseTicks(): number {
    const { collectAfterTicks, random, requestTicks, resendTicks } = this.state.options;
    this.failures = Math.min(this.failures + 1, DOUBLINGS_MAX);
    return (
      collectAfterTicks +
      Math.ceil(random() * Math.min(resendTicks * 2 ** this.failures, STEPS * requestTicks))
    );
  }

  /** Unless every node removed the tombstones, the collection is retried from the first step. */
  private end(collection: Collection, succeeded: boolean): void {
    const { events, nowTick, statistics } = this.state;
    const tombstones = collection.registers.length;
    this.collection = null;
    if (succeeded) {
      statistics.collected += tombstones;
      this.failures = 0;
    } else {
      this.pausedUntilTick = nowTick + this.pauseTicks();
      for (const { key } of collection.registers) this.tryAgain(key);
    }
    events.push({ type: 'collectionEnded', tombstones, succeeded });
  }
}
