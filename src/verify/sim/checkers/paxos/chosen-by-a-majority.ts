/** No node announces a value as chosen before a majority has accepted it. */
import { registerText } from '../../../../contracts/trace/register-text.js';
import { ballotText } from '../../../../protocols/paxos/ballot.js';
import { ViolationError } from '../../violation.js';
import type { PaxosInvariant } from './invariant.js';

const NAME = 'chosen by a majority';

export const chosenByAMajority: PaxosInvariant = {
  name: NAME,
  source: 'Paxos Made Simple, section 2.2: "a single value may be chosen only … by a majority"',
  promise: 'a proposer considers a value chosen only once a majority of acceptors has accepted it',
  checker: (knowledge) => ({
    sent(message, core) {
      if (message.type !== 'chosen') return;
      const { from } = message;
      const { nodes } = core;
      for (const { key, ballot } of message.registers) {
        const others = nodes.filter((node) => node !== from && knowledge.hasAccepted(node, key, ballot));
        if (core.isQuorum([from, ...others])) continue;
        throw new ViolationError(
          NAME,
          `${from} considers ${registerText(key)} with ballot ${ballotText(ballot)} chosen, but only ${[from, ...others].join(', ')} of ${nodes.length} nodes can have accepted it`,
        );
      }
    },
  }),
};
