/** Ignores that only entries of the current term are committed by counting replicas, as in Figure 8. */
import { quorumValue } from '../../../../protocols/consensus/quorum.js';
import { commitTo } from '../../../../protocols/raft/replication/commit.js';
import type { PlantedBug } from '../planted-bug.js';
import { RecountingCore } from '../recounting-core.js';

class CommitsOldTerms extends RecountingCore {
  protected override count(): void {
    const { state } = this;
    if (state.role !== 'leader') return;
    const index = quorumValue(state.configuration, (voter) => this.reachedBy(voter));
    if (index <= state.commitIndex) return;
    commitTo(state, index);
    state.sendsDue = true;
  }
}

export const commitOldTerm: PlantedBug = {
  name: 'commit-old-term',
  title: 'a new leader commits entries of earlier terms as soon as a majority has them',
  story:
    'A leader replicates an entry of an earlier term to a majority, considers it committed, and ' +
    'crashes. Another node, whose last entry has a later term, can still win the election and overwrite ' +
    'that entry: a committed entry is lost.',
  source: 'Raft, section 5.4.2 and Figure 8',
  makeCore: () => (options, recovered) => new CommitsOldTerms(options, recovered),
};
