/** Short runs that are full of operations. Drawn plans have them too, but too few for a quick test. */
import { expect, test } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Plan, PlanChoices, PlannedFault } from '../../../../src/verify/sim/plan.js';
import { TEST_SEED } from '../../../seed.js';

const FIRST_MS = 1200;
const GAP_MS = 450;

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
  'some keys are rewound beside other clients, and the leader crashes': {
    operations: ['rewind', 'questions', 'rewind'],
    faults: [during(2, 'crash', 'leader')],
    hasOthers: true,
  },
  'rewinds of all keys are interrupted': { operations: ['interrupted rewind', 'questions', 'rewind'] },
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

test('a damaged past and a full disk make no answer wrong, and a saved plan takes the same steps', async () => {
  const operations = ['snapshot', 'damage to the past'];
  const plan = planOf(TEST_SEED, { operations, faults: [during(1, 'full-disk', ['n1'])] });
  const commands: string[] = [];
  const { digest, violation } = await simulate(plan, {
    onStep: (step) => {
      if (step.type === 'invoked' && 'words' in step.command) commands.push(step.command.words.join(' '));
    },
  });
  expect(violation).toBeNull();
  expect(commands).toEqual(expect.arrayContaining(['SNAPSHOT', 'RAFT STATUS NODIGEST']));
  expect((await simulate(JSON.parse(JSON.stringify(plan)))).digest).toBe(digest);
});
