/** Draws the further programs of a run with connections. */

import type { Plan } from '../plan.js';

export function withPrograms(plan: Plan): Plan {
  return plan;
}
