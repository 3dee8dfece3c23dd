/** Draws the connections between the nodes. */

import { Random } from '../../../base/random/random.js';
import { EVEN_PLACEMENT_VERSION } from '../../../contracts/shards/placement.js';
import { WRITE_IDS_VERSION } from '../../../contracts/versions/write-ids.js';
import { ORDER_PROTOCOL } from '../../../server/peers/frames/frame-codec.js';
import type { Offer } from '../../../server/peers/handshake/offer.js';
import { DEFAULT_TRANSPORT_LIMITS } from '../../../server/peers/transport-options.js';
import { promisesOf } from '../connections/promises.js';
import { foundersOf, type PeerPlan, type Plan } from '../plan.js';

/** What earlier releases offered, the latest first. */
const OLDER_OFFERS: readonly Offer[] = [
  { protocol: 8, clusterVersion: 11 },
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
  const peers = drawPeers(new Random(plan.seed, 'peers'), plan);
  // Earlier releases cannot fence the writes of a node that the endpoint gives up, which only harsh faults make it do.
  const mayUseEndpoint = peers.olderNodes.length === 0 || promisesOf(plan).losesNoReply;
  const applications = connections.applications.map((each) => ({
    ...each,
    usesEndpoint: each.usesEndpoint && mayUseEndpoint,
  }));
  return { ...plan, connections: { ...connections, applications, peers } };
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
    olderNodes:
      random.chance(OLDER_RUNS) && plan.proxy === undefined
        ? random.sample(foundersOf(plan), random.pick([1, 1, 2]))
        : [],
    olderOffer: random.pick(OLDER_OFFERS.filter((offer) => suits(offer, plan, isHarsh))),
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

/** Whether a cluster of that release could have this plan, and would keep what the run checks. */
function suits({ clusterVersion, protocol }: Offer, { faults, sharding }: Plan, isHarsh: boolean): boolean {
  if (sharding !== undefined) return clusterVersion >= EVEN_PLACEMENT_VERSION;
  if (!isHarsh) return clusterVersion >= WRITE_IDS_VERSION;
  return protocol >= ORDER_PROTOCOL || faults.every(({ name }) => name !== 'reorder');
}
