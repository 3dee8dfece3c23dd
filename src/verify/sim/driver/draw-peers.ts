/** Draws the connections between the nodes. */

import { Random } from '../../../base/random/random.js';
import { DEFAULT_TRANSPORT_LIMITS } from '../../../server/peers/transport-options.js';
import { promisesOf } from '../connections/promises.js';
import { foundersOf, type PeerPlan, type Plan } from '../plan.js';

const FLOOR_RUNS = 0.4;
/** The first connections are made by then. */
const CALM_MS = 500;
const SMALL_QUEUE_BYTES = 20_000;

export function withPeers(plan: Plan): Plan {
  const { connections } = plan;
  if (connections === undefined) return plan;
  const peers = drawPeers(new Random(plan.seed, 'peers'), plan);
  return { ...plan, connections: { ...connections, peers } };
}

function drawPeers(random: Random, plan: Plan): PeerPlan {
  // A link that stalls or overflows is a fault of its own, under which the cluster promises less.
  const isHarsh = plan.proxy === undefined && !Object.values(promisesOf(plan)).includes(true);
  const moments = (most: number): number[] =>
    Array.from({ length: random.integer(0, most) }, () =>
      random.between(Math.min(CALM_MS, plan.durationMs), plan.durationMs),
    ).sort((one, other) => one - other);
  const { queueBytesMax } = DEFAULT_TRANSPORT_LIMITS;
  return {
    floorNodes:
      random.chance(FLOOR_RUNS) && plan.proxy === undefined
        ? random.sample(foundersOf(plan), random.pick([1, 1, 2]))
        : [],
    resetsAtMs: moments(random.pick([0, 3, 20])),
    strangersAtMs: moments(random.pick([0, 4])),
    links: {
      bufferBytes: isHarsh ? random.pick([16_384, 262_144]) : 262_144,
      splitChance: random.pick([0, 0.05, 0.5]),
      stallChance: isHarsh ? random.pick([0, 0.001, 0.01]) : 0,
    },
    queueBytesMax: isHarsh && random.chance(0.3) ? SMALL_QUEUE_BYTES : queueBytesMax,
  };
}
