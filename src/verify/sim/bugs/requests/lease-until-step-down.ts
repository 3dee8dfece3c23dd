/** Leaves the end of a read lease to CheckQuorum. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';
import { readsUnderShortLease } from './lease-plans.js';

class KeepsItsLease extends RaftCore {
  override step(message: RaftMessage): void {
    super.step(message);
    if (this.state.lease !== null && this.hasLease) this.state.lease.endsMs = Number.POSITIVE_INFINITY;
  }
}

export const leaseUntilStepDown: PlantedBug = {
  name: 'lease-until-step-down',
  title: 'a leader keeps its read lease until it notices that it has lost its majority',
  story:
    'A leader without a majority steps down, so it seems safe to let it answer reads until then. But it ' +
    'looks only once in an election timeout, and not at all while it is paused. The others have elected ' +
    'a new leader by then, and the old one serves stale values.',
  source: 'sofa-jraft, pull request 34',
  needs: { leaseReads: true },
  exposedBy: ['partition'],
  isLikelyIn: readsUnderShortLease,
  makeCore: () => (options, recovered) => new KeepsItsLease(options, recovered),
};
