/** Uses its read lease again as soon as it has given up a transfer of leadership. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { PlantedBug } from '../planted-bug.js';
import { readsUnderLongLease } from './lease-plans.js';

class ForgetsTheTransfer extends RaftCore {
  override tick(passed?: number): void {
    super.tick(passed);
    const { lease, transfer } = this.state;
    if (lease !== null && transfer === null) lease.waivedTerm = 0;
  }
}

export const leaseAfterFailedTransfer: PlantedBug = {
  name: 'lease-after-failed-transfer',
  title: 'a leader uses its read lease again after it has given up a transfer of leadership',
  story:
    'The leader sends TimeoutNow, hears of no successor, and carries on. But the message was only slow. ' +
    'Its receiver starts an election in which promises do not count, because the leader has asked for it. ' +
    'The old leader serves stale values until its lease ends.',
  source: 'raft-rs, issue 234; TiKV, issue 1593',
  needs: { leaseReads: true },
  exposedBy: ['transfer', 'reorder', 'clogged-link', 'partition'],
  isLikelyIn: (plan) => readsUnderLongLease(plan) && plan.faults.some(({ name }) => name === 'transfer'),
  makeCore: () => (options, recovered) => new ForgetsTheTransfer(options, recovered),
};
