/** A planted bug leaves out one rule of the protocol on purpose, to show that the checks detect it. */

import type { Plan, PlanChoices, SimulatedWorkload } from '../plan.js';
import type { Sabotage } from '../world/replicas.js';

export interface PlantedBug extends Sabotage {
  /** The name for `conclave sim --bug NAME`. */
  readonly name: string;
  /** The rule that is left out, in one line. */
  readonly title: string;
  /** What goes wrong without the rule, in a few sentences. */
  readonly story: string;
  /** A system that had this bug, or the section that states the rule. */
  readonly source: string;
  /** What the clients use unless the user chooses. Default: only strings. */
  readonly workload?: SimulatedWorkload;
  /** The settings and the rare fault of its runs. */
  readonly needs?: Pick<PlanChoices, 'adaptiveHeartbeat' | 'leaseReads' | 'noSync' | 'rareFault' | 'zones'>;
  /** The search for a seed begins with the plans that have many of these faults. Worth giving for a bug that rarely shows. */
  readonly exposedBy?: readonly string[];
  /** Among those, it begins with the plans whose settings favour the bug. */
  readonly isLikelyIn?: (plan: Plan) => boolean;
}
