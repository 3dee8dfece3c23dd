/** Which replicas would move if nodes were added to a cluster with shards, or removed from it. */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import { percent } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import { explainedMoves, type ShardMove } from '../../../contracts/shards/moves.js';
import {
  PLACEMENT_ALGORITHM,
  placeShards,
  reasonAgainstWeight,
} from '../../../contracts/shards/placement.js';
import { Ring } from '../../../protocols/ring/index.js';
import { type MoveFigures, moveFiguresOf, moveFiguresText } from '../../ring/move-figures.js';
import { holdersOn, withZonesFor, zonesOfNodes } from '../../ring/zoned-ring.js';
import { movesTable } from '../clusters/moves-text.js';
import type { NamedNode } from './node-names.js';
import { changedRing } from './ring-change.js';

export interface ShardChange extends MoveFigures {
  /** `replicasMoved` as a fraction. */
  readonly moved: number;
  readonly moves: readonly ShardMove[];
}

/** Moves that are under way already count, too, as they will for the command that makes the change. Throws a `UserError`. */
export function shardChange(
  { cluster, holders: present, nodes, placementAlgorithm = 1, sharding, shards, zones = [] }: ClusterStatus,
  added: readonly NamedNode[],
  removed: readonly string[],
  option: string = clusterOption({ name: cluster }),
  zone?: string,
): ShardChange {
  if (sharding === undefined || present === undefined) {
    throw new UserError(
      'UNREACHABLE',
      `No node of "${cluster}" answers, and only its nodes know where the shards are.`,
      `Run: conclave up${option}`,
    );
  }
  for (const { name, weight } of added) {
    const reason = reasonAgainstWeight(weight);
    if (reason !== null)
      throw usageError('BAD_WEIGHT', `Cannot add ${name}: ${reason}.`, `Example: --add ${name}:2`);
  }
  const ring = Ring.of(present, { zones: zonesOfNodes(nodes) });
  // A learner has no replicas.
  const isLearner = (name: string): boolean =>
    nodes.some(({ id }) => id === name) && ring.nodes.every((node) => node.name !== name);
  const leaving = removed.filter((name) => !isLearner(name));
  const joining = added.map(({ name }) => name);
  const known = zones.map(({ name }) => name);
  const holders = holdersOn(withZonesFor(changedRing(ring, added, leaving), joining, known, zone));
  if (holders.length === 0)
    throw usageError('NO_NODES', 'No node would be left for the shards.', 'Remove fewer nodes.');
  const before = shards.map(({ replicas }) => replicas);
  const changed = [...joining, ...leaving];
  const algorithm = changed.length === 0 ? placementAlgorithm : PLACEMENT_ALGORITHM;
  const after = placeShards(holders, sharding, algorithm);
  const moves = explainedMoves(before, after, { holders, changed });
  const figures = moveFiguresOf({ before, after, formerNodes: present.map(({ name }) => name), holders });
  return { ...figures, moved: figures.replicasMoved / figures.replicas, moves };
}

export function formatShardChange(change: ShardChange, paint: Paint): string {
  const [first = '', ...others] = moveFiguresText(change, `move (${percent(change.moved, 1)})`);
  const table = change.moves.length === 0 ? '' : `\n${movesTable(change.moves)}`;
  return `${[paint('bold', first), ...others].join('\n')}\n${table}`;
}
