/** Collections, scripts, blocking pops and messages in the simulator. */
import { describe, expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { abridged } from '../../../../src/verify/check/operation-text.js';
import { inheritedPopDropped } from '../../../../src/verify/sim/bugs/applications/inherited-pop-dropped.js';
import { scriptReadsOwnClock } from '../../../../src/verify/sim/bugs/applications/script-reads-own-clock.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import type { Plan, PlannedFault } from '../../../../src/verify/sim/plan.js';
import type { Sabotage } from '../../../../src/verify/sim/world/replicas.js';
import {
  APPLICATION_KINDS,
  type ApplicationKind,
  LONG_ELEMENT_BYTES,
  ONE_KEY_KINDS,
} from '../../../../src/verify/workload/application-source.js';
import { applicationKindsOf } from '../../../../src/verify/workload/workload.js';

const DURATION_MS = 2_000;
const SEEDS_MAX = 30;

/** Three nodes and busy clients. */
function planOf(
  engine: Plan['engine'],
  kinds: readonly ApplicationKind[],
  changes: Partial<Plan> = {},
): Plan {
  const drawn = drawPlan(1, { engine, nodeCount: 3, faults: [], durationMs: DURATION_MS });
  const weights = kinds.map((kind) => [kind, 1] as const);
  return {
    ...drawn,
    tickMs: 20,
    heartbeatTicks: 1,
    electionTimeoutTicks: 3,
    snapshotLogBytes: 1_000_000,
    snapshotChunkBytesMax: 100_000,
    latency: { minMs: 0.1, maxMs: 0.5 },
    workload: { ...drawn.workload, sessions: 4, readers: 0, pauseMsMax: 50, weights, elementBytes: 0 },
    ...changes,
  };
}

const crash = (target: PlannedFault['target'], atMs: number, forMs: number): PlannedFault => ({
  name: 'crash',
  atMs,
  untilMs: atMs + forMs,
  target,
  amount: 0,
});

async function run(plan: Plan, sabotage: Sabotage = {}) {
  const steps: Step[] = [];
  const result = await simulate(plan, { sabotage, onStep: (step) => steps.push(step) });
  const answers = steps.flatMap((step) =>
    step.type === 'completed' &&
    step.command.kind === 'single' &&
    step.reply !== null &&
    !(step.reply instanceof ErrorReply)
      ? [{ words: abridged(step.command.words), reply: step.reply }]
      : [],
  );
  return { ...result, answers, steps };
}

const ON_ONE_KEY = ['LPOP', 'HSET', 'SPOP', 'ZPOPMIN', 'XREADGROUP', '<increment>', '<stamp>', '<draw>'];

describe('the workload of all types', () => {
  it.each([
    [
      'raft',
      APPLICATION_KINDS,
      [...ON_ONE_KEY, 'LMOVE', '<claim>', 'BLPOP', 'BZPOPMIN', 'PUBLISH', '<announce>'],
    ],
    ['paxos', ONE_KEY_KINDS, ON_ONE_KEY],
  ] as const)('gets right answers under %s, and the same ones again', async (engine, kinds, expected) => {
    const plan = planOf(engine, kinds, { durationMs: 1_500 });
    const { answers, delivered, digest, linearizability, violation } = await run(plan);
    expect({ linearizability, violation }).toEqual({ linearizability: 'Ok', violation: null });
    const names = answers.map(({ words }) => (words[0] === 'EVAL' ? words[1] : words[0]));
    expect(names).toEqual(expect.arrayContaining([...expected]));
    expect(delivered > 0).toBe(engine === 'raft');
    expect((await simulate(plan)).digest).toBe(digest);
  });

  it('sends large collections in snapshots', async () => {
    const plan = planOf('raft', ['stream'], {
      durationMs: 1_000,
      snapshotLogBytes: 1_000,
      faults: [crash(['n1'], 200, 700)],
    });
    const workload = { ...plan.workload, elementBytes: LONG_ELEMENT_BYTES };
    const { steps, violation } = await run({ ...plan, workload });
    expect(violation).toBeNull();
    const sizes = steps.flatMap((step) => {
      const message = step.type === 'arrived' ? step.transmission.message : null;
      return message?.type === 'raft' && message.message.type === 'installSnapshot'
        ? message.message.data.length
        : [];
    });
    expect(Math.max(...sizes)).toBeGreaterThan(4096);
  });

  it('is drawn for some seeds, with every kind, and changes neither nodes nor faults', () => {
    const plans = Array.from({ length: 100 }, (_, seed) => drawPlan(seed));
    const kinds = plans.map(({ workload }) => applicationKindsOf(workload));
    expect(new Set(kinds.flat())).toEqual(new Set(APPLICATION_KINDS));
    expect(kinds).toContainEqual([]);
    for (const { faults, nodes, seed } of plans)
      expect(drawPlan(seed, { workload: 'strings' })).toMatchObject({ faults, nodes });
  });
});

describe('a planted bug is found:', () => {
  it('an element that is popped twice across a failover', async () => {
    const faults = [300, 600, 900, 1_200, 1_500].map((atMs) => crash('leader', atMs, 150));
    const plan = planOf('raft', ['list'], { faults });
    const isFound = async (seed: number): Promise<boolean> => {
      const { answers, violation } = await run({ ...plan, seed }, inheritedPopDropped);
      const popped = answers.filter(({ words }) => words[0]?.endsWith('POP')).map(({ reply }) => reply);
      return new Set(popped).size < popped.length && violation?.invariant === 'linearizability';
    };
    // A leader has to fail between a pop and its next message, which only some seeds arrange.
    let seed = 1;
    while (seed <= SEEDS_MAX && !(await isFound(seed))) seed += 1;
    expect(seed).toBeLessThanOrEqual(SEEDS_MAX);
    expect((await run({ ...plan, seed })).violation).toBeNull();
  });

  it('a script that leaves replicas different', async () => {
    const plan = planOf('raft', ['script'], { durationMs: 500 });
    expect((await run(plan, scriptReadsOwnClock)).violation?.invariant).toBe('state machines agree');
    expect((await run(plan)).violation).toBeNull();
  });
});
