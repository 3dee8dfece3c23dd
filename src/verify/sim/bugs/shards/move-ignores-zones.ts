/** Moves the replicas of a shard as if the cluster had no zones. Where they end is still right. */
import { nextChange } from '../../../../server/replica/engines/shards/moving/next-step.js';
import type { PlantedBug } from '../planted-bug.js';

export const moveIgnoresZones: PlantedBug = {
  name: 'move-ignores-zones',
  title: 'a move swaps any old replica for a new one, whatever their zones',
  story:
    'A shard has a replica in each of three zones, and the one in zone a is to move to another node there. The new replica ' +
    'gets its vote while the old one still has its own. If zone a fails now, the shard has no majority.',
  source: 'Dynamo, section 4.6: the nodes of a preference list are spread over data centers',
  needs: { zones: 'a,b,c' },
  exposedBy: ['members'],
  shardRules: { nextChange: (leading, { nodes, version }) => nextChange(leading, { nodes, version }) },
};
