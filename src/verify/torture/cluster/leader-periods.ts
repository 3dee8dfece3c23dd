/** Determines who led when, from the events of the nodes and the faults. */

import type { ClusterStatus } from '../../../cluster/api/status.js';
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { type ClusterEvent, concernsShard } from '../../../contracts/trace/events.js';
import type { Leader, LeaderPeriod } from '../run.js';
import { addsNodes, isStopOrRestart, stopsNodes } from './stopping-faults.js';

/** The clock of events, which is in milliseconds since the epoch, and the end of the run since its start. */
interface RunTime {
  readonly startedAt: number;
  readonly endedMs: number;
}

/** Of the metadata group, and of each shard. */
export function leadersOf(status: ClusterStatus): readonly Leader[] {
  const shards = status.sharding === undefined ? [] : status.shards;
  return [{ ...status, id: undefined }, ...shards].flatMap(({ id, leader, term }) =>
    leader === null || term === null ? [] : [{ shard: id, leader, term }],
  );
}

/** `first`: the leaders when the run began. `events`: all since then, in order of time. */
export function leaderPeriods(
  first: readonly Leader[],
  events: readonly ClusterEvent[],
  faults: readonly FaultPeriod[],
  time: RunTime,
): readonly LeaderPeriod[] {
  const groups = new Set([...first, ...events].map(({ shard }) => shard));
  return [...groups]
    .flatMap((shard) => {
      const own = events.filter((event) => isOfGroup(event, shard));
      return periodsOfGroup(first.find((leader) => leader.shard === shard) ?? null, own, faults, time);
    })
    .sort((one, other) => one.fromMs - other.fromMs);
}

function isOfGroup(event: ClusterEvent, shard: ShardId | undefined): boolean {
  return shard === undefined ? event.shard === undefined : concernsShard(event, shard);
}

function periodsOfGroup(
  first: Leader | null,
  events: readonly ClusterEvent[],
  faults: readonly FaultPeriod[],
  { endedMs, startedAt }: RunTime,
): readonly LeaderPeriod[] {
  const periods: LeaderPeriod[] = [];
  let current: (Leader & { readonly fromMs: number }) | null =
    first === null ? null : { ...first, fromMs: 0 };
  for (const event of events) {
    const atMs = Math.max(0, event.time - startedAt);
    const isNew = event.type === 'roleChanged' && event.to === 'leader' && event.term > (current?.term ?? 0);
    const isOver = isNew || (event.node === current?.leader && endsLeadership(event));
    if (isOver && current !== null) periods.push({ ...current, untilMs: atMs });
    if (isOver)
      current = isNew ? { shard: event.shard, leader: event.node, term: event.term, fromMs: atMs } : null;
  }
  if (current !== null) periods.push({ ...current, untilMs: endedMs });
  return periods
    .map((period) => ({ ...period, untilMs: endOf(period, faults) }))
    .filter(({ fromMs, untilMs }) => untilMs > fromMs);
}

function endsLeadership(event: ClusterEvent): boolean {
  if (event.type === 'roleChanged') return event.from === 'leader';
  return event.type === 'nodeStarted' || event.type === 'nodeStopping';
}

/** A node that was killed or paused reports nothing: it stopped leading when the fault began. */
function endOf({ fromMs, leader, untilMs }: LeaderPeriod, faults: readonly FaultPeriod[]): number {
  const begins = faults
    .filter((fault) => stopsNodes(fault) && !addsNodes(fault) && !isStopOrRestart(fault))
    .filter((fault) => fault.nodes.includes(leader) && fault.untilMs >= untilMs)
    .map((fault) => fault.fromMs)
    .filter((beganMs) => beganMs > fromMs && beganMs < untilMs);
  return Math.min(untilMs, ...begins);
}
