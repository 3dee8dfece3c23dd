/** Does not count the node itself when it computes the size of a majority. */
import { votersOf } from '../../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { campaign } from '../../../../protocols/raft/election.js';
import { commitTo } from '../../../../protocols/raft/replication/commit.js';
import { appendNoop } from '../../../../protocols/raft/replication/proposals.js';
import { becomeLeader } from '../../../../protocols/raft/roles.js';
import type { PlantedBug } from '../planted-bug.js';
import { RecountingCore } from '../recounting-core.js';

class CountsTheOthers extends RecountingCore {
  protected override count(): void {
    if (this.role === 'candidate') this.countVotes();
    else if (this.role === 'leader') this.countAcknowledgements();
  }

  /** Half of the other nodes plus this one: correct for 3 and 5 nodes, one too few for 2, 4 and 6. */
  private isEnough(holds: (voter: NodeId) => boolean): boolean {
    const { state } = this;
    const others = votersOf(state.configuration).filter((voter) => voter !== state.id);
    return holds(state.id) && others.filter(holds).length >= Math.floor(others.length / 2);
  }

  private countVotes(): void {
    const { state } = this;
    const { campaign: current } = state;
    if (current === null || !this.isEnough((voter) => current.votesGranted.get(voter) === true)) return;
    if (current.preVote) {
      campaign(state, false, current.leadershipTransfer);
      return;
    }
    becomeLeader(state);
    appendNoop(state);
  }

  private countAcknowledgements(): void {
    const { state } = this;
    for (let index = state.log.lastIndex; index > state.commitIndex; index -= 1) {
      if (state.log.termAt(index) !== state.currentTerm) return;
      if (!this.isEnough((voter) => this.reachedBy(voter) >= index)) continue;
      commitTo(state, index);
      state.sendsDue = true;
    }
  }
}

export const majorityOfOthers: PlantedBug = {
  name: 'majority-of-others',
  title: 'a majority is computed from the number of other nodes, without the node itself',
  story:
    'Half of the other nodes plus the node itself: with three or five nodes that is a majority, and ' +
    'every test passes. With four nodes it is only two, and when the network splits in half, each half ' +
    'elects a leader and commits its own writes.',
  source: 'Raft, section 5.2: "votes from a majority of the servers in the full cluster"',
  makeCore: () => (options, recovered) => new CountsTheOthers(options, recovered),
};
