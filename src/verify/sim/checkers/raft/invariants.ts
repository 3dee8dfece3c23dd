/** All invariants of Raft that hold after every step, and the classes that check them. */

import { newConfiguration } from '../../../../protocols/consensus/configuration.js';
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import type { LogIndex, NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { ReplicaMessage } from '../../../../server/replica/contract/replica-message.js';
import { RaftReplica } from '../../../../server/replica/engines/raft/raft-replica.js';
import { replicaOf, type SimulatedReplica } from '../../world/replicas.js';
import type { EngineChecker, LostStretch } from '../engine-checker.js';
import { acknowledgedIsDurable } from './acknowledged-is-durable.js';
import { committedIsKept } from './committed-is-kept.js';
import { committedOnAQuorum } from './committed-on-a-quorum.js';
import { configurationsOverlap } from './configurations-overlap.js';
import { electionSafety } from './election-safety.js';
import type { Checker, Committed, Invariant } from './invariant.js';
import { leaderAppendOnly } from './leader-append-only.js';
import { leaderCompleteness } from './leader-completeness.js';
import { logMatching } from './log-matching.js';
import { LoggedConfigurations } from './logged-configurations.js';
import { nothingGoesBack } from './nothing-goes-back.js';
import { NodeObserver, type Observation } from './observation.js';
import { oneVotePerTerm } from './one-vote-per-term.js';
import { GroupOutages } from './outages.js';
import { proxyIsCurrent } from './proxy-is-current.js';
import { removedForGood } from './removed-for-good.js';
import { stateMachineSafety } from './state-machine-safety.js';

export const invariants: readonly Invariant[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  nothingGoesBack,
  oneVotePerTerm,
  acknowledgedIsDurable,
  committedOnAQuorum,
  committedIsKept,
  configurationsOverlap,
  removedForGood,
  proxyIsCurrent,
];

export class InvariantChecker {
  private readonly committed = new Map<LogIndex, Committed>();
  private readonly configurations: LoggedConfigurations;
  private readonly outages: GroupOutages | null;
  private checkers: readonly Checker[] = [];
  /** The few that look at every message. */
  private messageCheckers: readonly Checker[] = [];
  /** The nodes that may have made themselves the only voter, against the rules. */
  private survivors: readonly NodeId[] = [];

  /** `founders`: the voters at the start. `nowMs` is only for runs with outages. */
  constructor(
    founders: readonly NodeId[],
    private readonly checked: readonly Invariant[] = invariants,
    nowMs?: () => number,
  ) {
    this.configurations = new LoggedConfigurations(newConfiguration(founders));
    this.outages = nowMs === undefined ? null : new GroupOutages(this.committed, nowMs);
    this.startCheckers();
  }

  get lostStretches(): readonly LostStretch[] {
    return this.outages?.lost ?? [];
  }

  /** The number of committed entries. */
  get committedCount(): number {
    return this.committed.size;
  }

  /** Throws `ViolationError`. */
  stepped(observation: Observation): void {
    for (const change of this.configurations.note(observation)) {
      if (this.survivors.includes(membersOf(change.after).join())) continue;
      for (const checker of this.checkers) checker.reconfigured?.(change);
    }
    this.outages?.stepped(observation);
    for (const checker of this.checkers) checker.stepped?.(observation);
    this.noteCommitted(observation);
  }

  /** Throws `ViolationError`. */
  sent(message: RaftMessage, core: RaftCore): void {
    for (const checker of this.messageCheckers) checker.sent?.(message, core);
  }

  ended(node: NodeId): void {
    for (const checker of this.checkers) checker.ended?.(node);
  }

  damaged(node: NodeId): void {
    for (const checker of this.checkers) checker.damaged?.(node);
  }

  /** Throws `ViolationError`. */
  dropped(node: NodeId): void {
    for (const checker of this.checkers) checker.dropped?.(node);
  }

  lostPower(syncedMs: number): void {
    this.outages?.lostPower(syncedMs);
    for (const checker of this.checkers) checker.lostPower?.();
  }

  /** See `EngineChecker`. The survivor may use the terms of the lost nodes again, so all that was known of those is forgotten. */
  recovering(intact: readonly RaftCore[], survivors: readonly NodeId[]): boolean {
    this.survivors = survivors;
    this.startCheckers();
    return this.outages?.recovering(intact) ?? false;
  }

  private startCheckers(): void {
    const { committed, configurations } = this;
    this.checkers = this.checked.map((invariant) => invariant.checker({ configurations, committed }));
    this.messageCheckers = this.checkers.filter((checker) => checker.sent !== undefined);
  }

  private noteCommitted({ core, before, now }: Observation): void {
    for (let index = (before?.commitIndex ?? 0) + 1; index <= now.commitIndex; index += 1) {
      const term = core.termAt(index);
      if (term === null || this.committed.has(index)) continue;
      this.committed.set(index, { term, committedIn: now.term });
      this.outages?.noteCommitted(index, term, core);
    }
  }
}

export class RaftChecker implements EngineChecker {
  private readonly observers: ReadonlyMap<NodeId, NodeObserver>;
  private readonly invariants: InvariantChecker;

  constructor(nodes: readonly NodeId[], founders: readonly NodeId[], nowMs?: () => number) {
    this.observers = new Map(nodes.map((id) => [id, new NodeObserver(id)]));
    this.invariants = new InvariantChecker(founders, invariants, nowMs);
  }

  lostStretchesOf(): readonly LostStretch[] {
    return this.invariants.lostStretches;
  }

  get committedCount(): number {
    return this.invariants.committedCount;
  }

  stepped(node: NodeId, replica: SimulatedReplica): void {
    if (!(replica instanceof RaftReplica)) return;
    const observation = this.observers.get(node)?.look(replica.core) ?? null;
    if (observation !== null) this.invariants.stepped(observation);
  }

  sent(message: ReplicaMessage, replica: SimulatedReplica): void {
    if (message.type === 'raft' && replica instanceof RaftReplica) {
      this.invariants.sent(message.message, replica.core);
    }
  }

  forget(node: NodeId): void {
    this.observers.get(node)?.forget();
    this.invariants.ended(node);
  }

  damaged(node: NodeId): void {
    this.invariants.damaged(node);
  }

  lostPower(syncedMs: number): void {
    this.invariants.lostPower(syncedMs);
  }

  recovering(intact: readonly SimulatedReplica[]): boolean {
    const cores = intact.flatMap((replica) => replicaOf(replica, null)?.core ?? []);
    return this.invariants.recovering(
      cores,
      cores.map(({ id }) => id),
    );
  }
}
