/** Ignores that a proposer must adopt the accepted value with the highest ballot. */

import type { Reply } from '../../../../base/resp/reply.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { Acceptance } from '../../../../protocols/paxos/register.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class TakesTheFirst extends Proposer<Reply> {
  protected override newerOf(left: Acceptance | null, right: Acceptance | null): Acceptance | null {
    return left ?? right;
  }
}

export const highestBallotIgnored: PlantedBug = {
  name: 'highest-ballot-ignored',
  title: 'a proposer adopts the first accepted value it receives, not the one with the highest ballot',
  story:
    'An acceptor that missed the newest value answers first, with an old one. The proposer builds on it ' +
    'and a majority accepts the result. What was chosen in between is lost: an increment disappears, or ' +
    'a deleted key comes back.',
  source: 'Paxos Made Simple, section 2.2 (P2c): "the value of the highest-numbered proposal"',
  makePaxosCore: coreWith({ proposer: TakesTheFirst }),
};
