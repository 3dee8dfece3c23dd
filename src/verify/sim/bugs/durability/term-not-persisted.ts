/** Sends messages before the term is on disk. The vote is part of the same record, so it is lost too. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class ForgetsItsTerm extends RaftCore {
  override takeEffects(): Effects<RaftMessage> {
    const effects = super.takeEffects();
    const { persist } = effects;
    return persist === null ? effects : { ...effects, persist: { ...persist, hardState: null } };
  }
}

export const termNotPersisted: PlantedBug = {
  name: 'term-not-persisted',
  title: 'a node saves its log, but not its term',
  story:
    'After a restart, a node takes the term of its last entry for the current term. It follows leaders ' +
    'that were replaced long ago, and campaigns in terms in which it has already voted.',
  source: 'Raft, Figure 2: currentTerm is persistent state on all servers',
  makeCore: () => (options, recovered) => new ForgetsItsTerm(options, recovered),
};
