/** Runs with connections. Most seeds lack what a certain bug needs, so each test takes the first seeds whose plans have its situation. */
import { expect, test } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { FEW_DEAF_CLIENTS, promisesOf } from '../../../../src/verify/sim/connections/promises.js';
import type { Habit, Plan, PlanChoices } from '../../../../src/verify/sim/plan.js';
import { plansWith as allPlansWith, fault, leaderFault, type Trait } from '../plans-with.js';

const DURATION_MS = 8000;
const SHARDS = { sharding: { shards: 2, replicas: 3 } };
const PAXOS = { engine: 'paxos' } as const;

const gentle: Trait = (plan) => promisesOf(plan).failsNoRequest;
const singleFailures: Trait = (plan) => promisesOf(plan).knowsOutcomes && plan.faults.length > 2;
const application =
  (habit: Habit, usesEndpoint?: boolean): Trait =>
  ({ connections }) =>
    connections!.applications.some(
      (each) => each.habit === habit && (usesEndpoint ?? each.usesEndpoint) === each.usesEndpoint,
    );
const tools: Trait = ({ connections }) => connections!.tools.length === 2;
const clockAhead: Trait = ({ connections }) =>
  connections!.tools.some(({ clockAheadMs }) => clockAheadMs > 0);
const longReplies: Trait = ({ connections }) =>
  connections!.tools.every(({ hasLongReplies }) => hasLongReplies);
const endpointStops: Trait = ({ connections }) => connections!.endpointStops.length > 0;
const starved: Trait = ({ faults, nodes }) =>
  faults.some(({ name, target }) => name === 'slow-node' && target.length === nodes.length);
const stopsAll: Trait = (plan) => promisesOf(plan).losesNoReply && !gentle(plan);
const deaf =
  (count: number): Trait =>
  ({ connections }) =>
    connections!.deafClients === count;
const handsOver: Trait = ({ connections }) => connections!.handoverChance === 1;
const endpointKills: Trait = ({ connections }) => connections!.endpointStops.some(({ isKill }) => isKill);
const smallBuffers: Trait = ({ connections }) => connections!.links.bufferBytes < 20_000;

const SITUATIONS: [title: string, runs: number, choices: PlanChoices, traits: Trait[]][] = [
  [
    'the endpoint gives up a paused leader',
    3,
    {},
    [leaderFault('pause', 2200), application('streams', true)],
  ],
  [
    'the endpoint gives up a node whose writes are held up',
    3,
    {},
    [fault('clogged-link', 2200), application('streams', true)],
  ],
  [
    'the endpoint gives up a node that has its sockets',
    1,
    {},
    [handsOver, leaderFault('pause', 2200), application('streams', true)],
  ],
  [
    'the endpoint is killed while a node has its sockets',
    1,
    {},
    [handsOver, endpointKills, application('streams', true)],
  ],
  ['own clients lose their node', 4, {}, [tools, leaderFault('partition', 1500)]],
  [
    'one node fails at a time',
    3,
    {},
    [tools, singleFailures, application('pauses'), application('leaves', true)],
  ],
  ['an own client has a clock that is ahead', 2, {}, [gentle, tools, clockAhead, fault('clock-jump', 4000)]],
  ['own clients leave long receipts', 1, {}, [gentle, tools, longReplies]],
  ['a starved node drains', 2, {}, [gentle, starved, leaderFault('stop'), application('streams', true)]],
  [
    'a node drains busy and waiting clients',
    3,
    {},
    [gentle, leaderFault('stop'), application('computes'), application('waits', true)],
  ],
  [
    'the endpoint drains',
    2,
    {},
    [gentle, endpointStops, application('computes', true), application('half-closes', true)],
  ],
  ['all nodes stop together', 1, {}, [stopsAll, application('streams', false)]],
  ['a client writes all before it reads', 1, {}, [gentle, application('writes first', true)]],
  ['two clients read nothing, and fill the spools', 1, { faults: [] }, [deaf(2)]],
  ['a few clients read nothing', 1, { faults: [] }, [deaf(FEW_DEAF_CLIENTS)]],
  ['many clients read nothing, with shards', 1, { ...SHARDS, faults: [] }, [deaf(40)]],
  [
    'clients that read nothing wait for the room of others like them',
    2,
    { faults: [], leaseReads: true },
    [deaf(40), smallBuffers],
  ],
  ['nodes with shards drain', 1, SHARDS, [gentle, tools, application('streams')]],
  ['nodes with shards are paused', 1, SHARDS, [tools, fault('pause', 2200), application('streams', true)]],
  ['nodes drain under Paxos', 1, PAXOS, [gentle, application('waits'), application('streams')]],
  ['nodes are paused under Paxos', 1, PAXOS, [fault('pause', 2200), application('streams', true)]],
];

function plansWith(choices: PlanChoices, traits: readonly Trait[]): Generator<Plan, never> {
  // Their long replies would take most of the time.
  const deafIfWanted: Trait = ({ connections }) =>
    connections!.deafClients > 0 === (choices.faults !== undefined);
  return allPlansWith(
    { ...choices, workload: 'connections', durationMs: DURATION_MS, nodeCount: 3 },
    [deafIfWanted, ...traits],
    // Peers, programs and operations have short runs of their own.
    (plan) => ({
      ...plan,
      connections: { ...plan.connections!, operations: undefined, peers: undefined, programs: [] },
    }),
  );
}

test.each(SITUATIONS)('%s', async (_, runs, choices, traits) => {
  const plans = plansWith(choices, traits);
  for (let run = 0; run < runs; run += 1) {
    const { plan, violation } = await simulate(plans.next().value);
    expect(violation, `seed ${plan.seed}`).toBeNull();
  }
});

test('the same plan gives the same run, also after it was saved', async () => {
  const plan = plansWith({}, [tools, fault('stop'), endpointStops]).next().value;
  const short = { ...plan, durationMs: 3000 };
  const first = await simulate(short);
  expect((await simulate(JSON.parse(JSON.stringify(short)))).digest).toBe(first.digest);
});
