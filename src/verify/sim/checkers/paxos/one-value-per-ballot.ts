/** A ballot has one value, even if its proposer times out or crashes in between. */

import { registerText } from '../../../../contracts/trace/register-text.js';
import { ballotText } from '../../../../protocols/paxos/ballot.js';
import type { RegisterValue } from '../../../../protocols/paxos/register.js';
import { ViolationError } from '../../violation.js';
import type { PaxosInvariant } from './invariant.js';

const NAME = 'one value per ballot';

export const oneValuePerBallot: PaxosInvariant = {
  name: NAME,
  source: 'Paxos Made Simple, section 2.2 (P2); Part-Time Parliament, B1',
  promise: 'a ballot is never used for two different values of the same register',
  checker: (knowledge) => ({
    sent(message) {
      if (message.type !== 'accept') return;
      const { ballot, key, value } = message;
      const before = knowledge.proposal(key, ballot);
      if (before === null || textOf(before.value) === textOf(value)) return;
      throw new ViolationError(NAME, `ballot ${ballotText(ballot)} has two values for ${registerText(key)}`);
    },
  }),
};

function textOf({ state, changes }: RegisterValue): string {
  return `${state === null ? '-' : `+${state}`} ${changes.map(ballotText).join(' ')}`;
}
