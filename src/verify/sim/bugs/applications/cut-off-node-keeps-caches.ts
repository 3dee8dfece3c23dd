/** Takes the silence of a node's feed for a sign that nothing has changed. */
import type { PlantedBug } from '../planted-bug.js';

export const cutOffNodeKeepsCaches: PlantedBug = {
  name: 'cut-off-node-keeps-caches',
  title: 'a node lets its clients keep their caches without asking a majority whether it is current',
  story:
    'A partition separates a node from the majority, which goes on to change a key. The node applies nothing, so it ' +
    'has nothing to invalidate. Its clients still reach it, and read the old value from their caches for as long as ' +
    'the partition lasts.',
  source: 'Raft dissertation, section 6.4 (a node must confirm that its state is current)',
  workload: 'cache',
  wrapTracked: (engine) => ({
    answeringIndex: null,
    hasOwnLog: engine.hasOwnLog,
    changes: engine.changes,
    shards: engine.shards,
    read: (command, _consistency, answer) => engine.read(command, 'stale', answer),
  }),
};
