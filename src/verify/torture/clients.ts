/** The clients of a torture run: spread over all nodes, a few for each group of keys. */

import { Random } from '../../base/random/random.js';
import type { Backend } from '../../cluster/api/backend.js';
import type { ClientPlan } from '../workload/clients/load.js';
import { KeyGroup } from '../workload/key-group.js';
import { CHANNEL } from '../workload/workload.js';
import type { TorturePlan } from './plan.js';

/** Enough for conflicts, and few enough to check their history. */
const CLIENTS_PER_GROUP = 3;
/** A client that only reads stays with a node that no longer serves writes, and so finds stale reads. */
const READER_PLACE = 2;
/** Without it, all clients would gather at the nodes that never fail. */
const LEAVE_CHANCE = 0.01;
const READ_MS_MAX = 1000;
/** Longer than a node takes to report the outcome of a write: each unknown one makes the history harder to check. */
const WRITE_MARGIN_MS = 1000;

export const channelOf = (prefix: string): string => `${prefix}${CHANNEL}`;

/** `prefix` begins the name of every key. */
export function keyGroupsOf(
  { sharding, traits }: Backend,
  plan: TorturePlan,
  prefix: string,
): readonly KeyGroup[] {
  const length = Math.min(plan.keys, Math.ceil(plan.clients / CLIENTS_PER_GROUP));
  return Array.from({ length }, (_, place) => {
    const random = new Random(plan.seed, `keys ${place}`);
    const keys = Math.ceil((plan.keys - place) / length);
    return new KeyGroup({
      ...(sharding === null ? { prefix: `${prefix}${place + 1}` } : { prefix, tag: String(place + 1) }),
      keys,
      workload: plan.workload,
      channel: channelOf(prefix),
      traits,
      random,
    });
  });
}

export function clientsOf(
  { patienceMs }: Backend,
  plan: TorturePlan,
  groups: readonly KeyGroup[],
): readonly ClientPlan[] {
  return Array.from({ length: plan.clients }, (_, place) => {
    const group = groups[place % groups.length];
    if (group === undefined) throw new Error('There is no key group.');
    const placeInGroup = Math.floor(place / groups.length);
    const isReader = placeInGroup % CLIENTS_PER_GROUP === READER_PLACE;
    const random = new Random(plan.seed, `client ${place}`);
    return {
      name: `c${place + 1}`,
      // The clients of a group start at different nodes.
      node: place + placeInGroup,
      answerMsMax: isReader ? READ_MS_MAX : patienceMs + WRITE_MARGIN_MS,
      next: () => [group.next(isReader)],
      pauseMs: pacer((1000 * plan.clients) / plan.ratePerSecond, random),
      switchesNode: () => random.chance(LEAVE_CHANCE),
    };
  });
}

/** Pauses that start operations `intervalMs` apart on average. A client that had to wait does not catch up. */
function pacer(intervalMs: number, random: Random): () => number {
  let dueMs: number | null = null;
  return () => {
    const nowMs = performance.now();
    const startMs = Math.max(nowMs, dueMs ?? nowMs + random.between(0, intervalMs));
    dueMs = startMs + random.between(0, 2 * intervalMs);
    return startMs - nowMs;
  };
}
