/** Ignores that a proposer must adopt the accepted value with the highest ballot. */

import type { Reply } from '../../../../base/resp/reply.js';
import { PaxosCore } from '../../../../protocols/paxos/core.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { Acceptance } from '../../../../protocols/paxos/register.js';
import type { PlantedBug } from '../planted-bug.js';

class TakesTheFirst extends Proposer<Reply> {
  protected override newerOf(left: Acceptance | null, right: Acceptance | null): Acceptance | null {
    return left ?? right;
  }
}

class Core extends PaxosCore<Reply> {
  protected override createProposer(): Proposer<Reply> {
    return new TakesTheFirst(this.state);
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
  seedsMax: 2,
  makePaxosCore: (options, recovered) => new Core(options, recovered),
};
