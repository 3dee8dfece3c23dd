/** Skips the comparison of terms when a candidate counts a vote. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class CountsOldVotes extends RaftCore {
  override step(message: RaftMessage): void {
    const isOld = message.type === 'requestVoteResponse' && !message.preVote && message.term < this.term;
    super.step(isOld && message.granted ? { ...message, term: this.term } : message);
  }
}

export const oldTermVoteCounted: PlantedBug = {
  name: 'old-term-vote-counted',
  title: 'a candidate counts votes that it received for an earlier term',
  story:
    'A candidate fails to win a majority in time and campaigns again in the next term. A delayed vote ' +
    'from the previous term arrives and is counted, but its sender has already voted for another ' +
    'candidate in the new term, so two nodes lead.',
  source: 'Raft, section 5.2: a vote is given "in a given term"',
  makeCore: () => (options, recovered) => new CountsOldVotes(options, recovered),
};
