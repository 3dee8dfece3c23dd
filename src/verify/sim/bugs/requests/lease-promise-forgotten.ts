/** Starts without the promise that the previous process may have given. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftOptions, RecoveredState } from '../../../../protocols/raft/options.js';
import type { PlantedBug } from '../planted-bug.js';
import { readsUnderLongLease } from './lease-plans.js';

class VotesAtOnce extends RaftCore {
  constructor(options: RaftOptions, recovered: RecoveredState) {
    super(options, recovered);
    if (this.state.lease !== null) this.state.lease.promisedUntilMs = Number.NEGATIVE_INFINITY;
  }
}

export const leasePromiseForgotten: PlantedBug = {
  name: 'lease-promise-forgotten',
  title: 'a node votes right after a restart, although a read lease may rest on its promise',
  story:
    'A follower answers a heartbeat, and so promises not to vote for a while. Then it restarts, has ' +
    'forgotten the promise, and helps to elect another leader. The old leader still counts on the ' +
    'promise, and serves stale values until its lease ends.',
  source: 'TiKV, issue 15035',
  needs: { leaseReads: true },
  exposedBy: ['crash', 'partition'],
  isLikelyIn: readsUnderLongLease,
  makeCore: () => (options, recovered) => new VotesAtOnce(options, recovered),
};
