/** A disk is full: the node has to stop rather than continue without writing. */
import { drawTarget, type FaultKind } from './fault.js';

export const fullDisk: FaultKind = {
  name: 'full-disk',
  summary: 'fills disks, so writes fail; the node stops and is restarted',
  draw: (random, nodes) => ({ target: drawTarget(random, nodes), amount: 0 }),
  begin({ struck }) {
    for (const node of struck) node.diskError = 'ENOSPC: no space left on device';
    return () => {
      for (const node of struck) {
        node.diskError = null;
        node.start();
      }
    };
  },
};
