/** Counts the acknowledgements of learners like those of voters. */
import { isJoint } from '../../../../protocols/consensus/member-change.js';
import { majorityOf } from '../../../../protocols/consensus/quorum.js';
import type { PlantedBug } from '../planted-bug.js';
import { CommitsEarly } from './commits-early.js';

class CountsLearners extends CommitsEarly {
  protected committedByMistake(): number {
    const { configuration } = this;
    if (isJoint(configuration)) return 0;
    const { learners, voters } = configuration;
    const reached = [...voters, ...learners].map((id) => this.reachedBy(id));
    return reached.sort((a, b) => b - a)[majorityOf(voters.length) - 1] ?? 0;
  }
}

export const learnerCounted: PlantedBug = {
  name: 'learner-counted',
  title: 'a leader counts learners toward the majority of the voters',
  story:
    'A leader and a new learner have a write, but none of the other voters. The leader answers the client and ' +
    'crashes. The other voters elect a leader without the learner, which has no vote, and the write is lost.',
  source:
    'dissertation, section 4.2.1: a new server "is not yet counted towards majorities for voting or commitment purposes"',
  exposedBy: ['members'],
  makeCore: () => (options, recovered) => new CountsLearners(options, recovered),
};
