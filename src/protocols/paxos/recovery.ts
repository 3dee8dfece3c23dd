/**
 * How a node recovers that may have lost its latest promises and acceptances. Until it has finished, it is
 * *recovering*: its acceptor does not answer, so no proposer counts it, not even its own.
 *
 * 1. *Recall.* Every other node reports the highest counter it has used or seen.
 * 2. *Floor.* The node chooses a ballot above all of them. Every node, including itself, saves a promise
 *     that covers all registers: it rejects every ballot below this floor. This is phase 1 of Paxos Made
 *     Simple, section 2.2, for all registers at once.
 * 3. *Copy.* The node copies from every other node each acceptance that is newer than its own, and saves it.
 *
 * It then answers as an acceptor that never lost anything could:
 * - *Promises.* The recall covers the ballot of every lost promise, because the node gave them before it
 *   restarted. The floor is a later promise and implies them all. The ages that garbage collection requires
 *   (CASPaxos, section 3.1) exist to reject old messages, which the floor does too.
 * - *Acceptances.* Suppose it lost its acceptance of ballot b, and b is chosen or will be. Other nodes must
 *   have accepted b as well, because one node is never a majority of several. They did so before they
 *   promised the floor, or never will. The node therefore copies b, or a value derived from it. A later
 *   prepare that reaches no other node of the majority for b still finds b here.
 * - *Copied values.* The node copies the newest acceptance, below the floor or above it. If a value is
 *   chosen below the floor, the copy is that value or derived from it. The chosen value can no longer
 *   change, because every node rejects ballots below the floor.
 * - *Values chosen during the recovery.* Majorities of the other nodes choose them. Any two majorities
 *   intersect in one of those nodes, so nothing has to be copied twice.
 *
 * Several nodes may recover at once after a power failure. Each needs an answer from every other node, but
 * that node may itself be recovering: recovering nodes still raise their floor and hand out their
 * acceptances. Acknowledged values were on the disks of a majority. As long as only a minority is damaged at
 * the same time, at least one node still has each value, and every node is asked.
 *
 * A node that lost its reserved counters could reuse a ballot, and mistake an old promise for a new one. The
 * lost counters were all used since the last batch that is still on disk. The floor is so far ahead of them
 * that the next counter is certain to be new.
 *
 * Garbage collection cannot finish while a node is recovering, because that node does not answer. So if it
 * lost its acceptance of a tombstone, the other nodes still have the tombstone when it copies. (Its later
 * answer to `raiseAges` would have been in the newest batch, and nothing is removed without that answer.)
 * This holds only if no more than the last batch was lost. A node that lost more could bring back deleted
 * keys, so it does not start.
 *
 * All other nodes have to answer, not just a majority: a silent one could still act on a lost promise.
 */
import { invariant } from '../consensus/invariant.js';
import type { NodeId } from '../consensus/types.js';
import { type Ballot, isBefore } from './ballot.js';
import { MEMBERS_KEY } from './membership/membership.js';
import type { FloorRaised, PaxosMessage, RaiseFloor, Recall, Recalled } from './messages.js';
import type { Acceptance } from './register.js';
import type { PaxosState } from './state.js';

/**
 * An upper bound on the counters that may have been used and lost, even if each node saw and exceeded those
 * of the one before. A node uses one counter per round, so a single batch of the log holds a few thousand.
 * That is far below this bound, even for 31 nodes.
 */
export const COUNTERS_FORGOTTEN_MAX = 2 ** 30;
/** Each recovery is identified by a random number below this. */
const RECOVERIES = 2 ** 52;

/**
 * Messages that a recovering node does not answer, because the answer would come from its acceptor or an
 * earlier run of its proposer.
 */
const UNANSWERED: ReadonlySet<PaxosMessage['type']> = new Set([
  'prepare',
  'accept',
  'invalidate',
  'raiseAges',
  'remove',
  'scan',
]);

export class Recovery {
  /** Random, so that answers to an earlier attempt are not counted. */
  number: number;
  /** The nodes that have answered the current step. */
  private readonly answered = new Set<NodeId>();
  /** The highest counter in the recall, and the highest age that other nodes require of this proposer. */
  private counter = 0;
  private age = 0;
  private floor: Ballot | null = null;
  /** The newest acceptance that other nodes have in the register of the configurations. */
  private members: Acceptance | null = null;
  private sentTick = 0;

  constructor(private readonly state: PaxosState) {
    this.number = state.isRecovering ? this.newNumber() : 0;
    // Makes the first tick send the first request. There are no connections before that.
    this.sentTick = -state.options.resendTicks;
  }

  /** Whether a message must not be answered. */
  ignores({ type }: PaxosMessage): boolean {
    return this.state.isRecovering && UNANSWERED.has(type);
  }

