/**
 * Multi-probe consistent hashing (Appleton and O'Reilly, 2015): a ring with one token per node, on which
 * every key is hashed several times. The probe with the shortest distance to a token determines the owner.
 * With `1 + 1/e` probes, the fullest node has `1 + e` times the mean. It needs very little memory, but a
 * lookup takes one search per probe.
 *
 * A node with a higher weight gets more tokens, so weights are rounded to multiples of `1 / virtualNodes`.
 */
import { checkKey } from './check-key.js';
import { finalMix, murmur3 } from './hashes/murmur3.js';
import type { Key, NodeInput, Placement, WeightedNode } from './placement.js';
import { RING_SIZE, Ring } from './ring.js';
import { checkCount, checkObject } from './ring-options.js';
import { noNodes } from './weighted-node.js';

export interface MultiProbeOptions {
  /** Defaults to 21, with which the fullest node has about 1.05 times the mean. */
  readonly probes?: number | undefined;
  /** The number of tokens for a node of weight 1. Defaults to 1. */
  readonly virtualNodes?: number | undefined;
}

const PROBES = 21;

export class MultiProbeHash implements Placement {
  private constructor(
    private readonly ring: Ring,
    private readonly probes: number,
  ) {}

  /** Throws `BAD_OPTION`, or the same errors as `Ring.of`. */
  static of(nodes: Iterable<NodeInput>, options: MultiProbeOptions = {}): MultiProbeHash {
    checkObject(options, ['probes', 'virtualNodes']);
    const { probes = PROBES, virtualNodes = 1 } = options;
    checkCount('probes', probes);
    return new MultiProbeHash(Ring.of(nodes, { hash: 'murmur3', virtualNodes }), probes);
  }

  get nodes(): readonly WeightedNode[] {
    return this.ring.nodes;
  }

  get tableBytes(): number {
    return this.ring.tableBytes;
  }

  lookup(key: Key): string {
    const { table, nodes } = this.ring;
    // The probes are an arithmetic sequence computed from two hashes, as section 3 of the paper suggests.
    let probe = murmur3(checkKey(key));
    const step = finalMix(probe ^ 0x9e3779b9) | 1;
    let nearest = RING_SIZE;
    let owner = -1;
    for (let round = 0; round < this.probes; round += 1) {
      const position = table.positionOf(probe);
      const distance = ((table.tokens[position] ?? 0) - probe) >>> 0;
      if (distance < nearest) {
        nearest = distance;
        owner = table.owners[position] ?? -1;
      }
      probe = (probe + step) >>> 0;
    }
    const name = nodes[owner]?.name;
    if (name === undefined) throw noNodes();
    return name;
  }

  add(...added: readonly NodeInput[]): MultiProbeHash {
    return new MultiProbeHash(this.ring.add(...added), this.probes);
  }

  remove(...names: readonly string[]): MultiProbeHash {
    return new MultiProbeHash(this.ring.remove(...names), this.probes);
  }
}
