/** Sends votes that are not on disk: only the term is saved. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class ForgetsItsVote extends RaftCore {
  override takeEffects(): Effects<RaftMessage> {
    const effects = super.takeEffects();
    const { persist } = effects;
    if (persist === null || persist.hardState === null) return effects;
    return { ...effects, persist: { ...persist, hardState: { ...persist.hardState, votedFor: null } } };
  }
}

export const voteNotPersisted: PlantedBug = {
  name: 'vote-not-persisted',
  title: 'a node saves its term, but not its vote',
  story:
    'A node votes, crashes, and restarts in the same term without a record of its vote. It votes again, ' +
    'for another candidate. Two candidates then have a majority each, and both lead.',
  source:
    'Raft, Figure 2: votedFor is persistent state, "updated on stable storage before responding to RPCs"',
  exposedBy: ['crash', 'power-loss'],
  makeCore: () => (options, recovered) => new ForgetsItsVote(options, recovered),
};
