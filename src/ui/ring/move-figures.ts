/** The three numbers that tell a change of the nodes: the replicas that move, the fewest that could, and those that `hash mod N` would move. */
import { formatCount } from '../../base/text/count.js';
import { fewestMoves, movesBetween, type Relocation, replicasMoved } from '../../contracts/shards/moves.js';
import { placeOnRing, type ShardPlacement } from '../../contracts/shards/placement.js';
import { Ring } from '../../protocols/ring/index.js';
import { moduloOwner, numberingOf } from './modulo.js';

export interface MoveFigures {
  /** Of all shards together, before or after the change, whichever is more. */
  readonly replicas: number;
  readonly replicasMoved: number;
  /** The fewest that give each node its fair share. */
  readonly replicasMovedMin: number;
  /** Null if the nodes are the same as before, since that rule has no weights, and leaves no move unfinished. */
  readonly replicasMovedByModulo: number | null;
}

export function moveFiguresOf(relocation: Relocation): MoveFigures {
  const { after, before, formerNodes, holders } = relocation;
  const numbering = numberingOf(Ring.of(formerNodes), Ring.of(holders));
  // The remainder picks the first node of a shard, and the next numbers get its other replicas.
  const byModulo = (nodes: readonly string[], like: ShardPlacement): ShardPlacement =>
    like.map((held, shard) => held.map((_, rank) => moduloOwner(nodes, placeOnRing(shard) + rank)));
  return {
    replicas: Math.max(before.flat().length, after.flat().length),
    replicasMoved: replicasMoved(movesBetween(before, after)),
    replicasMovedMin: fewestMoves(relocation),
    replicasMovedByModulo:
      numbering.before.join() === numbering.after.join()
        ? null
        : replicasMoved(movesBetween(byModulo(numbering.before, before), byModulo(numbering.after, after))),
  };
}

/** One line for each number, with the numbers below one another. `verb`: what the replicas do, such as `moved`. */
export function moveFiguresText(figures: MoveFigures, verb: string): readonly string[] {
  const { replicas, replicasMoved: moved, replicasMovedByModulo, replicasMovedMin } = figures;
  const row = (count: number, text: string): string =>
    `${String(count).padStart(String(replicas).length)} ${text}`;
  return [
    row(moved, `of ${formatCount(replicas, 'replica')} ${verb}`),
    row(replicasMovedMin, 'is the fewest that gives fair shares'),
    ...(replicasMovedByModulo === null ? [] : [row(replicasMovedByModulo, 'would move with hash mod N')]),
  ];
}
