/** Faults of a cluster: they outlast the command that began them, and a restart of the nodes. */

import type { FaultPlan } from '../../../contracts/faults/fault-kind.js';
import type { FaultIdentity, FaultReport } from '../../../contracts/faults/journal.js';
import type { Repeats } from '../../../contracts/faults/repeats.js';

/** A fault in force, as `fault list --json` prints it. */
export interface ClusterFault {
  /** Short, such as `f1`. */
  readonly id: string;
  /** Another name for `fault heal`, if it differs from the id: the lowest one that was free when the fault began. */
  readonly alias?: string;
  /** See `FaultPlan`. */
  readonly text: string;
  /** The nodes that carry it out. */
  readonly nodes: readonly string[];
  /** Only for a partition: the groups of nodes that it separates. */
  readonly sides?: readonly (readonly string[])[];
  /** Milliseconds since the epoch. */
  readonly sinceMs: number;
  /** Null: until it is healed. */
  readonly untilMs: number | null;
  /** Only for a fault of single commands: how many it has struck so far. */
  readonly strikes?: number;
  /** Only for a fault that loses or delays replies. */
  readonly repeats?: Repeats;
  /** Only for an eviction, which is over at once: how many keys it has deleted. */
  readonly evicted?: number;
}

/** The id alone does not tell, since a cluster whose disk is full cannot note that it was given out. */
export function isSameFault(one: ClusterFault, other: ClusterFault): boolean {
  return one.id === other.id && one.sinceMs === other.sinceMs;
}

export interface HealChoice {
  /** No aliases. Null: all faults. */
  readonly ids: readonly string[] | null;
  /** Faults that one of these nodes takes part in; they end at all nodes. Null: all faults. */
  readonly nodes: readonly string[] | null;
}

/** Every method rejects with a `UserError` that says what was not done and why. */
export interface FaultControl {
  /** Resolves once the fault is in force. A node that is down or paused has it from its next moment on. */
  begin(plan: FaultPlan): Promise<ClusterFault>;
  /** In the order in which they began. */
  list(): Promise<readonly ClusterFault[]>;
  /** What the nodes have noted about a fault, also one that has ended recently. */
  journal(fault: FaultIdentity): Promise<FaultReport>;
  /** Returns the faults that it ended. */
  heal(choice: HealChoice): Promise<readonly ClusterFault[]>;
}
