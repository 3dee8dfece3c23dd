/** The cluster splits into two parts that cannot communicate. */

import type { Random } from '../../../base/random/random.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { FaultKind } from './fault.js';
import type { FaultTarget } from './planned-fault.js';

export const partition: FaultKind = {
  name: 'partition',
  summary: 'cuts the network in two, in both directions',
  draw: (random, nodes) => ({ target: drawPart(random, nodes), amount: 0 }),
  begin({ struck, network }) {
    const part = new Set(struck.map((node) => node.id));
    return network.add({
      rules: [{ type: 'cut' }],
      concerns: (from, to) => part.has(from) !== part.has(to),
    });
  },
};

/** One part of the cluster: the leader alone, or any number of nodes. */
export function drawPart(random: Random, nodes: readonly NodeId[]): FaultTarget {
  if (random.chance(0.5)) return random.pick(['leader', 'new leader']);
  return random.sample(nodes, random.integer(1, Math.max(1, nodes.length - 1)));
}
