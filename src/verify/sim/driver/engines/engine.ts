/**
 * What differs between engines in a simulation: how to open a replica, its invariants, and when the cluster
 * has recovered.
 */
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Loss } from '../../../../server/wal/loss.js';
import type { EngineChecker } from '../../checkers/engine-checker.js';
import type { RecoveryRules } from '../../checkers/final/ending-run.js';
import type { Plan } from '../../plan.js';
import type { OpenReplica, Sabotage } from '../../world/replicas.js';

export interface SimulatedEngine extends RecoveryRules {
  /** The kinds of data loss that a node can recover from. */
  readonly recoversFrom: readonly Loss['of'][];
  openReplica(plan: Plan, id: NodeId, sabotage: Sabotage): OpenReplica;
  /** `nowMs` is only for runs with outages. */
  checker(plan: Plan, nowMs?: () => number): EngineChecker;
}
