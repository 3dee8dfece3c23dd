/** Skips the accept phase for operations that change nothing: reads, and compare-and-sets that fail. */

import type { Reply } from '../../../../base/resp/reply.js';
import { Announcements } from '../../../../protocols/paxos/announcements.js';
import type { Operation, Round } from '../../../../protocols/paxos/operation.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class AnswersReadsAtOnce extends Proposer<Reply> {
  protected override propose(operation: Operation<Reply>, round: Round): void {
    const value = round.newest?.value ?? null;
    const { request } = operation;
    const isUnchanged = !request.isCollection && !operation.isUncertain && value !== null;
    if (isUnchanged && request.change(value.state).state === value.state) this.answer(operation, round);
    else super.propose(operation, round);
  }

  private answer(operation: Operation<Reply>, round: Round): void {
    const value = round.newest?.value;
    if (value === undefined) return;
    operation.propose(round.ballot, value);
    round.value = value;
    // Nothing was accepted, so there is nothing to announce.
    const { chosen } = this.state;
    const { announcements } = this;
    this.state.chosen = [];
    this.announcements = new Announcements();
    this.chosen(operation, round);
    this.state.chosen = chosen;
    this.announcements = announcements;
  }
}

export const readSkipsAccept: PlantedBug = {
  name: 'read-skips-accept',
  title: 'reads and failed compare-and-sets are answered from the promises, without an accept phase',
  story:
    'A value has reached only one acceptor when its proposer fails. A read that includes this acceptor ' +
    'returns the new value, and the next read, from the other acceptors, returns the old one: clients ' +
    'see time go backwards.',
  source: 'scylla #6299 (reads and failed compare-and-sets must complete the accept phase)',
  makePaxosCore: coreWith({ proposer: AnswersReadsAtOnce }),
};
