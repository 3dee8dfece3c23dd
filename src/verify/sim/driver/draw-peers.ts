/** Draws the connections between the nodes. */

import type { Plan } from '../plan.js';

export function withPeers(plan: Plan): Plan {
  return plan;
}
