/** Ignores that a leader must step down when it learns of a higher term: it only adopts the number. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { advanceTerm } from '../../../../protocols/raft/roles.js';
import type { PlantedBug } from '../planted-bug.js';

class KeepsLeading extends RaftCore {
  override step(message: RaftMessage): void {
    const { state } = this;
    const isAnswer = message.type === 'appendEntriesResponse' || message.type === 'installSnapshotResponse';
    const isNews = isAnswer && message.to === this.id && message.term > this.term;
    if (isNews && state.role === 'leader') advanceTerm(state, message.term, null);
    super.step(message);
  }
}

export const noStepDownOnHigherTerm: PlantedBug = {
  name: 'no-step-down-on-higher-term',
  title: 'a leader adopts a higher term, but does not step down',
  story:
    'A leader that was cut off learns of a higher term from a response. It adopts the term, so its ' +
    'messages are valid again, but it does not step down. The term now has two leaders, and followers ' +
    'accept entries from both.',
  source: 'Raft, Figure 2, rules for all servers: "set currentTerm = T, convert to follower"',
  makeCore: () => (options, recovered) => new KeepsLeading(options, recovered),
};
