/** Draws the connections between the nodes. */

import { Random } from '../../../base/random/random.js';
import { EVEN_PLACEMENT_VERSION } from '../../../contracts/shards/placement.js';
import { WRITE_IDS_VERSION } from '../../../contracts/versions/write-ids.js';
import type { Offer } from '../../../server/peers/handshake/offer.js';
import { DEFAULT_TRANSPORT_LIMITS } from '../../../server/peers/transport-options.js';
import { promisesOf } from '../connections/promises.js';
import { foundersOf, type PeerPlan, type Plan } from '../plan.js';

/** What earlier releases offered, the latest first. */
const OLDER_OFFERS: readonly Offer[] = [
  { protocol: 7, clusterVersion: 11 },
  { protocol: 7, clusterVersion: 10 },
  { protocol: 6, clusterVersion: 9 },
  { protocol: 5, clusterVersion: 7 },
  { protocol: 4, clusterVersion: 4 },
  { protocol: 3, clusterVersion: 3 },
];
const OLDER_RUNS = 0.4;
/** The first connections are made by then. */
const CALM_MS = 500;
const SMALL_QUEUE_BYTES = 20_000;

export function withPeers(plan: Plan): Plan {
  const { connections } = plan;
  if (connections === undefined) return plan;
  return { ...plan, connections: { ...connections, peers: drawPeers(new Random(plan.seed, 'peers'), plan) } };
}

function drawPeers(random: Random, plan: Plan): PeerPlan {
  // A link that stalls or overflows is a fault of its own, under which the cluster promises less.
  const isHarsh = !Object.values(promisesOf(plan)).includes(true);
  const moments = (most: number): number[] =>
    Array.from({ length: random.integer(0, most) }, () =>
      random.between(Math.min(CALM_MS, plan.durationMs), plan.durationMs),
    ).sort((one, other) => one - other);
  const oldestVersion = plan.sharding ? EVEN_PLACEMENT_VERSION : isHarsh ? 1 : WRITE_IDS_VERSION;
  const { queueBytesMax } = DEFAULT_TRANSPORT_LIMITS;
  return {
    olderNodes: random.chance(OLDER_RUNS) ? random.sample(foundersOf(plan), random.pick([1, 1, 2])) : [],
    olderOffer: random.pick(OLDER_OFFERS.filter(({ clusterVersion }) => clusterVersion >= oldestVersion)),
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
