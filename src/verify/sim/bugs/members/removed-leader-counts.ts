/** Lets a leader count itself although it is leaving the cluster. */
import { isVoter, majorityOf } from '../../../../protocols/consensus/quorum.js';
import type { PlantedBug } from '../planted-bug.js';
import { CommitsEarly } from './commits-early.js';

class CountsItself extends CommitsEarly {
  protected committedByMistake(): number {
    const { configuration, id } = this;
    if (isVoter(configuration, id)) return 0;
    const reached = [id, ...configuration.voters].map((each) => this.reachedBy(each));
    return reached.sort((a, b) => b - a)[majorityOf(configuration.voters.length) - 1] ?? 0;
  }
}

export const removedLeaderCounts: PlantedBug = {
  name: 'removed-leader-counts',
  title: 'a leader that is being removed counts itself toward the majority of the remaining voters',
  story:
    'Two voters remain when the leader is removed. One of them and the leader acknowledge the removal, the leader ' +
    'considers it committed, and its process ends. If the one node that has the entry fails, it is lost.',
  source: 'dissertation, section 4.2.2: "it replicates log entries but does not count itself in majorities"',
  exposedBy: ['members'],
  makeCore: () => (options, recovered) => new CountsItself(options, recovered),
};
