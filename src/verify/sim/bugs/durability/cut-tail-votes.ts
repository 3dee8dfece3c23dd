/** Lets a node vote before it has recovered, although it truncated a damaged end of its log. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { PlantedBug } from '../planted-bug.js';

export const cutTailVotes: PlantedBug = {
  name: 'cut-tail-votes',
  title: 'a node mistakes the damaged end of its log for a torn write, truncates it and votes',
  story:
    'The last write of a node was synced and acknowledged, but then its sectors went bad. The node ' +
    'mistakes it for a write that a crash left unfinished and helps elect a leader that never had it: ' +
    'the write is lost.',
  source: "Protocol-Aware Recovery for Consensus-Based Storage, FAST '18, section 2",
  exposedBy: ['damaged-tail'],
  makeCore: () => (options, recovered) =>
    new RaftCore(options, { ...recovered, lost: recovered.lost === 'disk' ? 'disk' : null }),
};
