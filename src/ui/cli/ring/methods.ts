/** The methods that `ring compare` measures. */
import {
  BoundedLoads,
  HASH_NAMES,
  JumpHash,
  type Key,
  MaglevHash,
  MultiProbeHash,
  type Placement,
  RendezvousHash,
  Ring,
} from '../../../protocols/ring/index.js';
import type { NamedNode } from './node-names.js';

/** The part of a placement that is measured. */
export type Candidate = Pick<Placement, 'tableBytes' | 'lookup'> & {
  add(node: NamedNode): Candidate;
  remove(name: string): Candidate;
};

export interface Method {
  readonly name: string;
  /** A lookup computes a score for every node, so fewer keys are measured with many nodes. */
  readonly scoresAllNodes: boolean;
  /** Throws a `RingError` if the method does not support these nodes. */
  build(nodes: readonly NamedNode[]): Candidate;
}

/** For bounded loads: no node exceeds 1.1 times its fair share. */
const EXCESS = 0.1;

/** `virtualNodes`: for the rings; undefined uses their defaults. */
export function methodsToCompare(virtualNodes: number | undefined): readonly Method[] {
  const method = (name: string, build: Method['build'], scoresAllNodes = false): Method => ({
    name,
    build,
    scoresAllNodes,
  });
  return [
    ...HASH_NAMES.map((hash) => method(`ring ${hash}`, (nodes) => Ring.of(nodes, { hash, virtualNodes }))),
    method('ring, bounded loads', (nodes) => new BoundedCandidate(Ring.of(nodes, { virtualNodes }))),
    method('multi-probe', (nodes) => MultiProbeHash.of(nodes)),
    method('jump', (nodes) => JumpHash.of(nodes)),
    method('rendezvous', (nodes) => RendezvousHash.of(nodes), true),
    method('maglev', (nodes) => MaglevHash.of(nodes)),
  ];
}

/** Each lookup places another key. */
class BoundedCandidate implements Candidate {
  private readonly loads: BoundedLoads;

  constructor(private readonly ring: Ring) {
    this.loads = new BoundedLoads(ring, EXCESS);
  }

  get tableBytes(): number {
    return this.ring.tableBytes;
  }

  lookup(key: Key): string {
    return this.loads.assign(key);
  }

  add(node: NamedNode): Candidate {
    return new BoundedCandidate(this.ring.add(node));
  }

  remove(name: string): Candidate {
    return new BoundedCandidate(this.ring.remove(name));
  }
}
