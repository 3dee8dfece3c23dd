/** Draws the settings of a run that its user has left open. Most runs get the defaults of real clusters, since nearly everyone uses those. */

import { Random } from '../../../base/random/random.js';
import type { PlanChoices } from '../plan.js';

type Settings = Required<
  Pick<PlanChoices, 'adaptiveHeartbeat' | 'keepsConnections' | 'leaseReads' | 'noSync'>
>;

/** Raft as in the dissertation, and no proxy. */
export const CLASSIC: Settings = {
  adaptiveHeartbeat: false,
  keepsConnections: false,
  leaseReads: false,
  noSync: false,
};
const LASTING: Settings = {
  adaptiveHeartbeat: true,
  keepsConnections: true,
  leaseReads: true,
  noSync: false,
};
const TEMPORARY: Settings = { ...LASTING, keepsConnections: false, noSync: true };

/** Each with its number of runs in twenty. */
const SHARES: readonly (readonly [Settings, number])[] = [
  [LASTING, 11],
  [TEMPORARY, 5],
  [CLASSIC, 2],
  [{ ...CLASSIC, leaseReads: true }, 1],
  [{ ...CLASSIC, adaptiveHeartbeat: true }, 1],
];
const CLUSTERS = SHARES.flatMap(([settings, runs]) => Array.from({ length: runs }, () => settings));
/**
 * The share of the lasting clusters whose clients come through the proxy. Such a run is slow, and draws few kinds of faults. So the
 * clients of the others call the nodes directly.
 */
const PROXIED_RUNS = 0.45;
/** The share of those others that have the workload `proxy`. */
const STRUCK_PROXY_RUNS = 0.2;

export function withSettings(seed: number, choices: PlanChoices): PlanChoices {
  const { engine = 'raft', faults, schedule, workload } = choices;
  const random = new Random(seed, 'settings');
  const drawn = random.pick(CLUSTERS);
  const hasConnections =
    workload === undefined ? random.stream('endpoint').chance(PROXIED_RUNS) : workload === 'connections';
  // The promise of the proxy needs faults that are drawn for it.
  const keepsConnections = drawn.keepsConnections && hasConnections && (faults ?? schedule) === undefined;
  if (engine !== 'raft') return { keepsConnections, ...choices };
  const isOpen =
    (workload ?? faults ?? schedule ?? choices.sharding ?? choices.keepsConnections) === undefined;
  if (isOpen && drawn === LASTING && !hasConnections && random.stream('proxy').chance(STRUCK_PROXY_RUNS))
    return { ...drawn, keepsConnections, workload: 'proxy', ...choices };
  // Without syncs, a power loss would also strike nodes that a schedule does not name.
  return { ...drawn, keepsConnections, noSync: drawn.noSync && schedule === undefined, ...choices };
}
