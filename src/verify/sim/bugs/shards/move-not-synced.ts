/** Syncs a change of the members of a shard in the background, like a write. */
import { EntryKind } from '../../../../protocols/consensus/types.js';
import { isBarrier } from '../../../../server/replica/engines/raft/background-sync.js';
import type { PlantedBug } from '../planted-bug.js';

export const moveNotSynced: PlantedBug = {
  name: 'move-not-synced',
  title: 'without syncs, the move of a replica counts as done before it is on disk',
  story:
    'A shard has moved, so its former replica is deleted. Then the power fails, before the others have synced ' +
    'the change of the members. They start again with the old members, and count on a replica that is gone.',
  source: 'Raft, section 6: old servers may be shut down once the new configuration is committed',
  needs: { noSync: true },
  exposedBy: ['members', 'power-loss'],
  isLikelyIn: ({ faults }) => faults.some(({ target }) => target === 'moving replica'),
  shardRules: { isBarrier: (entry) => entry.kind !== EntryKind.Configuration && isBarrier(entry) },
};
