/** Processes are killed and restarted later. The page cache survives. */
import { drawTarget, type FaultKind } from './fault.js';

export const crash: FaultKind = {
  name: 'crash',
  summary: 'kills processes and restarts them; unsynced writes survive',
  draw: (random, nodes) => ({ target: drawTarget(random, nodes), amount: 0 }),
  begin({ struck }) {
    for (const node of struck) node.kill();
    return () => {
      for (const node of struck) node.start();
    };
  },
};
