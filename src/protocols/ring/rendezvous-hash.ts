/**
 * Rendezvous hashing (Thaler and Ravishankar, 1998): every node gets a score for every key, and the highest
 * score wins. Balance and movement are as good as random placement allows and weights are exact, but a lookup
 * has to score every node.
 */
import { checkKey } from './check-key.js';
import { finalMix, murmur3 } from './hashes/murmur3.js';
import type { Key, NodeInput, Placement, WeightedNode } from './placement.js';
import { checkNoOptions } from './ring-options.js';
import { checkedNodes, noNodes, withNodes, withoutNodes } from './weighted-node.js';

/** Any number except 0, which is the first seed. */
const SECOND_SEED = 0x9e3779b9;

export class RendezvousHash implements Placement {
  /** Two seeds per node. With a single 32-bit seed, two of very many nodes could have the same one. */
  private readonly seeds: Uint32Array;
  private readonly hasEqualWeights: boolean;

  private constructor(readonly nodes: readonly WeightedNode[]) {
    this.seeds = Uint32Array.from(nodes.flatMap(({ name }) => [murmur3(name), murmur3(name, SECOND_SEED)]));
    this.hasEqualWeights = nodes.every(({ weight }) => weight === nodes[0]?.weight);
  }

  /** Throws the same errors as `Ring.of`. */
  static of(nodes: Iterable<NodeInput>): RendezvousHash;
  static of(nodes: Iterable<NodeInput>, surplus?: unknown): RendezvousHash {
    checkNoOptions(surplus);
    return new RendezvousHash(checkedNodes(nodes));
  }

  get tableBytes(): number {
    return this.seeds.byteLength;
  }

  lookup(key: Key): string {
    const hash = murmur3(checkKey(key));
    const winner = this.nodes[this.hasEqualWeights ? this.highest(hash) : this.highestWeighted(hash)];
    if (winner === undefined) throw noNodes();
    return winner.name;
  }

  add(...added: readonly NodeInput[]): RendezvousHash {
    return new RendezvousHash(withNodes(this.nodes, added));
  }

  remove(...names: readonly string[]): RendezvousHash {
    return new RendezvousHash(withoutNodes(this.nodes, names));
  }

  /** On a tie, the node whose name sorts first wins. */
  private highest(hash: number): number {
    const { seeds } = this;
    let [winner, best] = [-1, -1];
    for (let rank = 0; 2 * rank < seeds.length; rank += 1) {
      const score = scoreOf(hash, seeds, rank);
      if (score > best) [winner, best] = [rank, score];
    }
    return winner;
  }

  /** With `u` uniform in (0, 1), the highest `-weight / ln u` wins in proportion to the weights. */
  private highestWeighted(hash: number): number {
    const { seeds, nodes } = this;
    let [winner, best] = [-1, -1];
    for (let rank = 0; rank < nodes.length; rank += 1) {
      const uniform = (scoreOf(hash, seeds, rank) + 0.5) / 2 ** 32;
      const score = (nodes[rank]?.weight ?? 0) / -Math.log(uniform);
      if (score > best) [winner, best] = [rank, score];
    }
    return winner;
  }
}

function scoreOf(hash: number, seeds: Uint32Array, rank: number): number {
  return finalMix(finalMix(hash ^ (seeds[2 * rank] ?? 0)) ^ (seeds[2 * rank + 1] ?? 0));
}
