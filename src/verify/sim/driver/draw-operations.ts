/** Draws what an operator does to the data in a run with connections. */

import type { Plan } from '../plan.js';

export function withOperations(plan: Plan): Plan {
  return plan;
}
