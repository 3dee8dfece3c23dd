/** Small plans with shards. */
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan } from '../../../../src/verify/sim/plan.js';

/** Two shards with one replica each, on n1. Each change has a second. */
export function planWith(
  ...changes: readonly (readonly [voters: readonly string[], amount: number])[]
): Plan {
  const faults = changes.map(([target, amount], place) => {
    const atMs = 1_000 * place + 500;
    return { name: 'members', atMs, untilMs: atMs + 990, target, amount };
  });
  const sharding = { shards: 2, replicas: 1 };
  const durationMs = 1_000 * changes.length + 500;
  const drawn = drawPlan(1, { sharding, nodeCount: 1, workload: 'strings', faults: [], durationMs });
  const timing = { tickMs: 20, heartbeatTicks: 1, electionTimeoutTicks: 3, latency: { minMs: 1, maxMs: 2 } };
  return { ...drawn, ...timing, nodes: ['n1', 'n2'], faults };
}
