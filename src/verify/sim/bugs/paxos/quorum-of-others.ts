/** Does not count the node itself when it computes the size of a majority. */

import type { Reply } from '../../../../base/resp/reply.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

/** Half of the other nodes plus this one: correct for 3 and 5 nodes, one too few for 2, 4 and 6. */
class CountsTheOthers extends Proposer<Reply> {
  protected override isMajority(nodes: number): boolean {
    const { state } = this;
    const others = state.nodes.length - 1;
    const counted = state.nodes.filter((_, place) => (nodes & (1 << place)) !== 0).length;
    return counted - 1 >= Math.floor(others / 2);
  }
}

export const quorumOfOthers: PlantedBug = {
  name: 'quorum-of-others',
  title: 'a majority is computed from the number of other nodes, without the node itself',
  story:
    'Half of the other nodes plus the node itself: with three or five nodes that is a majority, and ' +
    'every test passes. With four nodes it is only two, so two proposers can have majorities without a ' +
    'common node. Both values are chosen, and neither proposer learns of the other.',
  source: 'Paxos Made Simple, section 2.2: "any two majorities have at least one acceptor in common"',
  makePaxosCore: coreWith({ proposer: CountsTheOthers }),
};
