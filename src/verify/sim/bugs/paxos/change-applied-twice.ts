/** Skips the check whether an earlier attempt of a change has already succeeded. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { Operation, Round } from '../../../../protocols/paxos/operation.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { RegisterValue } from '../../../../protocols/paxos/register.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class AppliesAgain extends Proposer<Reply> {
  protected override propose(operation: Operation<Reply>, round: Round): void {
    const { newest } = round;
    if (newest !== null) round.newest = { ...newest, value: withoutChangesOf(newest.value, this.state.id) };
    super.propose(operation, round);
  }
}

/** Removes the record of this node's changes from the value. */
function withoutChangesOf({ state, changes }: RegisterValue, id: string): RegisterValue {
  return { state, changes: changes.filter(({ nodeId }) => nodeId !== id) };
}

export const changeAppliedTwice: PlantedBug = {
  name: 'change-applied-twice',
  title: 'a proposer that lost a round applies its change again, though another may have adopted it',
  story:
    'A proposer increments a counter, and one acceptor has the new value when another proposer adopts ' +
    'it and builds on it. The first proposer detects a conflict and tries again: one request has ' +
    'incremented the counter twice.',
  source: 'CASPaxos, section 2.2: after a conflict on accept the change may or may not have been made',
  makePaxosCore: coreWith({ proposer: AppliesAgain }),
};
