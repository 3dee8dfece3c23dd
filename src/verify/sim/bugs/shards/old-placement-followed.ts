/** Lets the leader of a shard act on its node's placement, even if the shard has acted on a newer one. */
import { nextChange } from '../../../../server/replica/engines/shards/moving/next-step.js';
import type { PlantedBug } from '../planted-bug.js';

export const oldPlacementFollowed: PlantedBug = {
  name: 'old-placement-followed',
  title: 'a leader that has missed the newest placement moves the replicas of its shard back',
  story:
    'A node is demoted, and a shard moves away from it. A node that has not heard of this becomes the leader of ' +
    'the shard, and moves a replica back to the demoted node, which is about to be removed for good.',
  source: 'dissertation, section 4.4 (systems that change their members by themselves)',
  shardRules: {
    nextChange: (leading, target) => {
      const { configuration } = leading;
      const isBehind = target.version < (configuration.placement?.version ?? 0);
      const forgetful = { ...leading, configuration: { ...configuration, placement: { version: 0 } } };
      return nextChange(isBehind ? forgetful : leading, target);
    },
  },
};
