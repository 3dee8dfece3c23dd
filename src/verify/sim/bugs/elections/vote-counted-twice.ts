/** Ignores who sent a vote: counts messages instead of voters. */
import { majorityOf } from '../../../../protocols/consensus/quorum.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage, RequestVoteResponse } from '../../../../protocols/raft/messages.js';
import { appendNoop } from '../../../../protocols/raft/replication/proposals.js';
import { becomeLeader } from '../../../../protocols/raft/roles.js';
import type { Campaign } from '../../../../protocols/raft/state.js';
import type { PlantedBug } from '../planted-bug.js';

class CountsMessages extends RaftCore {
  private counted: { readonly campaign: Campaign; repeated: number } | null = null;

  override step(message: RaftMessage): void {
    if (message.type === 'requestVoteResponse' && message.granted) this.countRepeated(message);
    super.step(message);
    this.winIfEnough();
  }

  private countRepeated(message: RequestVoteResponse): void {
    const { campaign } = this.state;
    if (campaign === null || campaign.preVote || message.preVote || message.term !== this.term) return;
    if (this.counted?.campaign !== campaign) this.counted = { campaign, repeated: 0 };
    if (campaign.votesGranted.has(message.from)) this.counted.repeated += 1;
  }

  private winIfEnough(): void {
    const { state, counted } = this;
    if (counted === null || counted.campaign !== state.campaign) return;
    const voters = [...counted.campaign.votesGranted.values()].filter((granted) => granted).length;
    if (voters + counted.repeated < majorityOf(state.configuration.voters.length)) return;
    becomeLeader(state);
    appendNoop(state);
  }
}

export const voteCountedTwice: PlantedBug = {
  name: 'vote-counted-twice',
  title: 'a candidate counts vote messages instead of voters',
  story:
    'The network delivers a vote twice, and the candidate counts it twice. It believes that it has a ' +
    'majority and leads, while another node has the real majority.',
  source: 'Raft, section 5.5: RPCs are idempotent, they may be retried and arrive again',
  makeCore: () => (options, recovered) => new CountsMessages(options, recovered),
};
