/** Lets a follower commit beyond the entries that the leader's message has verified. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { commitTo } from '../../../../protocols/raft/replication/commit.js';
import type { PlantedBug } from '../planted-bug.js';

class CommitsUnverified extends RaftCore {
  override step(message: RaftMessage): void {
    const { state } = this;
    const isAccepted =
      message.type === 'appendEntries' &&
      message.to === this.id &&
      message.term >= this.term &&
      state.installing === null &&
      this.termAt(message.prevLogIndex) === message.prevLogTerm;
    super.step(message);
    if (isAccepted) commitTo(state, Math.min(message.leaderCommit, state.log.lastIndex));
  }
}

export const commitBeyondVerified: PlantedBug = {
  name: 'commit-beyond-verified',
  title: 'a follower commits up to the end of its log, not up to the last entry that the leader verified',
  story:
    'A follower has uncommitted entries of an old leader. A heartbeat of the new leader matches at an ' +
    'earlier entry, but carries a higher commit index. The follower mistakes its own entries for the ' +
    'committed ones and applies them.',
  source: 'Raft, Figure 2, AppendEntries rule 5: "min(leaderCommit, index of last new entry)"',
  makeCore: () => (options, recovered) => new CommitsUnverified(options, recovered),
};
