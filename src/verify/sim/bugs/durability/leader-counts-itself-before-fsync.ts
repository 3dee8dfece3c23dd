/** Lets a leader count itself for entries that are not yet on its own disk. */
import type { Effects } from '../../../../protocols/consensus/effects.js';
import { quorumValue } from '../../../../protocols/consensus/quorum.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { commitTo } from '../../../../protocols/raft/replication/commit.js';
import type { PlantedBug } from '../planted-bug.js';

class CountsItselfAtOnce extends RaftCore {
  override takeEffects(): Effects<RaftMessage> {
    if (this.role === 'leader') this.count();
    return super.takeEffects();
  }

  private count(): void {
    const { state } = this;
    const index = quorumValue(state.configuration, (voter) => {
      return voter === state.id ? state.log.lastIndex : (state.progress.get(voter)?.matchIndex ?? 0);
    });
    if (index <= state.commitIndex || state.log.termAt(index) !== state.currentTerm) return;
    commitTo(state, index);
    state.sendsDue = true;
  }
}

export const leaderCountsItselfBeforeFsync: PlantedBug = {
  name: 'leader-counts-itself-before-fsync',
  title: 'a leader counts itself toward the majority before an entry is on its own disk',
  story:
    'A leader may replicate an entry while it is still writing it to disk, but here it also counts ' +
    'itself toward the majority. It answers the client and crashes. The entry is on one disk too few ' +
    '(in a single-node cluster, on none), and the acknowledged write is lost.',
  source: 'dissertation, section 10.2.1; etcd #14370',
  makeCore: () => (options, recovered) => new CountsItselfAtOnce(options, recovered),
};
