/** Links hold back all messages and deliver them later. */
import type { FaultKind } from './fault.js';
import { drawPart } from './partition.js';

export const cloggedLink: FaultKind = {
  name: 'clogged-link',
  summary: 'holds back messages from or to some nodes and delivers them later',
  draw: (random, nodes) => ({ target: drawPart(random, nodes), amount: random.integer(0, 2) }),
  /** `amount` 0: messages from the struck nodes; 1: messages to them; 2: both. */
  begin({ struck, network }, amount) {
    const part = new Set(struck.map((node) => node.id));
    return network.add({
      clogged: true,
      concerns: (from, to) => (amount !== 1 && part.has(from)) || (amount !== 0 && part.has(to)),
    });
  },
};
