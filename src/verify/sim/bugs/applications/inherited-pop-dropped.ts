/** Ignores that an entry which a new leader does not know to be committed may have been answered already. */
import type { PlantedBug } from '../planted-bug.js';
import { rewritingCore } from './rewriting-core.js';

export const inheritedPopDropped: PlantedBug = {
  name: 'inherited-pop-dropped',
  title: 'a new leader skips the pops of its predecessor, so that no element goes to a client that has left',
  story:
    'A leader commits a pop, gives the element to the client, and fails before its followers learn of the ' +
    'commit. The next leader finds the pop at the end of its log, assumes that no one got the element, and ' +
    'keeps it. A second client pops the same element, and a job runs twice.',
  source: 'Raft, section 5.4.2 (a new leader cannot tell which entries of earlier terms are committed)',
  workload: 'all',
  makeCore: () =>
    rewritingCore((command, entry, core) => {
      const isPop = command.kind === 'single' && (command.arguments[0] ?? '').includes('POP');
      return isPop && core.role === 'leader' && entry.term < core.term ? { kind: 'clock' } : command;
    }),
};
