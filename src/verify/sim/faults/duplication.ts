/** Protocol messages arrive twice. */
import type { FaultKind } from './fault.js';

export const duplication: FaultKind = {
  name: 'duplication',
  summary: 'delivers protocol messages twice',
  draw: (random, nodes) => ({ target: nodes, amount: random.pick([0.1, 0.5, 0.9]) }),
  /** `amount` is the probability. */
  begin({ network }, amount) {
    return network.add({ rules: [{ type: 'duplicate', probability: amount }], concerns: () => true });
  },
};
