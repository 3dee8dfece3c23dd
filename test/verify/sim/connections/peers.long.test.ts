/** Runs in which the nodes talk through the real transport. */
import { expect, test } from 'vitest';
import { FLOOR_OFFER, OWN_OFFER } from '../../../../src/server/peers/handshake/offer.js';
import { simulate } from '../../../../src/verify/sim/campaigns/simulate.js';
import { DiskVersion } from '../../../../src/verify/sim/connections/peers/disk-version.js';
import { drawPlan } from '../../../../src/verify/sim/driver/draw-plan.js';
import type { Step } from '../../../../src/verify/sim/driver/steps.js';
import type { PeerPlan, Plan, PlannedFault } from '../../../../src/verify/sim/plan.js';
import { TEST_SEED } from '../../../seed.js';

const DURATION_MS = 2500;

function planWith(faults: readonly PlannedFault[], peers: Partial<PeerPlan>): Plan {
  const plan = drawPlan(TEST_SEED, {
    workload: 'connections',
    durationMs: DURATION_MS,
    nodeCount: 3,
    faults: [],
  });
  const drawn = plan.connections!;
  const links = { bufferBytes: 16_384, splitChance: 0.5, stallChance: 0 };
  const connections = {
    ...drawn,
    peers: { ...drawn.peers!, floorNodes: [], resetsAtMs: [], strangersAtMs: [], links, ...peers },
    applications: [{ habit: 'pipelines', usesEndpoint: false } as const],
    tools: [],
    programs: [],
    operations: [],
    deafClients: 0,
  };
  return { ...plan, faults, connections };
}

test('the cluster version rises once the older node has restarted, despite resets and strangers', async () => {
  const crash = { name: 'crash', atMs: 1000, untilMs: 1100, target: ['n2'], amount: 0 };
  const plan = planWith([crash], {
    floorNodes: ['n2'],
    resetsAtMs: [500, 700, 1500],
    strangersAtMs: [600, 800, 1200, 1400],
  });
  const before = new Map<string, number>();
  const after = new Map<string, number>();
  const { violation } = await simulate(plan, {
    onLook: (timeMs, node) =>
      (timeMs < crash.untilMs ? before : after).set(node.id, new DiskVersion(node).inForce),
  });
  expect(violation).toBeNull();
  expect([before.get('n1'), after.get('n1'), after.get('n2')]).toEqual(
    [FLOOR_OFFER, OWN_OFFER, OWN_OFFER].map((offer) => offer.clusterVersion),
  );
});

test('the faults of the network act on the transports, whose messages are steps of the run', async () => {
  const during = (name: string, atMs: number): PlannedFault => ({
    name,
    atMs,
    untilMs: atMs + 400,
    target: ['n2'],
    // Both directions of a link.
    amount: name === 'clogged-link' ? 2 : 0,
  });
  const [cut, clog, reset] = [
    during('partition', 500),
    during('clogged-link', 1200),
    during('lost-connection', 2000),
  ];
  const steps: Step[] = [];
  const { violation } = await simulate(planWith([cut, clog, reset], {}), {
    onStep: (step) => steps.push(step),
  });
  const within = ({ name }: PlannedFault): Step[] =>
    steps.slice(
      ...steps.flatMap((step, at) => (step.type === 'fault' && step.fault.name === name ? at : [])),
    );
  const fatesDuring = (fault: PlannedFault): Set<string> =>
    new Set(
      within(fault).flatMap((step) =>
        'transmission' in step && step.transmission.to === 'n2' ? step.type : [],
      ),
    );
  expect(violation).toBeNull();
  expect([cut, clog, reset].map(fatesDuring)).toEqual([
    new Set(['sent', 'dropped']),
    new Set(['sent']),
    new Set(['sent', 'arrived']),
  ]);
  const changes = within(reset).flatMap((step) =>
    step.type === 'event' && step.node === 'n2' ? step.event.type : [],
  );
  expect(changes).toEqual(expect.arrayContaining(['peerDown', 'peerUp']));
});
