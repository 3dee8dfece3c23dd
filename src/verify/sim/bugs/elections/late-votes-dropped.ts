/** Forgets an undecided election when the next pre-vote begins. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';

class DropsLateVotes extends RaftCore {
  override step(message: RaftMessage): void {
    const isVote = message.type === 'requestVoteResponse' && !message.preVote && message.term === this.term;
    if (!isVote || this.state.campaign?.preVote !== true) super.step(message);
  }
}

export const lateVotesDropped: PlantedBug = {
  name: 'late-votes-dropped',
  title: 'a candidate ignores the votes of its term once it has begun the next pre-vote',
  story:
    'A round trip takes longer than the election timeout, which does not keep a leader from committing. ' +
    'But when the leader is lost, every candidate times out before its votes arrive, and drops them. The ' +
    'terms rise, and there is no leader for as long as the network is slow.',
  source: 'dissertation, section 3.9: timing and availability; conclave 0.2.0',
  makeCore: () => (options, recovered) => new DropsLateVotes(options, recovered),
};
