/** All invariants of Raft that hold after every step, and the class that checks them. */

import { newConfiguration } from '../../../protocols/consensus/configuration.js';
import type { LogIndex, NodeId } from '../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../protocols/raft/messages.js';
import type { Observation } from '../observation.js';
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
import { oneVotePerTerm } from './one-vote-per-term.js';
import { placementsAdvance } from './placements-advance.js';
import { removedForGood } from './removed-for-good.js';
import { stateMachineSafety } from './state-machine-safety.js';
import { survivesMoves } from './survives-moves.js';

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
];

/** A node may leave a shard and come back. */
export const shardInvariants: readonly Invariant[] = [
  ...invariants.filter((invariant) => invariant !== removedForGood),
  survivesMoves,
  placementsAdvance,
];

export class InvariantChecker {
  private readonly committed = new Map<LogIndex, Committed>();
  private readonly configurations: LoggedConfigurations;
  private readonly checkers: readonly Checker[];
  /** The few that look at every message. */
  private readonly messageCheckers: readonly Checker[];

  /** `founders`: the voters at the start. */
  constructor(founders: readonly NodeId[], checked: readonly Invariant[] = invariants) {
    this.configurations = new LoggedConfigurations(newConfiguration(founders));
    const { committed, configurations } = this;
    this.checkers = checked.map((invariant) => invariant.checker({ configurations, committed }));
    this.messageCheckers = this.checkers.filter((checker) => checker.sent !== undefined);
  }

  /** The number of committed entries. */
  get committedCount(): number {
    return this.committed.size;
  }

  /** Throws `ViolationError`. */
  stepped(observation: Observation): void {
    for (const change of this.configurations.note(observation)) {
      for (const checker of this.checkers) checker.reconfigured?.(change);
    }
    for (const checker of this.checkers) checker.stepped?.(observation);
    this.noteCommitted(observation);
  }

  /** Throws `ViolationError`. */
  sent(message: RaftMessage, core: RaftCore): void {
    for (const checker of this.messageCheckers) checker.sent?.(message, core);
  }

  damaged(node: NodeId): void {
    for (const checker of this.checkers) checker.damaged?.(node);
  }

  /** Throws `ViolationError`. */
  dropped(node: NodeId): void {
    for (const checker of this.checkers) checker.dropped?.(node);
  }

  private noteCommitted({ core, before, now }: Observation): void {
    for (let index = (before?.commitIndex ?? 0) + 1; index <= now.commitIndex; index += 1) {
      const term = core.termAt(index);
      if (term !== null && !this.committed.has(index))
        this.committed.set(index, { term, committedIn: now.term });
    }
  }
}
