/** What differs between two placements of shards, and why. */

import { listed } from '../../base/text/count.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import { evenHolders, fairBounds } from './even-holders.js';
import { distancesOf, type ShardPlacement } from './placement.js';
import type { ShardId } from './slots.js';
import { type Holder, Spread } from './spread.js';

/** What differs for one shard. */
export interface ShardMove {
  readonly shard: ShardId;
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
  /** One for each replica that moves between two nodes that neither join nor leave. Left out if none does. */
  readonly reasons?: readonly string[];
}

export interface HoldersChange {
  /** The nodes that hold replicas after the change. */
  readonly holders: readonly Holder[];
  /** The nodes that join or leave. */
  readonly changed: readonly NodeId[];
}

/** The placement and its nodes, before and after a change. */
export interface Relocation {
  readonly before: ShardPlacement;
  readonly after: ShardPlacement;
  readonly formerNodes: readonly NodeId[];
  readonly holders: readonly Holder[];
}

/** Only the shards whose nodes differ. */
export function movesBetween(before: ShardPlacement, after: ShardPlacement): readonly ShardMove[] {
  return after
    .map((nodes, shard) => {
      const former = before[shard] ?? [];
      const from = former.filter((node) => !nodes.includes(node));
      return { shard, from, to: nodes.filter((node) => !former.includes(node)) };
    })
    .filter(({ from, to }) => from.length + to.length > 0);
}

/** Like `movesBetween`, with reasons. A replica stays away from a nearer node only for its zone, or if one of the two nodes is at a bound of its share. */
export function explainedMoves(
  before: ShardPlacement,
  after: ShardPlacement,
  { changed, holders }: HoldersChange,
): readonly ShardMove[] {
  const distances = distancesOf(holders, after.length);
  const bounds = fairBounds(holders, after.length, after[0]?.length ?? 0);
  const spread = new Spread(holders, after[0]?.length ?? 0);
  const zoneOf = (node: NodeId): string | undefined => holders.find(({ name }) => name === node)?.zone;
  const stays = (node: NodeId): boolean => bounds.has(node) && !changed.includes(node);
  const isFull = (node: NodeId): boolean =>
    after.filter((nodes) => nodes.includes(node)).length >= (bounds.get(node)?.max ?? 0);
  const reasonFor = (shard: ShardId, from: NodeId, to: NodeId): string => {
    const held = new Set(after[shard]);
    if (!spread.hasRoom(held, from) && zoneOf(from) !== zoneOf(to))
      return `zone ${zoneOf(from)} already has ${listed([...held].filter((node) => zoneOf(node) === zoneOf(from)))}`;
    if (!spread.allows(held, to, from)) return `zone ${zoneOf(to)} would have too few replicas`;
    const preference = [...(distances[shard]?.keys() ?? [])];
    if (preference.indexOf(to) < preference.indexOf(from)) return `${to} is nearer, and no longer skipped`;
    return isFull(from) ? `${from} would have more than its share` : `${to} would have less than its share`;
  };
  return movesBetween(before, after).map((move) => {
    const [givers, takers] = [new Set(move.from.filter(stays)), new Set(move.to.filter(stays))];
    const [leaving, joining] = [move.from.length - givers.size, move.to.length - takers.size];
    const reasons: string[] = [];
    // A replica stays in its zone if it can.
    for (const from of givers) {
      const to = [...takers].find((node) => zoneOf(node) !== undefined && zoneOf(node) === zoneOf(from));
      if (to === undefined) continue;
      reasons.push(reasonFor(move.shard, from, to));
      givers.delete(from);
      takers.delete(to);
    }
    // A replica that goes to a new node, or comes from one that leaves, needs no reason.
    const unexplained = [...takers].slice(leaving);
    for (const [at, from] of [...givers].slice(joining).entries()) {
      const to = unexplained[at];
      if (to !== undefined) reasons.push(reasonFor(move.shard, from, to));
    }
    return reasons.length === 0 ? move : { ...move, reasons };
  });
}

/** A replica that is only added or only given up counts, too. */
export function replicasMoved(moves: readonly ShardMove[]): number {
  return moves.reduce((count, { from, to }) => count + Math.max(from.length, to.length), 0);
}

/** The fewest replicas that must move so that each node has its fair share: the even placement, if every replica were nearest to where it is. */
export function fewestMoves({ after, before, holders }: Relocation): number {
  const count = after[0]?.length ?? 0;
  const distances = before.map((held) => {
    const costs = holders.map(({ name }): [NodeId, number] => [name, held.includes(name) ? 0 : 1]);
    return new Map(costs.sort(([, one], [, other]) => one - other));
  });
  return replicasMoved(movesBetween(before, evenHolders(distances, count, holders)));
}
