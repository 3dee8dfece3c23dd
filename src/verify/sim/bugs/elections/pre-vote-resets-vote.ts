/** Ignores that PreVote must not change state: a node forgets its vote when it starts a pre-vote. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import type { HardState } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class ForgetsItsVoteOnPreVote extends RaftCore {
  private written: HardState | null = null;

  override tick(): void {
    const before = this.state.campaign;
    super.tick();
    const { campaign } = this.state;
    if (campaign !== before && campaign?.preVote === true) this.state.votedFor = null;
  }

  /** The first vote of a term stays on disk: the log would reject a second one. */
  override takeEffects(): Effects<RaftMessage> {
    const effects = super.takeEffects();
    const { persist } = effects;
    if (persist === null || persist.hardState === null) return effects;
    const { written } = this;
    const isSecond = written?.currentTerm === persist.hardState.currentTerm && written.votedFor !== null;
    if (!isSecond) this.written = persist.hardState;
    return isSecond ? { ...effects, persist: { ...persist, hardState: null } } : effects;
  }
}

export const preVoteResetsVote: PlantedBug = {
  name: 'pre-vote-resets-vote',
  title: 'a node forgets its vote when it starts a pre-vote',
  story:
    'A node has voted, times out, and starts a pre-vote to find out whether it could win. This should ' +
    'not change any state, but the node forgets its vote. When another candidate of the same term ' +
    'requests it, the node votes a second time, and one term may get two leaders.',
  source: 'dissertation, section 9.6; canonical/raft #196',
  makeCore: () => (options, recovered) => new ForgetsItsVoteOnPreVote(options, recovered),
};
