/** A paused or isolated leader delays clients of other nodes by no more than an election. */
import { expect, it } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import type { Plan, PlannedFault } from '../../../../src/verify/sim/plan.js';
import { IS_CAMPAIGN } from '../../../seed.js';

const TICK_MS = 10;
const ELECTION_TIMEOUT_TICKS = 20;
const REQUEST_TIMEOUT_MS = 3_000;
/** The longest election timeout, a second one after a split vote, and some round trips. */
const ANSWER_MS_MAX = 2 * (2 * ELECTION_TIMEOUT_TICKS * TICK_MS) + 300;
const FAULT_MS = 3_900;
const FAULTS = 8;

function planOf(seed: number, name: string): Plan {
  const drawn = drawPlan(seed, { nodeCount: 3, faults: [] });
  const faults = Array.from({ length: FAULTS }, (_, place): PlannedFault => {
    const atMs = 2_000 + 5_000 * place;
    return { name, atMs, untilMs: atMs + FAULT_MS, target: 'leader', amount: 0 };
  });
  return {
    ...drawn,
    durationMs: 2_000 + 5_000 * FAULTS,
    tickMs: TICK_MS,
    heartbeatTicks: 5,
    electionTimeoutTicks: ELECTION_TIMEOUT_TICKS,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    snapshotLogBytes: 1_000_000,
    messageBytesMax: 100_000,
    latency: { minMs: 0.1, maxMs: 0.5 },
    workload: { ...drawn.workload, sessions: 6, readers: 1, readerPatienceMs: 5_000, pauseMsMax: 100 },
    faults,
  };
}

/** The duration of each request to a node that no fault struck in the meantime. */
function waits(steps: readonly Step[]): readonly number[] {
  const struck = new Set<string>();
  const waiting = new Map<string, { readonly node: string; readonly timeMs: number }>();
  const took: number[] = [];
  for (const step of steps) {
    if (step.type === 'fault') {
      for (const node of step.struck) {
        if (step.phase === 'begins') struck.add(node);
        else struck.delete(node);
        for (const [client, each] of waiting) if (each.node === node) waiting.delete(client);
      }
    } else if (step.type === 'invoked' && !struck.has(step.node)) {
      waiting.set(step.client, { node: step.node, timeMs: step.timeMs });
    } else if (step.type === 'completed') {
      const began = waiting.get(step.client);
      if (began !== undefined) took.push(step.timeMs - began.timeMs);
      waiting.delete(step.client);
    }
  }
  return took;
}

it.each(['pause', 'partition'])(
  'clients of other nodes are answered within two election timeouts: %s',
  async (fault) => {
    for (const seed of IS_CAMPAIGN ? [1, 2] : [1]) {
      const steps: Step[] = [];
      const { violation } = await simulate(planOf(seed, fault), { onStep: (step) => steps.push(step) });
      expect(violation, `seed ${seed}`).toBeNull();
      const took = waits(steps);
      expect(took.length, `seed ${seed}`).toBeGreaterThan(500);
      // Some requests did wait for an election.
      expect(Math.max(...took), `seed ${seed}`).toBeGreaterThan(ELECTION_TIMEOUT_TICKS * TICK_MS);
      expect(Math.max(...took), `seed ${seed}`).toBeLessThan(ANSWER_MS_MAX);
    }
  },
);
