/** The simulator runs the schedules of real clusters. */
import { expect, it } from 'vitest';
import { ErrorReply, OK } from '../../../../src/base/resp/reply.js';
import { DRAWABLE_KINDS, drawSchedule } from '../../../../src/cluster/schedule/draw-schedule.js';
import { formatSchedule } from '../../../../src/cluster/schedule/schedule.js';
import { FAULT_KINDS, findKind } from '../../../../src/contracts/faults/catalogue.js';
import { fitSchedule } from '../../../../src/ui/cli/sim/fit-schedule.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import { VARIANT_NAMES } from '../../../../src/verify/sim/faults/variants.js';
import type { PlanChoices } from '../../../../src/verify/sim/plan.js';
import { IS_CAMPAIGN } from '../../../seed.js';

/** `lines`: separated by semicolons. */
async function run(lines: string, choices: PlanChoices = { durationMs: 5000 }): Promise<readonly Step[]> {
  const schedule = await fitSchedule(lines.replaceAll(';', '\n'), choices);
  const drawn = drawPlan(1, { ...choices, schedule });
  const workload = { ...drawn.workload, sessions: 3, readers: 1, pauseMsMax: 200 };
  const plan = { ...drawn, tickMs: 50, heartbeatTicks: 1, electionTimeoutTicks: 4, workload };
  const steps: Step[] = [];
  const { violation } = await simulate(plan, { onStep: (step) => steps.push(step) });
  expect(violation).toBeNull();
  return steps;
}

const between = (steps: readonly Step[], fromMs: number, toMs: number): readonly Step[] =>
  steps.filter(({ timeMs }) => timeMs > fromMs && timeMs < toMs);

const processesIn = (steps: readonly Step[]): readonly string[] =>
  between(steps, 0, 4900).flatMap((step) => (step.type === 'process' ? `${step.node} ${step.change}` : []));

/** Error codes, and `ok` for all other replies. */
const repliesIn = (steps: readonly Step[]): ReadonlySet<unknown> =>
  new Set(
    steps.flatMap((step) => {
      if (step.type !== 'completed' || step.reply === null) return [];
      return step.reply instanceof ErrorReply ? step.reply.code : 'ok';
    }),
  );

it('every variant belongs to a kind of the catalogue', () => {
  expect(VARIANT_NAMES.filter((name) => findKind(name) === undefined)).toEqual([]);
});

const OF_REAL_NODES = ['command', 'failover', 'loading', 'evict', 'like', 'migrate', 'certificate'];

it('refuses a rolling restart instead of restarting all nodes together', async () => {
  await expect(fitSchedule('1s restart all --rolling', {})).rejects.toThrow('only real nodes');
});

it.each(OF_REAL_NODES)('refuses %s, which only the clients of real nodes can meet', async (name) => {
  await expect(fitSchedule(`1s ${findKind(name)?.examples[0]}`, {})).rejects.toThrow('only real nodes');
});

it('runs every other kind', async () => {
  const kinds = FAULT_KINDS.filter(({ name }) => !OF_REAL_NODES.includes(name));
  const lines = kinds.map(({ examples: [example = ''], isInstant }, place) =>
    `${place + 1}s ${example.replace('leader', 'random')}${isInstant ? '' : ' --for 300ms'}`.replace(
      /n1,n2|n\d/,
      'random',
    ),
  );
  const steps = await run(lines.join(';'), {});
  const ended = steps.flatMap((step) =>
    step.type === 'fault' && step.phase === 'ends' ? step.fault.name : [],
  );
  expect(ended).toEqual(kinds.map(({ name }) => name));
});

it.each(IS_CAMPAIGN ? (['raft', 'paxos'] as const) : (['raft'] as const))(
  'repeats a drawn schedule step by step under %s',
  async (engine) => {
    const nodes = ['n1', 'n2', 'n3'];
    const text = formatSchedule(
      drawSchedule({ seed: 1, durationMs: 5000, intervalMs: 300, kinds: DRAWABLE_KINDS, nodes, engine }),
    );
    const times = async () => (await run(text, { engine })).map(({ timeMs }) => timeMs);
    expect(await times()).toEqual(await times());
  },
);

