/** Begins faults from words, as typed after `conclave fault`: for the dashboard, schedules and the library. */

import type { FaultCluster, FaultPlan } from '../../../contracts/faults/fault-kind.js';
import { planFault } from '../../../contracts/faults/plan-fault.js';
import { type Backend, controlOf, votersAmong } from '../backend.js';
import { chooseMigration } from './choose-migration.js';
import { evictKeys } from './evict-keys.js';
import type { ClusterFault } from './fault-control.js';

/** `timeoutMs`: how long to wait for the leader if a selector needs it. See `Backend.resolve`. */
export function faultCluster(backend: Backend, timeoutMs: number, atOnce = false): FaultCluster {
  const resolve = (selector: string): Promise<readonly string[]> =>
    backend.resolve([selector], timeoutMs, atOnce);
  return {
    members: backend.nodes.map(({ id }) => id),
    voters: votersAmong(backend.nodes),
    proxy: backend.proxy,
    shards: backend.sharding?.shards ?? 1,
    sharding: backend.sharding,
    tls: backend.tls ?? null,
    resolve,
    chooseMigration: (shard, selector) => chooseMigration(backend, resolve, shard, selector),
  };
}

/** Such as `['isolate', 'leader', '--for', '10s']`. Throws a usage error for a wrong word. */
export async function beginFault(
  backend: Backend,
  words: readonly string[],
  timeoutMs: number,
): Promise<ClusterFault> {
  return beginPlan(backend, await planFault(words, faultCluster(backend, timeoutMs)), timeoutMs);
}

/** `timeoutMs`: for each request of an eviction. */
export async function beginPlan(backend: Backend, plan: FaultPlan, timeoutMs: number): Promise<ClusterFault> {
  const fault = await controlOf(backend).faults.begin(plan);
  if (plan.eviction === undefined) return fault;
  return { ...fault, evicted: await evictKeys(backend, plan.eviction, timeoutMs) };
}
