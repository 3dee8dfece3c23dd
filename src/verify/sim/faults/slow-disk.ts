/** Disk operations are slow, or hang. */
import { drawTarget, type FaultKind } from './fault.js';

export const slowDisk: FaultKind = {
  name: 'slow-disk',
  summary: 'makes disks slow, up to hanging for seconds',
  draw: (random, nodes) => ({ target: drawTarget(random, nodes), amount: random.pick([20, 200, 3_000]) }),
  /** `amount` is the maximum latency of an operation in milliseconds. */
  begin({ struck }, amount) {
    for (const node of struck) node.diskLatencyMsMax = amount;
    return () => {
      for (const node of struck) node.diskLatencyMsMax = null;
    };
  },
};
