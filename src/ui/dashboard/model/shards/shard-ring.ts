/** What the ring of a cluster with shards shows: where the ring wants the replicas, where they are, and how far they have moved. */
import type { ShardMove } from '../../../../contracts/shards/moves.js';
import { type ClusterState, isPresent } from '../cluster-state.js';
import type { KnownPlacement, PlacementChange } from './placement-change.js';
import { isMoving, isServing, type ShardRow, shardRows } from './shard-rows.js';

export interface ShownMove extends ShardMove {
  /** A move `waits` while its shard does not serve, or a node that is to get a replica does not answer. */
  readonly progress: 'done' | 'moving' | 'waits';
}

export interface ShardRing {
  readonly shards: number;
  /** Null if there was none while the dashboard watched, or if it is hidden. */
  readonly change: PlacementChange | null;
  /** Those of `change`, and any others that are under way, in the order of the shards. */
  readonly moves: readonly ShownMove[];
}

export function shardRingOf(
  state: ClusterState,
  { shards }: KnownPlacement,
  change: PlacementChange | null,
): ShardRing {
  const moves = shardRows(state).flatMap((row): readonly ShownMove[] => {
    const planned = change?.moves.find(({ shard }) => shard === row.id);
    // An earlier change may have left other work than the last one asks for.
    const isPlanned =
      planned !== undefined &&
      row.arriving.every((node) => planned.to.includes(node)) &&
      row.leaving.every((node) => planned.from.includes(node));
    if (!isPlanned && !isMoving(row)) return [];
    const move = isPlanned ? planned : { shard: row.id, from: row.leaving, to: row.arriving };
    return [{ ...move, progress: progressOf(move, row, state) }];
  });
  return { shards, change, moves };
}

function progressOf({ from, to }: ShardMove, row: ShardRow, { nodes }: ClusterState): ShownMove['progress'] {
  const votes = (node: string): boolean => row.replicas.includes(node);
  if (!isMoving(row) && to.every(votes) && !from.some(votes)) return 'done';
  const isAway = nodes.some((node) => row.arriving.includes(node.id) && !isPresent(node));
  return isServing(row) && !isAway ? 'moving' : 'waits';
}
