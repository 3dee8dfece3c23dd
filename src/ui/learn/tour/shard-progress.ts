/** The steps of the guided tour of a cluster with shards. What happens in the cluster completes a step, never a timer. */
import { newestSharding } from '../../../contracts/report/shard-state.js';
import { shardOfKey } from '../../../contracts/shards/slots.js';
import { type ClusterState, isDown, isPresent, raftReport } from '../../dashboard/model/cluster-state.js';
import { isServing, type ShardRow, shardRows } from '../../dashboard/model/shards/shard-rows.js';

export const TOUR_KEY = 'user:1001';

export const SHARD_STEPS = ['elect', 'look up', 'kill', 'fail over', 'start', 'add', 'move', 'done'] as const;

export interface ShardProgress {
  readonly step: (typeof SHARD_STEPS)[number];
  /** The leader of the key's shard, then the one that was killed. Null before the first election. */
  readonly leader: string | null;
  /** The shards as they were when the step began; during a failover, just before the kill. */
  readonly before: readonly ShardRow[];
  /** What the shards of other leaders committed during the failover. */
  readonly meanwhile: number;
  /** The number of nodes on the ring before one is added. */
  readonly holders: number;
}

export const SHARD_TOUR_START: ShardProgress = {
  step: 'elect',
  leader: null,
  before: [],
  meanwhile: 0,
  holders: 0,
};

/** The shard of the key; undefined before the first report. */
export function toured(rows: readonly ShardRow[]): ShardRow | undefined {
  return rows[shardOfKey(TOUR_KEY, rows.length)];
}

/** The step after `state`. Steps are skipped if things happen early. */
export function shardProgressAfter(progress: ShardProgress, state: ClusterState): ShardProgress {
  const next = stepAfter(progress, state);
  return next.step === progress.step ? next : shardProgressAfter(next, state);
}

function stepAfter(progress: ShardProgress, state: ClusterState): ShardProgress {
  const rows = shardRows(state);
  const shard = toured(rows);
  if (shard === undefined) return progress;
  const known = state.nodes.find(({ id }) => id === progress.leader);
  switch (progress.step) {
    case 'elect':
      return rows.every(isServing)
        ? { ...progress, step: 'look up', leader: shard.leader, before: rows }
        : progress;
    case 'look up':
    case 'kill':
      if (known !== undefined && isDown(known)) return { ...progress, step: 'fail over' };
      // A leader that has just been killed does not answer before it is known to be down.
      if (shard.leader === null || (known !== undefined && !isPresent(known))) return progress;
      return {
        ...progress,
        step: hasGrown(progress, shard) ? 'kill' : progress.step,
        leader: shard.leader,
        before: rows,
      };
    case 'fail over': {
      const meanwhile = committedByOthers(progress, rows);
      return { ...progress, meanwhile, step: isServing(shard) ? 'start' : 'fail over' };
    }
    case 'start':
      return known === undefined || isPresent(known)
        ? { ...progress, step: 'add', before: rows, holders: holdersIn(state) }
        : progress;
    case 'add':
      return holdersIn(state) > progress.holders ? { ...progress, step: 'move' } : progress;
    case 'move':
      // A node that could not be added is taken back.
      if (holdersIn(state) <= progress.holders) return { ...progress, step: 'add' };
      return rows.every(({ isSettled }) => isSettled) ? { ...progress, step: 'done' } : progress;
    case 'done':
      return progress;
  }
}

/** Unlike its commit index, the data of a shard grows only by writes, not by elections. */
function hasGrown({ before }: ShardProgress, shard: ShardRow): boolean {
  const bytesOf = (row: ShardRow | undefined): number =>
    Math.max(0, ...[...(row?.reports.values() ?? [])].map(({ dataBytes }) => dataBytes));
  return bytesOf(shard) > bytesOf(toured(before));
}

function committedByOthers({ before, leader }: ShardProgress, rows: readonly ShardRow[]): number {
  return before
    .filter((row) => row.leader !== leader)
    .reduce(
      (total, { commitIndex, id }) => total + Math.max(0, (rows[id]?.commitIndex ?? 0) - (commitIndex ?? 0)),
      0,
    );
}

function holdersIn({ nodes }: ClusterState): number {
  return newestSharding(nodes.flatMap((node) => raftReport(node) ?? []))?.holders.length ?? 0;
}
