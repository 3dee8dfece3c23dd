/** What moves between two rings. The result is exact: it compares the arcs that have different owners. */
import type { WeightedNode } from './placement.js';
import { type Arc, checkRing, RING_SIZE, type Ring } from './ring.js';
import { RingError } from './ring-error.js';
import { byName, noNodes, totalWeight } from './weighted-node.js';

export interface Move {
  readonly from: string;
  readonly to: string;
  /** The number of places, out of 2^32. */
  readonly length: number;
  readonly fraction: number;
}

export interface Movement {
  /** Sorted by `from`, then by `to`. Empty if no key moves. */
  readonly moves: readonly Move[];
  /** The fraction of all places that change owner. */
  readonly moved: number;
  /**
   * The smallest fraction that has to move to give each node its share in the second ring. A ring that only
   * gains nodes, or only loses nodes, moves exactly this much.
   */
  readonly minimum: number;
  /** The same as `minimum`, for rings whose shares match the weights exactly. */
  readonly fairMinimum: number;
}

/** Throws `DIFFERENT_HASH` if the rings hash keys differently, and `NO_NODES` if one of them is empty. */
export function movementBetween(before: Ring, after: Ring): Movement {
  checkRing(before);
  checkRing(after);
  if (before.hash !== after.hash) {
    throw new RingError(
      'DIFFERENT_HASH',
      `Cannot compare rings with different hashes (${before.hash} and ${after.hash}).`,
    );
  }
  if (before.nodes.length === 0 || after.nodes.length === 0) throw noNodes();
  const flows = new Flows();
  for (const { from, to, length } of overlaps(before, after)) flows.add(from, to, length);
  return {
    moves: flows.moves(),
    moved: flows.movedLength / RING_SIZE,
    minimum: flows.netLength() / RING_SIZE,
    fairMinimum: fairMinimum(before.nodes, after.nodes),
  };
}

interface Overlap {
  readonly from: string;
  readonly to: string;
  readonly length: number;
}

/** The pieces of the ring that have a single owner in each ring. Together they cover the whole ring. */
function* overlaps(before: Ring, after: Ring): Generator<Overlap, void, undefined> {
  const [one, other] = [segments(before), segments(after)];
  let [left, right] = [one.next(), other.next()];
  let start = 0;
  while (left.done !== true && right.done !== true) {
    const end = Math.min(left.value.end, right.value.end);
    yield { from: left.value.owner, to: right.value.owner, length: end - start };
    start = end;
    if (left.value.end === end) left = one.next();
    if (right.value.end === end) right = other.next();
  }
}

interface Segment {
  /** The place after the segment's last one. A segment starts where the previous one ends. */
  readonly end: number;
  readonly owner: string;
}

/** The arcs from place 0 to the last place. The arc that wraps around is split in two. */
function* segments(ring: Ring): Generator<Segment, void, undefined> {
  let first: Arc | null = null;
  let end = 0;
  for (const arc of ring.arcs()) {
    first ??= arc;
    end = arc.token + 1;
    yield { end, owner: arc.owner };
  }
  if (first !== null && end < RING_SIZE) yield { end: RING_SIZE, owner: first.owner };
}

/** How many places move between each pair of nodes. */
class Flows {
  movedLength = 0;
  private readonly lengths = new Map<string, Map<string, number>>();

  add(from: string, to: string, length: number): void {
    if (from === to) return;
    this.movedLength += length;
    const targets = this.lengths.get(from) ?? new Map<string, number>();
    this.lengths.set(from, targets);
    targets.set(to, (targets.get(to) ?? 0) + length);
  }

  moves(): readonly Move[] {
    const moves = [...this.lengths].flatMap(([from, targets]) =>
      Array.from(targets, ([to, length]) => ({ from, to, length, fraction: length / RING_SIZE })),
    );
    return moves.sort(
      (one, other) =>
        byName({ name: one.from }, { name: other.from }) || byName({ name: one.to }, { name: other.to }),
    );
  }

  /** The sum of the net gains of all nodes that gain places. */
  netLength(): number {
    const net = new Map<string, number>();
    for (const [from, targets] of this.lengths) {
      for (const [to, length] of targets) {
        net.set(from, (net.get(from) ?? 0) - length);
        net.set(to, (net.get(to) ?? 0) + length);
      }
    }
    return [...net.values()].reduce((sum, gain) => sum + Math.max(0, gain), 0);
  }
}

/** The sum of the increases in the nodes' fair shares. */
function fairMinimum(before: readonly WeightedNode[], after: readonly WeightedNode[]): number {
  const [totalBefore, totalAfter] = [totalWeight(before), totalWeight(after)];
  const weightBefore = new Map(before.map(({ name, weight }) => [name, weight]));
  return after.reduce((sum, { name, weight }) => {
    const growth = weight / totalAfter - (weightBefore.get(name) ?? 0) / totalBefore;
    return sum + Math.max(0, growth);
  }, 0);
}
