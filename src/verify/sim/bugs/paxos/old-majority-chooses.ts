/** Ignores the new voters while the members change: the old ones decide alone. */

import type { Reply } from '../../../../base/resp/reply.js';
import { isQuorum } from '../../../../protocols/consensus/quorum.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class CountsOldVoters extends Proposer<Reply> {
  protected override isMajority(nodes: number): boolean {
    const { configuration, voters } = this.state;
    const { votersOutgoing } = configuration;
    if (votersOutgoing.length === 0) return super.isMajority(nodes);
    const old = { ...configuration, voters: votersOutgoing, votersOutgoing: [] };
    return isQuorum(old, (id) => (nodes & voters.bitOf(id)) !== 0);
  }
}

export const oldMajorityChooses: PlantedBug = {
  name: 'old-majority-chooses',
  title: 'while the members change, a majority of the old voters is enough to choose a value',
  story:
    'A cluster moves to new nodes. A key is written after the new voters have got a copy of it, and only the old ones ' +
    'accept the write. Then they are switched off. The new nodes still have the value before it.',
  source: 'dissertation, section 4.3: "separate majorities from both the old and new configurations"',
  exposedBy: ['members'],
  makePaxosCore: coreWith({ proposer: CountsOldVoters }),
};