it.each([
  ['1s crash n2 --for 1s', ['n2 killed', 'n2 started']],
  ['1s pause N2; 2s heal; 3s kill n3; 4s resume n2', ['n2 paused', 'n3 killed', 'n2 resumed']],
  ['1s failing-disk n2 --for 1s', ['n2 failed', 'n2 started']],
  ['1s lost-disk n2', ['n2 killed', 'n2 damaged', 'n2 started']],
  ['1s members replace n2', ['n4 started', 'n2 killed']],
  ['1s members add --for 2s', ['n4 started', 'n4 killed']],
  ['0s kill-leader', [expect.stringMatching(/killed/)]],
])('%s', async (lines, changes) => {
  expect(processesIn(await run(lines))).toEqual(changes);
});

it.each(['raft', 'paxos'] as const)(
  'a full disk refuses writes and ends no process under %s',
  async (engine) => {
    const steps = await run('1s full-disk all --for 2s', { engine, durationMs: 5000 });
    expect(processesIn(steps)).toEqual([]);
    expect(repliesIn(between(steps, 1500, 3000))).toEqual(new Set(['MISCONF', 'ok']));
    expect(repliesIn(between(steps, 4500, 5000))).toEqual(new Set(['ok']));
  },
);

it.each([
  'client all cut',
  'client all half-open; 1s client all refuse',
  'client all delay 60s',
  'client all reset',
  'throttle 10B/s',
  'delay 60s',
])('nothing succeeds during %s', async (fault) => {
  const steps = await run(`1s ${fault}; 3s heal`, {});
  expect(repliesIn(between(steps, 1200, 3000))).not.toContain('ok');
  expect(repliesIn(between(steps, 3000, 8000))).toContain('ok');
});

it('a slow disk completes its writes when the fault ends', async () => {
  const steps = await run('1s slow-disk all 60s --for 2s');
  expect(between(steps, 1200, 3000).filter((step) => step.type === 'completed' && step.reply === OK)).toEqual(
    [],
  );
});

it('a partition replaces the last one', async () => {
  const steps = await run('1s partition n1; 2s one-way-partition n2');
  const senders = between(steps, 2000, 5000).flatMap((step) =>
    step.type === 'dropped' ? step.transmission.from : [],
  );
  expect(new Set(senders)).toEqual(new Set(['n2']));
});

it('skips a step that is not possible, and says why', async () => {
  const steps = await run('1s kill all; 2s pause leader');
  const refusals = steps.flatMap((step) => (step.type === 'fault' ? (step.fault.refusal ?? []) : []));
  expect(refusals).toEqual(['The cluster has no leader right now.']);
});

it.each([
  ['1s kill leader', 'n1,n2,n3'],
  ['1s kill n5', 'n1,n2,n3,n4,n5'],
  ['1s preset majorities-ring', 'n1,n2,n3,n4'],
  ['1s kill east,n12,n2', 'n1,n2,east,n12'],
])('the cluster for %s is %s', async (text, founders) => {
  expect((await fitSchedule(text, {})).founders.join()).toBe(founders);
});

it.each<[string, PlanChoices, string]>([
  ['1s kill leadr', {}, 'Line 1: there is no node "leadr".'],
  ['1s kill n5', { nodeCount: 3 }, 'Line 1: there is no node "n5".'],
  ['1s kill leader', { engine: 'paxos' }, 'has no leader'],
  ['# nothing yet', {}, 'The schedule has no fault.'],
  ['1s heal', {}, 'The schedule has no fault.'],
  ['9s kill leader', { durationMs: 9000 }, 'would end before the first fault of the schedule, at 9s.'],
])('rejects %s with %j', async (text, choices, message) => {
  await expect(fitSchedule(text, choices)).rejects.toThrow(message);
});
