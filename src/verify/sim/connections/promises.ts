/** What a cluster promises its clients in a run. That follows from the faults, so it stays right when a plan is shrunk or scheduled. */

import { type Plan, type PlannedFault, slowdownOf } from '../plan.js';

/** A node that is slower than this is more than starved: its requests may time out. */
export const STARVED_MS_MAX = 8;
/** The amount of a `stop` that strikes all nodes together, as `conclave down` does. */
export const TOGETHER = 1;
/** The time that a node gets to catch up before the next one fails. */
export const RECOVERY_MS = 1000;
/** A long reply for each of this many clients fits into the reserve of a simulated node. */
export const FEW_DEAF_CLIENTS = 6;

export interface Promises {
  /** Nothing but a planned stop ends a connection, and each command is then answered or has done nothing. */
  readonly losesNoReply: boolean;
  /** A majority always serves, too. So no request fails, and every reply comes soon. */
  readonly failsNoRequest: boolean;
  /** Under Raft, one node at a time crashes or is paused. conclave's own client then learns the outcome of each write. */
  readonly knowsOutcomes: boolean;
}

export function recoveryMsOf(plan: Plan): number {
  return RECOVERY_MS * slowdownOf(plan);
}

export function promisesOf(plan: Plan): Promises {
  const { connections, engine, faults, founders, leaseMs = 0, sharding } = plan;
  const recoveryMs = recoveryMsOf(plan);
  const hasSpare = Math.min(founders, sharding?.replicas ?? founders) >= 3;
  const losesNoReply =
    hasSpare && faults.every(isGentle) && !connections?.endpointStops.some(({ isKill }) => isKill);
  const stopsAll = faults.some(({ amount, name }) => name === 'stop' && amount === TOGETHER);
  // A saved plan may have a lease so long that it holds off the election until requests time out.
  const knowsOutcomes =
    hasSpare &&
    engine === 'raft' &&
    leaseMs <= recoveryMs &&
    faults.every((fault, at) => isSingleFailure(fault, (faults[at - 1]?.untilMs ?? 0) + recoveryMs));
  return { losesNoReply, failsNoRequest: losesNoReply && !stopsAll, knowsOutcomes };
}

function isSingleFailure({ atMs, name, target }: PlannedFault, recoveredMs: number): boolean {
  const isOfOne = target === 'leader' || (typeof target !== 'string' && target.length === 1);
  return ['crash', 'pause'].includes(name) && isOfOne && atMs >= recoveredMs;
}

function isGentle({ amount, name, words }: PlannedFault): boolean {
  if (words !== undefined) return false;
  return name === 'slow-node' ? amount <= STARVED_MS_MAX : ['stop', 'transfer', 'clock-jump'].includes(name);
}
