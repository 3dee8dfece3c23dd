/** A shard never returns to an earlier placement, which may name a node that is being removed. */
import { ViolationError } from '../../violation.js';
import type { Invariant } from '../raft/invariant.js';

const NAME = 'placements never go back';

export const placementsAdvance: Invariant = {
  name: NAME,
  source: 'dissertation, section 4.4',
  promise: 'a shard never acts on an older placement than it has before',
  checker: () => ({
    reconfigured({ node, index, before, after }) {
      const [from, to] = [before.placement?.version ?? 0, after.placement?.version ?? 0];
      if (to < from)
        throw new ViolationError(NAME, `entry ${index} of ${node} goes from placement ${from} back to ${to}`);
    },
  }),
};
