/** Runs with zones. The planted bug `move-ignores-zones` shows that their moves are checked. */
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { fitSchedule } from '../../../../src/ui/cli/sim/fit-schedule.js';
import { flagWords, parsePlanFlags, planOf } from '../../../../src/ui/cli/sim/plan-flags.js';
import { planSchema } from '../../../../src/ui/cli/sim/plan-schema.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { flawOf } from '../../../../src/verify/sim/checkers/shards/spread-is-kept.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { RunOptions } from '../../../../src/verify/sim/driver/simulation.js';
import { withRealTimes } from '../../../../src/verify/sim/faults/slowness.js';
import type { PlanChoices } from '../../../../src/verify/sim/plan.js';
import { replicaOf } from '../../../../src/verify/sim/world/replicas.js';

const zones = 'a,b,c';

it('the flags of zones name the run, survive in a plan file, and are checked', () => {
  const request = parsePlanFlags({ zones, 'zone-delay': '2ms,a:c=70ms' });
  expect(flagWords(request)).toBe(' --zones a,b,c --zone-delay 2ms,a:c=70ms');
  const plan = planOf(1, request);
  expect(v.parse(planSchema, JSON.parse(JSON.stringify(plan)))).toEqual(plan);
  expect(plan.electionTimeoutTicks * plan.tickMs).toBeGreaterThanOrEqual(700);
  expect(() => parsePlanFlags({ zones, nodes: 2 })).toThrow('The zone c would be empty');
  expect(() => parsePlanFlags({ zones, 'zone-delay': 'a:d=2ms' })).toThrow('There is no zone "d"');
  expect(() => parsePlanFlags({ 'zone-delay': '2ms' })).toThrow('needs two zones');
  expect(parsePlanFlags({ bug: 'move-ignores-zones', 'zone-delay': '2ms' }).choices.zones).toBe(zones);
});

it('seeds draw the loss of each zone, by the kinds of faults that are allowed', () => {
  const choices = { nodeCount: 6, faults: ['crash', 'partition'] };
  const losses = [1, 2, 3, 4, 5, 6, 7, 8].flatMap((seed) => {
    const usual = drawPlan(seed, choices).faults;
    const added = drawPlan(seed, { ...choices, zones }).faults.filter(
      ({ atMs }) => !usual.some((fault) => fault.atMs === atMs),
    );
    return added.flatMap(({ name, target }) => [name, String(target)]);
  });
  expect(new Set(losses)).toEqual(new Set(['crash', 'partition', 'n1,n4', 'n2,n5', 'n3,n6']));
});

it.each<PlanChoices>([{ engine: 'raft' }, { engine: 'paxos' }, { workload: 'connections' }])(
  'with %j, a message takes as long as its zones are apart',
  async (choices) => {
    const located = { zones, zoneDelay: 'a:c=70ms', nodeCount: 3, faults: [], durationMs: 1_500 };
    const drawn = drawPlan(1, { workload: 'strings', ...located, ...choices });
    const far = new Set<string>();
    const onStep: RunOptions['onStep'] = (step) => {
      if (step.type !== 'sent') return;
      const { arrivesMs, from, to } = step.transmission;
      far.add(`${[from, to].sort()}: ${(arrivesMs ?? 0) - step.timeMs > 69}`);
    };
    expect((await simulate(drawn, { onStep })).violation).toBeNull();
    expect([...far].filter((link) => link.endsWith('true'))).toEqual(['n1,n3: true']);
    expect(far).not.toContain('n1,n3: false');
  },
);

it('zones that are a second apart still get their writes through', async () => {
  const plan = planOf(505, parsePlanFlags({ zones, 'zone-delay': '1000ms' }));
  expect((await simulate(plan)).violation).toBeNull();
});

it('a replacement takes the zone of the former node, and a schedule can name that zone', async () => {
  const choices = {
    zones,
    sharding: { shards: 2, replicas: 3 },
    workload: 'strings',
    durationMs: 5_000,
  } as const;
  const schedule = await fitSchedule('0.5s members replace n2\n4s kill zone:b --for 0.2s', choices);
  const struck: string[] = [];
  const onStep: RunOptions['onStep'] = (step) => {
    if (step.type === 'fault' && step.phase === 'begins') struck.push(step.struck.join());
  };
  expect((await simulate(drawPlan(1, { ...choices, schedule }), { onStep })).violation).toBeNull();
  expect(struck).toEqual(['n2', 'n5']);
  await expect(fitSchedule('1s kill zone:d', choices)).rejects.toThrow('there is no zone "d"');
});

it('a replica moves within a distant zone while the near ones commit without a pause', async () => {
  const sharding = { shards: 1, replicas: 3 };
  const choices = {
    zones,
    zoneDelay: 'a:c=70ms,b:c=70ms',
    sharding,
    workload: 'strings',
    durationMs: 5_000,
  } as const;
  const schedule = await fitSchedule('1s members replace n3', choices);
  const drawn = { ...withRealTimes(drawPlan(1, { ...choices, schedule })), electionTimeoutTicks: 28 };
  const workload = {
    ...drawn.workload,
    sessions: 4,
    readers: 0,
    pauseMsMax: 10,
    weights: [['write', 1]],
  } as const;
  let movedMs = Number.POSITIVE_INFINITY;
  const onLook: RunOptions['onLook'] = (timeMs, { replica }) => {
    if (replicaOf(replica, 0)?.core.configuration.voters.includes('n6')) movedMs = Math.min(movedMs, timeMs);
  };
  expect((await simulate({ ...drawn, workload }, { onLook })).violation).toBeNull();
  expect(movedMs).toBeLessThan(drawn.durationMs);
});

it.each([
  ['a1 a2 b1 c1', 'a1 b1 c1', 'a2 b1 c1', 'the loss of zone a would cost the majority'],
  ['a1 b1 b2', 'a1 b1 c1', 'a1 a2 b2', 'the loss of zone b would cost the majority'],
  ['a1 a2 b1 c1 d1', 'a1 b1 c1 d1', 'a2 b1 c1 d1', 'zone a has more votes than at either end'],
  ['c1 c2', 'c1 c2 d1', 'b1 c1', 'they lie in fewer zones'],
  ['a1 a2 b1', 'a1 a2 a3', 'a1 b1 c1', null],
])('the voters %s between %s and %s have the flaw: %s', (voters, before, planned, flaw) => {
  const located = Object.fromEntries(`${before} ${planned}`.split(' ').map((id) => [id, id.charAt(0)]));
  expect(flawOf(voters.split(' '), before.split(' '), planned.split(' '), located)).toBe(flaw);
});
