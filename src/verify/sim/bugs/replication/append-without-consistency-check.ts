/** Skips the comparison of terms at prevLogIndex: any entry at that index will do. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class ComparesNoTerms extends RaftCore {
  override step(message: RaftMessage): void {
    if (message.type !== 'appendEntries') {
      super.step(message);
      return;
    }
    const { prevLogIndex, prevLogTerm } = message;
    super.step({ ...message, prevLogTerm: this.termAt(prevLogIndex) ?? prevLogTerm });
  }
}

export const appendWithoutConsistencyCheck: PlantedBug = {
  name: 'append-without-consistency-check',
  title: 'a follower appends entries without comparing the term of the preceding entry',
  story:
    'A follower keeps an entry that was never committed and appends the entries of a new leader after ' +
    "it. Its log is now as long as the leader's, so the leader counts it as matching. The follower " +
    'applies a write that no other node has, and misses one that all others have.',
  source: 'Raft, section 5.3 and Figure 2, AppendEntries rule 2',
  makeCore: () => (options, recovered) => new ComparesNoTerms(options, recovered),
};
