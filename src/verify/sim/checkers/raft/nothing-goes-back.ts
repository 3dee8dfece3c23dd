/** Terms and indexes of a running node never decrease. */
import { ViolationError } from '../../violation.js';
import type { Invariant } from './invariant.js';

const NAME = 'commit index and term never decrease';

export const nothingGoesBack: Invariant = {
  name: NAME,
  source: 'Raft, Figure 2',
  promise: 'term, commit index and applied index never decrease while a node runs',
  checker: () => ({
    stepped({ node, before, now }) {
      if (before === null) return;
      for (const field of ['term', 'commitIndex', 'appliedIndex'] as const) {
        if (now[field] >= before[field]) continue;
        throw new ViolationError(
          NAME,
          `${field} of ${node} decreased from ${before[field]} to ${now[field]}`,
        );
      }
    },
  }),
};
