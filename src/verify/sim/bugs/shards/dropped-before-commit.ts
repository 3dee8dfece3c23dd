/** Deletes a replica in the middle of its move, while the old voters still decide. */
import { hasLeft } from '../../../../server/replica/engines/shards/moving/held-replicas.js';
import type { PlantedBug } from '../planted-bug.js';

export const droppedBeforeCommit: PlantedBug = {
  name: 'dropped-before-commit',
  title: 'a node deletes its replica as soon as a move leaves it out, before the move is committed',
  story:
    'A move begins with a joint configuration, in which every decision needs a majority of the old voters, too. ' +
    'If the leader fails now and the old voters have deleted their data, the shard never elects another.',
  source: 'Raft, section 6: old servers may be shut down once the new configuration is committed',
  shardRules: {
    hasLeft: (core, news) => {
      const { voters, votersOutgoing } = core.configuration;
      return hasLeft(core, news) || (votersOutgoing.includes(core.id) && !voters.includes(core.id));
    },
  },
};
