/** Every leader has all committed entries. */
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';

const NAME = 'leader completeness';

export const leaderCompleteness: Invariant = {
  name: NAME,
  source: 'Raft, Figure 3 and section 5.4.3',
  promise: 'a committed entry is in the logs of the leaders of all later terms',
  checker: ({ committed }) => ({
    stepped({ node, core, before, now }) {
      if (now.role !== 'leader' || (before?.role === 'leader' && before.term === now.term)) return;
      for (const [index, { term, committedIn }] of committed) {
        // A delayed candidate may still win an election of an earlier term, but can no longer commit.
        if (committedIn >= now.term) continue;
        if (index < core.firstLogIndex || core.termAt(index) === term) continue;
        throw new ViolationError(
          NAME,
          `${node} leads term ${now.term} without entry ${index} of term ${term}, which was committed`,
        );
      }
    },
  }),
};
