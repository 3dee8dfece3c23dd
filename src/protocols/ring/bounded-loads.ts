/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, 2016). A key goes to the first
 * node in its preference list that is not full. With `m` keys, a node whose fair share is `s` is full at
 * `ceil((1 + e) * m * s)` keys, so no node ever has more than `1 + e` times its share, rounded up.
 *
 * This class counts keys but does not remember them. Releasing keys lowers the bound, possibly below what a
 * node already has. Nothing is moved away from such a node, but it gets no new keys until it is below the
 * bound again.
 */
import { describe } from './check-key.js';
import type { Key } from './placement.js';
import { checkRing, type Ring } from './ring.js';
import { RingError } from './ring-error.js';
import { checkName, noNodes, totalWeight } from './weighted-node.js';

/** Corrects the rounding error in a bound that should be a whole number: 1.1 * 100 / 10 is 11, not 12. */
const ROUNDING = 1 - 2 ** -50;

export class BoundedLoads {
  private readonly loads = new Map<string, number>();
  private readonly weights: ReadonlyMap<string, number>;
  private readonly totalWeight: number;
  private count = 0;

  /** `excess` is the paper's e, above 0: 0.25 lets a node have 1.25 times its share. Throws `BAD_OPTION`. */
  constructor(
    readonly ring: Ring,
    readonly excess: number,
  ) {
    checkRing(ring);
    if (typeof excess !== 'number' || !Number.isFinite(excess) || excess <= 0) {
      throw new RingError('BAD_OPTION', `Expected an excess above 0, such as 0.25; got ${describe(excess)}.`);
    }
    if (ring.nodes.length === 0) throw noNodes();
    // With ketama, a node may have no tokens. It can own no keys, so it has no fair share either.
    const able = ring.nodes.filter((_, rank) => ring.tokenCounts[rank] !== 0);
    this.totalWeight = totalWeight(able);
    this.weights = new Map(able.map(({ name, weight }) => [name, weight]));
  }

  /** The number of keys that are assigned and not released. */
  get total(): number {
    return this.count;
  }

  /** The number of keys that a node has. Throws `UNKNOWN_NODE` if the node does not exist or has no token. */
  loadOf(name: string): number {
    this.weightOf(name);
    return this.loads.get(name) ?? 0;
  }

  /** The number of keys that a node can have while `total` keys are assigned. Throws like `loadOf`. */
  capacityOf(name: string, total = this.count): number {
    if (typeof total !== 'number' || !(total >= 0)) {
      throw new RingError('BAD_OPTION', `Expected a total of 0 or more; got ${describe(total)}.`);
    }
    const bound = ((1 + this.excess) * total * this.weightOf(name)) / this.totalWeight;
    return Math.ceil(bound * ROUNDING);
  }

  /** Assigns the key to a node and counts it. Assigning the same key twice counts twice. */
  assign(key: Key): string {
    const total = this.count + 1;
    for (const name of this.ring.preference(this.ring.hashOf(key))) {
      const load = this.loads.get(name) ?? 0;
      if (load >= this.capacityOf(name, total)) continue;
      this.loads.set(name, load + 1);
      this.count = total;
      return name;
    }
    // The capacities add up to more than the number of keys, so there is always a node with room.
    throw new Error('every node of the ring is full');
  }

  /** Releases one key of a node. Throws `UNKNOWN_NODE`, or `BAD_OPTION` if the node has no keys. */
  release(name: string): void {
    const load = this.loadOf(name);
    if (load === 0) throw new RingError('BAD_OPTION', `Node "${name}" has no keys to release.`);
    this.loads.set(name, load - 1);
    this.count -= 1;
  }

  private weightOf(name: string): number {
    const weight = this.weights.get(name);
    if (weight === undefined) checkName(name);
    if (weight === undefined) throw new RingError('UNKNOWN_NODE', `Unknown node "${name}".`);
    return weight;
  }
}
