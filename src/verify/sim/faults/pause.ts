/** Processes are paused and resumed later, as by SIGSTOP or a sleeping machine. */
import { drawTarget, type FaultKind } from './fault.js';

export const pause: FaultKind = {
  name: 'pause',
  summary: 'pauses processes for a while, as a debugger or a sleeping machine would',
  draw: (random, nodes) => ({ target: drawTarget(random, nodes), amount: 0 }),
  begin({ struck }) {
    for (const node of struck) node.pause();
    return () => {
      for (const node of struck) node.resume();
    };
  },
};
