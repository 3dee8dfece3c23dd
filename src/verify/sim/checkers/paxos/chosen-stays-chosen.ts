/** Every later proposal builds on the chosen value. */

import { registerText } from '../../../../contracts/trace/register-text.js';
import { type Ballot, ballotText, compareBallots } from '../../../../protocols/paxos/ballot.js';
import { ViolationError } from '../../violation.js';
import type { Knowledge, PaxosChecker, PaxosInvariant, Proposal } from './invariant.js';

const NAME = 'chosen values stay chosen';

export const chosenStaysChosen: PaxosInvariant = {
  name: NAME,
  source: 'Paxos Made Simple, section 2.2 (P2c); CASPaxos, appendix A',
  promise: 'once a value is chosen, every proposal with a higher ballot builds on it or on its successors',
  checker: (knowledge) => new ChosenValues(knowledge),
};

class ChosenValues implements PaxosChecker {
  /** The highest chosen ballot of each register. */
  private readonly newest = new Map<string, Ballot>();

  constructor(private readonly knowledge: Knowledge) {}

  sent(message: Parameters<NonNullable<PaxosChecker['sent']>>[0]): void {
    if (message.type === 'chosen') for (const { key, ballot } of message.registers) this.chosen(key, ballot);
    else if (message.type === 'accept') {
      const proposal = this.knowledge.proposal(message.key, message.ballot);
      const chosen = this.newest.get(message.key);
      if (proposal !== null && chosen !== undefined) this.check(message.key, chosen, proposal);
    }
  }

  private chosen(key: string, ballot: Ballot): void {
    for (const proposal of this.knowledge.proposals(key)) this.check(key, ballot, proposal);
    const before = this.newest.get(key);
    if (before === undefined || compareBallots(before, ballot) < 0) this.newest.set(key, ballot);
  }

  private check(key: string, chosen: Ballot, { ballot, basis }: Proposal): void {
    if (basis === undefined || compareBallots(ballot, chosen) <= 0) return;
    if (basis !== null && compareBallots(basis, chosen) >= 0) return;
    const collected = this.knowledge.collected(key);
    if (collected !== null && compareBallots(collected, chosen) >= 0) return;
    const source = basis === null ? 'no value' : `ballot ${ballotText(basis)}`;
    const adopted = basis === null ? source : `the value of ${source}`;
    throw new ViolationError(
      NAME,
      `ballot ${ballotText(ballot)} for ${registerText(key)} builds on ${source}, although ballot ${ballotText(chosen)} was already chosen`,
      `ballot ${ballotText(chosen)} for ${registerText(key)} is chosen, but the proposer of the higher ballot ${ballotText(ballot)} adopted ${adopted}`,
    );
  }
}
