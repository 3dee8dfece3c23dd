/** Ignores the new voters while the members change: the old ones decide alone. */
import { majorityValue } from '../../../../protocols/consensus/quorum.js';
import type { PlantedBug } from '../planted-bug.js';
import { CommitsEarly } from './commits-early.js';

class CountsOldVoters extends CommitsEarly {
  protected committedByMistake(): number {
    const { votersOutgoing } = this.configuration;
    return votersOutgoing.length === 0 ? 0 : majorityValue(votersOutgoing, (id) => this.reachedBy(id));
  }
}

export const oldMajorityDecides: PlantedBug = {
  name: 'old-majority-decides',
  title: 'while the members change, a majority of the old voters is enough to commit',
  story:
    'A cluster moves to new nodes. The old ones commit the joint configuration among themselves, the leader ' +
    'continues with the new voters alone, and the old nodes can be switched off. The new nodes never had some of ' +
    'the committed writes.',
  source: 'dissertation, section 4.3: "separate majorities from both the old and new configurations"',
  exposedBy: ['members'],
  makeCore: () => (options, recovered) => new CountsOldVoters(options, recovered),
};
