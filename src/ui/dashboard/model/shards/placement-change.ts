/** Remembers the last change of the shards' placement, so that the ring can show what it moved. */
import {
  newestSharding,
  type PlacementBasis,
  placementOf,
} from '../../../../contracts/report/shard-state.js';
import { explainedMoves, type ShardMove } from '../../../../contracts/shards/moves.js';
import { type ShardWalk, walksOf } from '../../../../contracts/shards/walks.js';
import { type MoveFigures, moveFiguresOf } from '../../../ring/move-figures.js';
import { type MemberChange, memberChangeBetween } from '../member-change.js';
import type { NodeReport } from '../observation.js';

export interface KnownPlacement extends PlacementBasis {
  readonly placementVersion: number;
  readonly walks: readonly ShardWalk[];
  /** What differs from the placement that was known before; null for the first one. */
  readonly change: PlacementChange | null;
}

export interface PlacementChange extends MemberChange {
  readonly moves: readonly ShardMove[];
  readonly figures: MoveFigures;
}

/** A node that has restarted reports older placements until it has applied its log, so only a newer one counts. */
export function placementAfter(
  known: KnownPlacement | null,
  report: NodeReport | null,
): KnownPlacement | null {
  const sharding = report && newestSharding([report]);
  if (sharding === null || sharding.placementVersion <= (known?.placementVersion ?? -1)) return known;
  const walks = walksOf(sharding.holders, sharding, sharding.placementAlgorithm);
  return { ...sharding, walks, change: known && changeBetween(known, sharding) };
}

function changeBetween(before: PlacementBasis, after: PlacementBasis): PlacementChange {
  const namesIn = ({ holders }: PlacementBasis): readonly string[] => holders.map(({ name }) => name);
  const { joined, left } = memberChangeBetween(namesIn(before), namesIn(after));
  const change = { holders: after.holders, changed: [...joined, ...left] };
  const [former, present] = [placementOf(before), placementOf(after)];
  const figures = moveFiguresOf({ ...change, before: former, after: present, formerNodes: namesIn(before) });
  return { joined, left, moves: explainedMoves(former, present, change), figures };
}