  tick(): void {
    const { nowTick, options, recoveryStep } = this.state;
    if (recoveryStep !== 'recalling' && recoveryStep !== 'raising') return;
    if (nowTick - this.sentTick >= options.resendTicks) this.sendStep();
  }

  // ---- Requests from recovering nodes ----

  handleRecall({ from, recovery }: Recall): void {
    const { state } = this;
    const { newestCounter, floor } = state.durable;
    const counter = Math.max(state.counter.current, newestCounter, floor?.counter ?? 0);
    const age = state.durable.ageRequiredOf(from);
    state.send({ ...state.addressed(from), type: 'recalled', recovery, counter, age });
  }

  /** Saves a promise that covers all registers, including those that do not exist yet. */
  handleRaiseFloor({ floor, from, recovery }: RaiseFloor): void {
    const { state } = this;
    state.counter.see(floor);
    if (state.durable.floor === null || isBefore(state.durable.floor, floor)) {
      state.write({ type: 'floorRaised', floor });
    }
    const members = state.durable.registers.members?.accepted ?? null;
    state.sendWhenDurable({ ...state.addressed(from), type: 'floorRaised', recovery, members });
  }

  // ---- The recovery of this node ----

  handleRecalled({ age, counter, from, recovery }: Recalled): void {
    if (recovery !== this.number || this.state.recoveryStep !== 'recalling') return;
    this.counter = Math.max(this.counter, counter);
    this.age = Math.max(this.age, age);
    if (this.isAnsweredByAll(from)) this.raise();
  }

  handleFloorRaised({ from, members, recovery }: FloorRaised): void {
    const { state } = this;
    if (recovery !== this.number || state.recoveryStep !== 'raising') return;
    if (members !== null && (this.members === null || isBefore(this.members.ballot, members.ballot)))
      this.members = members;
    if (!this.isAnsweredByAll(from)) return;
    state.recoveryStep = 'copying';
    if (this.members !== null) this.copy(MEMBERS_KEY, this.members);
  }

  /**
   * Another configuration is in force, and its members have to answer. Once everything has been copied, that no longer
   * matters: the register of the configurations was copied, too.
   */
  startAgain(): void {
    const { state } = this;
    if (!state.isRecovering || state.recoveryStep === 'copied') return;
    state.recoveryStep = 'recalling';
    this.number = this.newNumber();
    this.answered.clear();
    this.floor = null;
    this.members = null;
    this.sendStep();
  }

  /**
   * Copies an acceptance that another acceptor reported after every node had raised its floor. A node without a vote copies
   * nothing: it would not notice if a key was deleted, and bring it back when it gets a vote.
   */
  copy(key: string, { ballot, value }: Acceptance): void {
    const { state } = this;
    invariant(state.recoveryStep === 'copying', () => `cannot copy while ${state.recoveryStep}`);
    if (!state.hasVote) return;
    const accepted = state.durable.registers.ballots(key)?.accepted ?? null;
    if (accepted === null || isBefore(accepted, ballot)) {
      state.write({ type: 'copied', key, ballot, value });
    }
  }

  /** Everything was copied from every other node. */
  endCopying(): void {
    const { state } = this;
    invariant(state.recoveryStep === 'copying', () => `cannot end copying while ${state.recoveryStep}`);
    state.held.hold({ type: 'copied' });
  }

  /** The marker on disk that this node lost data has been removed. */
  end(): void {
    const { state } = this;
    invariant(state.recoveryStep === 'copied', () => `cannot end the recovery while ${state.recoveryStep}`);
    state.recoveryStep = 'whole';
  }

  /** This proposer may have lost the age that others require, without which they reject its messages. */
  private raise(): void {
    const { durable, id } = this.state;
    this.floor = { counter: this.counter + COUNTERS_FORGOTTEN_MAX, nodeId: id };
    this.state.counter.see(this.floor);
    this.state.writeProposer(Math.max(this.age, durable.age));
    this.state.recoveryStep = 'raising';
    this.sendStep();
  }

  private sendStep(): void {
    const { floor, number: recovery, state } = this;
    this.sentTick = state.nowTick;
    for (const node of state.members) {
      if (this.answered.has(node)) continue;
      const addressed = { ...state.addressed(node), recovery };
      if (floor === null) state.send({ ...addressed, type: 'recall' });
      else state.send({ ...addressed, type: 'raiseFloor', floor });
    }
  }

  private isAnsweredByAll(from: NodeId): boolean {
    this.answered.add(from);
    // A single voter has no other node with a copy. It may learn that it is one only after it has started.
    if (this.state.nodes.every((node) => node === this.state.id)) return false;
    if (!this.state.members.every((node) => this.answered.has(node))) return false;
    this.answered.clear();
    return true;
  }

  private newNumber(): number {
    return Math.floor(this.state.options.random() * RECOVERIES);
  }
}
