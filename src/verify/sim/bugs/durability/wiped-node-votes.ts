/** Lets a node that lost its disk count toward quorums before it has recovered. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { PlantedBug } from '../planted-bug.js';

export const wipedNodeVotes: PlantedBug = {
  name: 'wiped-node-votes',
  title: 'a node that lost its disk votes and acknowledges as if it were new',
  story:
    'Two of three nodes acknowledge a write. One of them loses its disk, and the other goes down. The ' +
    'empty node votes for the third, which never had the write: it is elected, and the write is lost.',
  source: 'Viewstamped Replication Revisited, section 4.3 (recovery)',
  exposedBy: ['lost-disk'],
  makeCore: () => (options, recovered) =>
    new RaftCore(options, { ...recovered, lost: recovered.lost === 'disk' ? null : recovered.lost }),
};
