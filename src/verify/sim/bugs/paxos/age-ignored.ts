/** Ignores ages, by which acceptors reject messages sent before their proposer cleared its cache. */

import { Acceptor } from '../../../../protocols/paxos/acceptor.js';
import type { Accept, Prepare } from '../../../../protocols/paxos/messages.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class IgnoresAges extends Acceptor {
  protected override mayAnswer(message: Prepare | Accept): boolean {
    this.state.counter.see(message.ballot);
    return true;
  }
}

export const ageIgnored: PlantedBug = {
  name: 'age-ignored',
  title: 'acceptors accept messages of any age, even after a tombstone was removed',
  story:
    'An accept is delayed in the network. In the meantime its key is deleted, and the tombstone reaches ' +
    'all acceptors and is removed from them. Then the old accept arrives, no acceptor has a reason to ' +
    'reject it, and the deleted value comes back.',
  source: 'CASPaxos, section 3.1, step 2c',
  makePaxosCore: coreWith({ acceptor: IgnoresAges }),
};
