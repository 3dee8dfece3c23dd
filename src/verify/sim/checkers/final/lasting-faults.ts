/**
 * Checks liveness under faults that do not end. Once the cluster has recovered from all other faults, its messages or disks become
 * slow for good, and its leaders restart. Every group must then commit under a new leader within a few round trips.
 */

import type { ShardId } from '../../../../contracts/shards/slots.js';
import type { LastingFaults } from '../../plan.js';
import { ViolationError } from '../../violation.js';
import { leaderAmong, replicaOf } from '../../world/replicas.js';
import type { SimulatedNode } from '../../world/simulated-node.js';
import type { EndingRun } from './ending-run.js';

/** The time allowed, in steps of one round trip and one election timeout. An election and its first commit take three. */
const STEPS_MAX = 20;
/** A node that starts has to open, read and sync its files. */
const START_DISK_OPERATIONS = 20;
const LOOK_AGAIN_MS = 10;

/** For example `messages take 350 ms longer`. */
export function lastingText({ delayMs, diskMs }: LastingFaults): string {
  return [
    ...(delayMs > 0 ? [`messages take ${delayMs} ms longer`] : []),
    ...(diskMs > 0 ? [`disks take ${diskMs} ms longer`] : []),
  ].join(' and ');
}

export async function checkLastingFaults(run: EndingRun): Promise<void> {
  const { engine, nodes, plan, queue } = run;
  const { lasting } = plan;
  if (run.hasViolation() || lasting === undefined) return;
  const members = engine.membersAmong(nodes);
  const groups = nodes[0]?.groups ?? [];
  const formerTerms = groups.map((shard) => committingTerm(members, shard));
  const leaders = new Set(groups.flatMap((shard) => leaderAmong(members, shard) ?? []));
  slowDown(run, lasting);
  for (const leader of leaders) leader.kill();
  for (const leader of leaders) leader.start();
  const { delayMs, diskMs } = lasting;
  const stepMs = 2 * (delayMs + diskMs + plan.latency.maxMs + plan.electionTimeoutTicks * plan.tickMs);
  const allowedMs = START_DISK_OPERATIONS * diskMs + STEPS_MAX * stepMs;
  const deadlineMs = queue.nowMs + allowedMs;
  const waiting = new Map(groups.map((shard, place) => [shard, formerTerms[place] ?? 0]));
  const look = (): void => {
    for (const [shard, term] of waiting) if (committingTerm(members, shard) > term) waiting.delete(shard);
    queue.after(LOOK_AGAIN_MS, look);
  };
  look();
  await run.runUntil(() => waiting.size === 0 || queue.nowMs > deadlineMs);
  for (const shard of waiting.keys()) {
    const what = `no new leader${shard === null ? '' : ` of shard ${shard}`} committed an entry`;
    const when = `within ${Math.round(allowedMs)} ms while ${lastingText(lasting)}`;
    run.violated(new ViolationError('liveness', `${what} ${when}`));
  }
}

function slowDown({ network, nodes }: EndingRun, { delayMs, diskMs }: LastingFaults): void {
  network.add({ concerns: () => true, rules: [{ type: 'delay', delayMs, jitterMs: 0 }] });
  for (const { faults } of nodes) faults.add({ of: 'disk', rule: { type: 'slow', delayMs: diskMs } });
}

/** The term of the group's leader once it has committed an entry of that term; otherwise 0. */
function committingTerm(members: readonly SimulatedNode[], shard: ShardId | null): number {
  const core = replicaOf(leaderAmong(members, shard)?.replica ?? null, shard)?.core;
  return core !== undefined && core.termAt(core.commitIndex) === core.term ? core.term : 0;
}
