/** Transfers leadership on request, which is not a fault, but a good moment for one. */
import type { FaultKind } from './fault.js';

export const transfer: FaultKind = {
  name: 'transfer',
  summary: 'asks the leader to transfer leadership',
  draw: (random, nodes) => ({
    target: random.pick(['leader', 'new leader']),
    amount: random.integer(0, nodes.length - 1),
  }),
  /** `amount` is the successor's position in the list of nodes. */
  begin({ struck, all }, amount) {
    const successor = all[amount];
    if (successor !== undefined) for (const node of struck) node.transferLeadership(successor.id);
    return () => {};
  },
};
