/** Puts a configuration in force when it is committed, not when it is appended. */
import type { Configuration } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { RaftOptions, RecoveredState } from '../../../../protocols/raft/options.js';
import { adoptConfiguration } from '../../../../protocols/raft/roles.js';
import type { PlantedBug } from '../planted-bug.js';

class WaitsForCommit extends RaftCore {
  private adopted: Configuration;

  constructor(options: RaftOptions, recovered: RecoveredState) {
    super(options, recovered);
    const { state } = this;
    Object.defineProperty(state, 'configuration', { get: () => state.configurations.at(state.commitIndex) });
    this.adopted = state.configuration;
  }

  override step(message: RaftMessage): void {
    super.step(message);
    this.adoptCommitted();
  }

  override persisted(sequence: number): void {
    super.persisted(sequence);
    this.adoptCommitted();
  }

  private adoptCommitted(): void {
    const { configuration } = this.state;
    if (configuration === this.adopted) return;
    this.adopted = configuration;
    adoptConfiguration(this.state);
  }
}

export const configurationAtCommit: PlantedBug = {
  name: 'configuration-at-commit',
  title: 'a configuration is in force only once it is committed, not as soon as it is in the log',
  story:
    'Nodes learn at different times that an entry is committed. So some still elect a leader among the old voters ' +
    'while the new ones already have another, and both lead the same term.',
  source:
    'dissertation, section 4.1: "a server always uses the latest configuration in its log, regardless of whether the entry is committed"',
  exposedBy: ['members'],
  makeCore: () => (options, recovered) => new WaitsForCommit(options, recovered),
};
