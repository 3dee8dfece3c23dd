/** Measures the read lease of a leader by its wall clock. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { PlantedBug } from '../planted-bug.js';
import { readsUnderShortLease } from './lease-plans.js';

export const leaseReadOnJumpingClock: PlantedBug = {
  name: 'lease-read-on-jumping-clock',
  title: 'a leader serves reads under a lease that it measures by the wall clock',
  story:
    'A majority has just answered, so no other node can be elected for a while, and until ' +
    'then the leader answers reads on its own. Then its clock is set back. The lease lasts a minute ' +
    'longer than the other nodes assume: they elect a new leader while the old one serves stale values.',
  source: 'sofa-jraft, pull request 26; dissertation, section 6.4.1',
  needs: { leaseReads: true },
  exposedBy: ['clock-jump', 'partition'],
  isLikelyIn: readsUnderShortLease,
  makeCore: (clock) => (options, recovered) => {
    let core: RaftCore | null = null;
    const nowMs = (): number => (core?.role === 'leader' ? clock.wallMs() : clock.trueMs());
    core = new RaftCore({ ...options, lease: options.lease && { ...options.lease, nowMs } }, recovered);
    return core;
  },
};
