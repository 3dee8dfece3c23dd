/** Short runs that are full of operations. Drawn plans have them too, but too few for a quick test. */
import { expect, test } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan, PlanChoices, PlannedFault } from '../../../../src/verify/sim/plan.js';
import { TEST_SEED } from '../../../seed.js';

const FIRST_MS = 1200;
const GAP_MS = 450;

const times = (count: number, ...names: string[]): string[] => Array(count).fill(names).flat();

/** A fault that begins while the operation at this place runs. */
function during(place: number, name: string, target: PlannedFault['target']): PlannedFault {
  const atMs = FIRST_MS + place * GAP_MS + 5;
  return { name, atMs, untilMs: atMs + 300, target, amount: 0 };
}

interface Situation {
  readonly operations: readonly string[];
  readonly faults?: readonly PlannedFault[];
  readonly choices?: PlanChoices;
  /** Without other clients, all keys are rewound. */
  readonly hasOthers?: boolean;
}

function planOf(seed: number, { choices, faults = [], hasOthers = false, operations }: Situation): Plan {
  const durationMs = FIRST_MS + (operations.length + 1) * GAP_MS;
  const drawn = drawPlan(seed, { ...choices, workload: 'connections', durationMs, nodeCount: 3, faults: [] });
  return {
    ...drawn,
    faults,
    latency: { minMs: 0.1, maxMs: 0.5 },
    messageBytesMax: 100_000,
    snapshotLogBytes: 10_000,
    quietTimes: hasOthers ? [] : [{ atMs: 0, untilMs: durationMs }],
    connections: {
      ...drawn.connections!,
      operations: operations.map((name, at) => ({ name, atMs: FIRST_MS + at * GAP_MS })),
      applications: [],
      tools: hasOthers ? [{ clockAheadMs: 0, hasLongReplies: false }] : [],
      programs: [],
      peers: undefined,
      deafClients: 0,
      workMs: 0,
    },
  };
}

const SITUATIONS: Record<string, Situation> = {
  'all keys are rewound under load': { operations: times(4, 'rewind', 'questions') },
  'some keys are rewound beside other clients, and the leader crashes': {
    operations: times(2, 'rewind', 'questions', 'rewind'),
    faults: [during(2, 'crash', 'leader')],
    hasOthers: true,
  },
  'rewinds are interrupted': { operations: times(2, 'interrupted rewind', 'questions', 'questions') },
  'the past is damaged, and a disk is full': {
    operations: ['rewind', 'snapshot', 'damage to the past', 'snapshot', 'questions'],
    faults: [during(3, 'full-disk', ['n1'])],
  },
  'nodes with shards crash after snapshots': {
    operations: ['snapshot'],
    faults: [during(0.5, 'crash', ['n1', 'n2', 'n3'])],
    choices: { sharding: { shards: 2, replicas: 3 } },
    hasOthers: true,
  },
  'nodes crash after snapshots under Paxos': {
    operations: ['snapshot'],
    faults: [during(0.5, 'crash', ['n1', 'n2', 'n3'])],
    choices: { engine: 'paxos' },
    hasOthers: true,
  },
};

test.each(Object.entries(SITUATIONS))('%s', async (_, situation) => {
  expect((await simulate(planOf(TEST_SEED, situation))).violation).toBeNull();
});

test('a saved plan with a rewind takes the same steps again', async () => {
  const plan = planOf(TEST_SEED, { operations: ['rewind'] });
  const commands: string[] = [];
  const { digest } = await simulate(plan, {
    onStep: (step) => {
      if (step.type === 'invoked' && 'words' in step.command) commands.push(step.command.words.join(' '));
    },
  });
  expect(commands).toContainEqual(expect.stringMatching(/^RAFT STATUS/));
  expect((await simulate(JSON.parse(JSON.stringify(plan)))).digest).toBe(digest);
});
