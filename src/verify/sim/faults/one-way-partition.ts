/** Messages between some nodes and the others are cut in one direction. */
import type { FaultKind } from './fault.js';
import { drawPart } from './partition.js';

export const oneWayPartition: FaultKind = {
  name: 'one-way-partition',
  summary: 'cuts the network in one direction only',
  draw: (random, nodes) => ({ target: drawPart(random, nodes), amount: random.integer(0, 1) }),
  /** `amount` 0: cuts messages from the struck nodes; 1: cuts messages to them. */
  begin({ struck, network }, amount) {
    const part = new Set(struck.map((node) => node.id));
    return network.add({
      rules: [{ type: 'cut' }],
      concerns: (from, to) =>
        part.has(from) !== part.has(to) && (amount === 0 ? part.has(from) : part.has(to)),
    });
  },
};
