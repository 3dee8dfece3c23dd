/** Lets an acceptor answer before it has recovered, although it truncated a damaged end of its log. */
import { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { PlantedBug } from '../planted-bug.js';

export const cutTailAnswers: PlantedBug = {
  name: 'cut-tail-answers',
  title: 'an acceptor mistakes the damaged end of its log for a torn write, truncates it and answers',
  story:
    'The last write of an acceptor was synced and acknowledged, but then its sectors went bad. The ' +
    'acceptor mistakes it for a write that a crash left unfinished, and answers as if it had never ' +
    'promised or accepted it. Together with an acceptor that was unreachable, it forms a majority ' +
    'without a value that was chosen.',
  source:
    "Paxos Made Simple, section 2.5; Protocol-Aware Recovery for Consensus-Based Storage, FAST '18, section 2",
  exposedBy: ['damaged-tail'],
  makePaxosCore: (options, recovered) => new PaxosCore({ ...options, isRecovering: false }, recovered),
};
