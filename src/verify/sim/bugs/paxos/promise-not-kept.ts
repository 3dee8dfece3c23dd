/** Skips the check of an acceptor's promise before it accepts. */

import { Acceptor } from '../../../../protocols/paxos/acceptor.js';
import type { Accept } from '../../../../protocols/paxos/messages.js';
import { Register } from '../../../../protocols/paxos/register.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class AcceptsAnything extends Acceptor {
  override handleAccept(message: Accept): void {
    const { registers } = this.state.durable;
    const register = registers.get(message.key);
    // Hides the promise, so only an accepted ballot can cause a rejection.
    if (register?.accepted)
      registers.set(message.key, new Register(register.accepted.ballot, register.accepted));
    else registers.remove(message.key);
    super.handleAccept(message);
    if (register !== null && this.ballots(message.key) === null) registers.set(message.key, register);
  }
}

export const promiseNotKept: PlantedBug = {
  name: 'promise-not-kept',
  title: 'an acceptor checks an accept against the ballot it has accepted, not the one it has promised',
  story:
    'An acceptor has promised a higher ballot and reported that it has accepted nothing. Then it ' +
    'accepts a delayed message with a lower ballot after all. That proposer now has a majority, and the ' +
    'proposer of the higher ballot unknowingly overwrites its value.',
  source: 'Paxos Made Simple, section 2.2 (P1a)',
  makePaxosCore: coreWith({ acceptor: AcceptsAnything }),
};
