/** The acceptors of a configuration. Sets of them are bits of an integer, because rounds are counted all the time. */
import { majorityOf, votersOf } from '../consensus/quorum.js';
import type { Configuration, NodeId } from '../consensus/types.js';

/** Sets of nodes are stored as bits of a 32-bit integer. */
export const VOTERS_MAX = 31;

export class Voters {
  /** Each voter once; in a joint configuration, those of both sets. */
  readonly nodes: readonly NodeId[];
  readonly all: number;
  private readonly sets: readonly { readonly bits: number; readonly majority: number }[];

  constructor(configuration: Configuration) {
    this.nodes = votersOf(configuration);
    this.all = 2 ** this.nodes.length - 1;
    this.sets = [configuration.voters, configuration.votersOutgoing]
      .filter((set) => set.length > 0)
      .map((set) => ({ bits: this.bitsOf(set), majority: majorityOf(set.length) }));
  }

  /** 0 for any other node, so that it does not count. */
  bitOf(node: NodeId): number {
    const place = this.nodes.indexOf(node);
    return place === -1 ? 0 : 1 << place;
  }

  bitsOf(nodes: Iterable<NodeId>): number {
    let bits = 0;
    for (const node of nodes) bits |= this.bitOf(node);
    return bits;
  }

  /** In a joint configuration, a quorum is a majority of the old and of the new voters (dissertation, section 4.3). */
  isQuorum(bits: number): boolean {
    for (const set of this.sets) if (countBits(bits & set.bits) < set.majority) return false;
    return this.sets.length > 0;
  }

  /** Whether these are a majority of the new voters in a joint configuration, whatever the old ones say. */
  isIncomingMajority(bits: number): boolean {
    const [incoming] = this.sets;
    return incoming !== undefined && countBits(bits & incoming.bits) >= incoming.majority;
  }
}

function countBits(bits: number): number {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count += 1;
  return count;
}
