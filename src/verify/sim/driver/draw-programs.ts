/** Draws the further programs of a run with connections. Each run has only a few, which keeps it cheap and varies what they meet. */

import { Random } from '../../../base/random/random.js';
import { programsFor } from '../connections/programs/programs.js';
import type { Plan } from '../plan.js';

const COUNTS = [1, 1, 2];

export function withPrograms(plan: Plan): Plan {
  if (plan.connections === undefined) return plan;
  const random = new Random(plan.seed, 'programs');
  const programs = random.sample(programsFor(plan), random.pick(COUNTS));
  return { ...plan, connections: { ...plan.connections, programs } };
}
