/** The interface of faults, which are drawn before the run, and begin and end at planned times. */

import type { Random } from '../../../base/random/random.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Network } from '../network.js';
import type { Operator } from '../operator.js';
import type { SimulatedNode } from '../simulated-node.js';
import type { DrawnFault, FaultTarget } from './planned-fault.js';

/** The parts of the simulation that a fault may change. */
interface FaultWorld {
  /** The struck nodes; at least one. */
  readonly struck: readonly SimulatedNode[];
  readonly all: readonly SimulatedNode[];
  readonly network: Network;
  readonly operator: Operator;
  readonly random: Random;
}

export interface FaultKind {
  readonly name: string;
  /** What the fault does, in one line. */
  readonly summary: string;
  draw(random: Random, nodes: readonly NodeId[]): DrawnFault;
  /** Returns a function that ends the fault. */
  begin(world: FaultWorld, amount: number): () => void;
}

/** Usually one node, often the leader, sometimes several. */
export function drawTarget(random: Random, nodes: readonly NodeId[]): FaultTarget {
  if (random.chance(0.5)) return random.pick(['leader', 'new leader']);
  const count = random.chance(0.7) ? 1 : random.integer(1, nodes.length);
  return random.sample(nodes, count);
}
