/**
 * Draws the changes of the members for a run. Each one starts from the members that the previous one should have
 * left, so a cluster grows, shrinks and replaces its nodes, but never brings back a removed one.
 */

import type { Random } from '../../../base/random/random.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { DrawnFault, PlannedFault } from '../plan.js';
import type { Leaving } from './membership-goal.js';

export const CALM_AT_START_MS = 500;
const SPARES_MAX = 4;
/** The most spare nodes that one change can add. */
const JOINING_MAX = 2;
/** If fewer would be left, the others are demoted instead of removed, so that there is always something to change. */
const NODES_MIN = 4;
/** How long the operator tries. The shortest changes often remain half done. */
const LENGTH_MS_MIN = 100;

/** All sizes occur, but most clusters have three voters or more. */
const SIZES = [1, 2, 3, 3, 4, 5];
const LEAVING = ['demoted', 'removed', 'removed and stopped', 'kept'] as const satisfies readonly Leaving[];

/** The `amount` that keeps all nodes. */
export const DEMOTED = LEAVING.indexOf('demoted');
export const REMOVED = LEAVING.indexOf('removed');
/** Takes the place of `DEMOTED` under Paxos, and is never drawn. */
export const KEPT = LEAVING.indexOf('kept');

/** The target is the voters that the operator wants. The amount says what becomes of the other members. */
export function drawMembers(random: Random, nodes: readonly string[]): DrawnFault {
  return { target: random.sample(nodes, random.pick(SIZES)), amount: random.integer(0, KEPT - 1) };
}

export function leavingOf(amount: number): Leaving {
  return LEAVING[amount] ?? 'removed';
}

/** The number of nodes that may join later. */
export function drawSpareCount(random: Random): number {
  return random.integer(1, SPARES_MAX);
}

/** The first `founders` of `nodes` are the members at the start. */
export function drawMemberChanges(
  random: Random,
  nodes: readonly NodeId[],
  founders: number,
  durationMs: number,
): readonly PlannedFault[] {
  const quietMsMax = random.pick([500, 2_000, 4_000]);
  const lengthMsMax = random.pick([1_000, 4_000]);
  const planned: PlannedFault[] = [];
  let current = nodes.slice(0, founders);
  let spares = nodes.slice(founders);
  let atMs = CALM_AT_START_MS + random.between(0, quietMsMax);
  while (atMs < durationMs) {
    const { target, amount: drawn } = drawMembers(random, [...current, ...spares.slice(0, JOINING_MAX)]);
    const joined = spares.filter((node) => target.includes(node));
    spares = spares.filter((node) => !joined.includes(node));
    const amount = target.length + spares.length < NODES_MIN ? DEMOTED : drawn;
    const stays = (node: NodeId): boolean => target.includes(node) || amount === DEMOTED;
    current = [...current.filter(stays), ...joined];
    const untilMs = Math.min(durationMs, atMs + random.between(LENGTH_MS_MIN, lengthMsMax));
    planned.push({ name: 'members', atMs, untilMs, target, amount });
    atMs = untilMs + random.between(0, quietMsMax);
  }
  return planned;
}
