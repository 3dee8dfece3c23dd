/** One more draw from one source of chance leaves the others alone. Each case also shows that shared streams do not. */
import { describe, expect, it } from 'vitest';
import type { FileSystem } from '../../../../src/server/wal/files/file-system.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import type { Plan } from '../../../../src/verify/sim/plan.js';

async function stepsOf(plan: Plan): Promise<readonly Step[]> {
  const steps: Step[] = [];
  await simulate(plan, { onStep: (step) => steps.push(step) });
  return steps;
}

describe.each([
  ['own streams keep', undefined],
  ['shared streams shift', true],
] as const)('%s', (_, sharesStreams) => {
  const planOf = (engine: Plan['engine'], nodeCount = 3): Plan => {
    const drawn = drawPlan(1, { engine, nodeCount, faults: [], workload: 'strings', durationMs: 1_500 });
    const workload = { ...drawn.workload, sessions: 1, readers: 0, pauseMsMax: 50 };
    return { ...drawn, sharesStreams, workload, tickMs: 20, heartbeatTicks: 1, electionTimeoutTicks: 4 };
  };
  const expectKept = (before: unknown, after: unknown): void => {
    if (sharesStreams) expect(after).not.toEqual(before);
    else expect(after).toEqual(before);
  };

  it.each([
    ['raft', 2],
    ['raft', 3],
    ['paxos', 2],
    ['paxos', 3],
  ] as const)(
    'the elections and messages of %s with %i nodes after one more sync',
    async (engine, nodeCount) => {
      const wrapDisk = (disk: FileSystem): FileSystem => {
        void disk.syncFolder('/elsewhere');
        return disk;
      };
      const before = await simulate(planOf(engine, nodeCount));
      const after = await simulate(planOf(engine, nodeCount), { sabotage: { wrapDisk } });
      expectKept(before.digest, after.digest);
    },
  );

  it('the commands of a client and the latencies of a link beside one more client', async () => {
    const plan = planOf('raft');
    const before = await stepsOf(plan);
    const after = await stepsOf({ ...plan, workload: { ...plan.workload, sessions: 2, readers: 1 } });
    const commandOf = (step: Step): unknown[] =>
      step.type === 'invoked' && step.client.startsWith('s1.') ? [step.command] : [];
    const latencyOf = (step: Step): unknown[] =>
      step.type === 'sent' && step.transmission.from === 'n1' && step.transmission.to === 'n2'
        ? [(Number(step.transmission.arrivesMs) - step.timeMs).toFixed(6)]
        : [];
    for (const drawOf of [commandOf, latencyOf]) {
      const [first, second] = [before.flatMap(drawOf), after.flatMap(drawOf)];
      const count = Math.min(first.length, second.length);
      expect(count).toBeGreaterThan(1);
      expectKept(first.slice(0, count), second.slice(0, count));
    }
  });
});
