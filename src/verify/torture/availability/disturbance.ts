/** Decides when the promise holds that the loss of a node costs only time: during a single fault that leaves a majority. */

import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { findKind } from '../../../contracts/faults/catalogue.js';
import { CALM_MS } from '../../../contracts/faults/single-fault.js';
import { Spread } from '../../../contracts/shards/spread.js';
import type { ZoneMembers } from '../../../contracts/zones/zones.js';
import { firstWord, isPlannedStop, stopsNodes } from '../cluster/stopping-faults.js';

/** A fault from the moment at which it was requested. Its `nodes` are those that it takes away from the others. */
export interface Disturbance extends FaultPeriod {
  /** The members when it was requested. Empty if its effect is unknown, for example because it failed halfway. */
  readonly members: readonly string[];
  readonly zones?: ZoneMembers | undefined;
}

export interface Redundancy {
  /** How many of the members have no vote. */
  readonly learners: number;
  /** Of each shard; null without shards. */
  readonly replicas: number | null;
}

/** These take nodes or their leadership away, like the faults of processes. All others make the remaining nodes slow, or mislead them. */
const CUTS: readonly string[] = ['partition', 'isolate', 'client', 'transfer'];

/** The only fault that can have affected a period; null if there is none, or several. */
export function singleFault(
  all: readonly Disturbance[],
  { fromMs, untilMs }: Pick<FaultPeriod, 'fromMs' | 'untilMs'>,
): Disturbance | null {
  const [only, other] = all.filter((fault) => fault.fromMs <= untilMs && fromMs <= fault.untilMs + CALM_MS);
  return other === undefined ? (only ?? null) : null;
}

/** Whether the fault only takes nodes away, and so few that every group keeps its majority, wherever its replicas are. */
export function leavesMajority(fault: Disturbance, { learners, replicas }: Redundancy): boolean {
  const kind = findKind(firstWord(fault.text))?.name ?? '';
  if (!stopsNodes(fault) && !CUTS.includes(kind)) return false;
  const isOneAtATime = isPlannedStop(fault) && (kind === 'members' || fault.text.includes('--rolling'));
  const away = isOneAtATime ? 1 : fault.nodes.length;
  const voters = fault.members.length - learners;
  if (replicas === null || replicas >= voters) return 2 * away < voters;
  return 2 * away < voters && 2 * Math.min(away, replicasLostMax(fault, voters, replicas)) < replicas;
}

/** A shard has only so many replicas in each zone. That number is unknown if the zones have learners too. */
function replicasLostMax({ nodes, zones }: Disturbance, voters: number, replicas: number): number {
  const holders = [...(zones ?? [])].flatMap(([zone, names]) =>
    names.map((name) => ({ name, weight: 1, zone })),
  );
  if (holders.length !== voters) return Number.POSITIVE_INFINITY;
  return new Spread(holders, replicas).quotas.reduce(
    (lost, quota) =>
      lost + Math.min(quota.max, quota.nodes.filter(({ name }) => nodes.includes(name)).length),
    0,
  );
}
