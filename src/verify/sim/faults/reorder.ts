/** Message latencies vary so much that messages overtake each other. */
import type { FaultKind } from './fault.js';

export const reorder: FaultKind = {
  name: 'reorder',
  summary: 'delays each message by a random time, so that messages overtake each other',
  draw: (random, nodes) => ({ target: nodes, amount: random.pick([20, 100, 500, 2_000]) }),
  /** `amount` is the longest delay in milliseconds. */
  begin({ network }, amount) {
    return network.add({ rules: [{ type: 'reorder', withinMs: amount }], concerns: () => true });
  },
};
