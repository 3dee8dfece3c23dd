/** Every action of a process is delayed, as on an overloaded machine. */
import { drawTarget, type FaultKind } from './fault.js';

export const slowNode: FaultKind = {
  name: 'slow-node',
  summary: 'delays every action of some nodes, as on an overloaded machine',
  draw: (random, nodes) => ({ target: drawTarget(random, nodes), amount: random.pick([5, 30, 100]) }),
  /** `amount` is the delay in milliseconds. */
  begin({ struck }, amount) {
    for (const node of struck) node.slownessMs = amount;
    return () => {
      for (const node of struck) node.slownessMs = 0;
    };
  },
};
