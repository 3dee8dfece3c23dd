/** Lets a candidate count votes by the configuration that its machine has applied. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftOptions, RecoveredState } from '../../../../protocols/raft/options.js';
import type { PlantedBug } from '../planted-bug.js';

class CountsByApplied extends RaftCore {
  constructor(options: RaftOptions, recovered: RecoveredState) {
    super(options, recovered);
    const { state } = this;
    Object.defineProperty(state, 'configuration', {
      get: () => {
        const { appliedIndex, configurations, role } = state;
        return role === 'candidate' ? configurations.at(appliedIndex) : configurations.current;
      },
    });
  }
}

export const campaignWithAppliedConfiguration: PlantedBug = {
  name: 'campaign-with-applied-configuration',
  title: 'a candidate counts votes by the configuration it has applied, though its log has a newer one',
  story:
    'A node restarts and has not applied its log yet. It starts an election among the voters of long ago, and wins, ' +
    'while the present voters have a leader of their own. Here a configuration is in force as soon as it is in the ' +
    'log, so it is harmless to start an election before applying it; in etcd it was in force only once applied.',
  source: 'etcd #7280 and #12133',
  exposedBy: ['members'],
  makeCore: () => (options, recovered) => new CountsByApplied(options, recovered),
};
