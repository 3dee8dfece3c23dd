/** Runs with the proxy of `keep-connections`. */
import { expect, test } from 'vitest';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import type { RunOptions } from '../../../../src/verify/sim/driver/simulation.js';
import type { Plan, PlanChoices } from '../../../../src/verify/sim/plan.js';
import { leaderFault, plansWith, type Trait } from '../plans-with.js';

const KEPT = { keepsConnections: true, durationMs: 5000, nodeCount: 3 } as const;
const OF_INIT = { noSync: true, leaseReads: true, adaptiveHeartbeat: true } as const;

const streams: Trait = ({ connections }) =>
  connections!.deafClients === 0 &&
  connections!.applications.some(({ habit, usesEndpoint }) => habit === 'streams' && usesEndpoint);
const oneFault: Trait = ({ connections, faults }) =>
  faults.length === 1 && connections!.endpointStops.length === 0;
const proxyFault =
  (name: string, msMin: number): Trait =>
  ({ durationMs, faults, proxy }) =>
    faults.some(
      (each) =>
        each.name === name &&
        each.target[0] === proxy &&
        each.untilMs - each.atMs >= msMin &&
        each.untilMs < durationMs,
    );

test.each<[title: string, choices: PlanChoices, traits: Trait[]]>([
  ['the leader is killed, with the settings of init', OF_INIT, [oneFault, leaderFault('crash', 1400)]],
  ['the leader is paused', {}, [oneFault, leaderFault('pause', 1400)]],
  [
    'a leader of shards is cut off',
    { sharding: { shards: 2, replicas: 3 } },
    [oneFault, leaderFault('partition', 1400)],
  ],
  ['the proxy is killed, and returns', {}, [proxyFault('crash', 1400)]],
])('%s', async (_, choices, traits) => {
  const { plan, violation } = await simulate(
    plansWith({ ...KEPT, ...choices }, [streams, ...traits]).next().value,
  );
  expect(violation, `seed ${plan.seed}`).toBeNull();
});

test('a closed connection is caught, unless the faults were too much', async () => {
  const plan: Plan = plansWith(KEPT, [streams, oneFault, leaderFault('crash', 1400)]).next().value;
  const outcome = async (faults: Plan['faults']) => {
    let isClosed = false;
    const onLook: RunOptions['onLook'] = (timeMs, node) => {
      if (isClosed || timeMs < plan.faults[0]!.atMs + 100 || node.id !== plan.proxy) return;
      isClosed = true;
      node.plan(0, () => node.kill());
    };
    return (await simulate({ ...plan, faults }, { onLook })).violation?.invariant;
  };
  expect(await outcome(plan.faults)).toBe('connections stay open');
  expect(await outcome([{ ...plan.faults[0]!, target: ['n1', 'n2'] }])).toBeUndefined();
});
