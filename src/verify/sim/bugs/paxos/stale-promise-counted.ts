/** Skips the check whether a promise or acceptance belongs to the current round. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { Operation, Round } from '../../../../protocols/paxos/operation.js';
import { Proposer } from '../../../../protocols/paxos/proposer.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class CountsLateAnswers extends Proposer<Reply> {
  protected override roundOf(operation: Operation<Reply> | null): Round | null {
    return operation?.round ?? null;
  }
}

export const stalePromiseCounted: PlantedBug = {
  name: 'stale-promise-counted',
  title: 'promises and acceptances count for the current round, even if they answer an earlier one',
  story:
    'A proposer loses a round and begins another. A delayed promise from the first round is counted for ' +
    'the second, although that acceptor has not promised the new ballot and has accepted another value ' +
    'since. The proposer believes it has a majority and overwrites a value that it should have adopted.',
  source: 'MyPaxos #18 (stale prepare replies)',
  makePaxosCore: coreWith({ proposer: CountsLateAnswers }),
};
