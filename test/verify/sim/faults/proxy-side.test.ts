import { expect, test } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { RunOptions } from '../../../../src/verify/sim/driver/simulation.js';

/** The largest group loses a node, so no group has a majority. A proxy that reached both groups would still find one. */
test.for([[['n1']], [['n2', 'n3']]])(
  'under Paxos, the proxy takes a side in a partition of %s',
  async ([target]) => {
    const drawn = drawPlan(1, {
      engine: 'paxos',
      keepsConnections: true,
      nodeCount: 3,
      durationMs: 1300,
      faults: [],
    });
    const applications = [{ habit: 'streams', usesEndpoint: true } as const];
    const others = { deafClients: 0, operations: undefined, programs: [], tools: [] };
    const faults = [
      { name: 'partition', atMs: 600, untilMs: 1300, target: target!, amount: 0 },
      { name: 'crash', atMs: 900, untilMs: 1300, target: ['n3'], amount: 0 },
    ];
    const times: number[] = [];
    const onStep: RunOptions['onStep'] = (step) => {
      if (step.type === 'completed' && step.client.startsWith('a1')) times.push(step.timeMs);
    };
    const plan = { ...drawn, faults, connections: { ...drawn.connections!, ...others, applications } };
    expect((await simulate(plan, { onStep })).violation).toBeNull();
    const isServed = (fromMs: number, untilMs: number): boolean =>
      times.some((atMs) => atMs > fromMs && atMs < untilMs);
    expect([isServed(700, 900), isServed(1100, 1300)]).toEqual([true, false]);
  },
);
