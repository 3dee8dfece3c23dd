/** Lets a new leader serve reads before it has committed an entry of its own term. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { answerConfirmedReads } from '../../../../protocols/raft/reads/reads.js';
import type { PlantedBug } from '../planted-bug.js';

class ReadsTooEarly extends RaftCore {
  override takeEffects(): Effects<RaftMessage> {
    this.beginEarlyRound();
    return super.takeEffects();
  }

  /** Does what the core does for reads only after it has committed an entry of its term. */
  private beginEarlyRound(): void {
    const { state } = this;
    const { reads } = state;
    if (state.role !== 'leader' || state.committedInTerm || reads.waiting.length === 0) return;
    reads.round += 1;
    reads.rounds.push({ round: reads.round, index: state.commitIndex, requests: reads.waiting });
    reads.waiting = [];
    for (const progress of state.progress.values()) progress.heartbeatDue = true;
    answerConfirmedReads(state);
  }
}

export const readIndexBeforeFirstCommit: PlantedBug = {
  name: 'read-index-before-first-commit',
  title: 'a new leader serves reads before it has committed an entry of its own term',
  story:
    'A new leader has every committed entry in its log, but does not know yet how far they are ' +
    'committed. It uses its outdated commit index as the read index and misses writes that its ' +
    'predecessor has acknowledged.',
  source: 'dissertation, section 6.4, step 1; etcd #7331',
  makeCore: () => (options, recovered) => new ReadsTooEarly(options, recovered),
};
