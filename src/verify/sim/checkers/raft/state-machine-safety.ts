/** No two nodes commit different entries at the same index. */
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';

const NAME = 'state machine safety';

export const stateMachineSafety: Invariant = {
  name: NAME,
  source: 'Raft, Figure 3',
  promise: 'no two nodes apply different entries at the same index',
  checker: ({ committed }) => ({
    stepped({ node, core, before, now }) {
      const from = Math.max(core.firstLogIndex, (before?.commitIndex ?? 0) + 1);
      for (let index = from; index <= now.commitIndex; index += 1) {
        const known = committed.get(index)?.term;
        const term = core.termAt(index);
        if (known === undefined || term === null || known === term) continue;
        throw new ViolationError(
          NAME,
          `${node} commits entry ${index} of term ${term}, but another node committed it with term ${known}`,
          `${node} commits entry ${index} of term ${term}, but the committed entry ${index} is of term ${known}`,
        );
      }
    },
  }),
};
