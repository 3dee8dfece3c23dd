/** Lets the leader of a shard use the rest of its read lease after it has handed over. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { PlantedBug } from '../planted-bug.js';
import { readsUnderLongLease } from '../requests/lease-plans.js';

class TakesItsLeaseAlong extends RaftCore {
  private keptUntilMs = Number.NEGATIVE_INFINITY;

  override step(message: RaftMessage): void {
    const { configuration, lease, transfer } = this.state;
    if (lease !== null && transfer !== null && configuration.mayRejoin) this.keptUntilMs = lease.endsMs;
    super.step(message);
  }

  override requestRead(context: number): void {
    const { lease, reads } = this.state;
    if (lease !== null && lease.options.nowMs() < this.keptUntilMs)
      reads.ready.push({ context, index: this.commitIndex });
    else super.requestRead(context);
  }
}

export const leaseKeptAfterMove: PlantedBug = {
  name: 'lease-kept-after-move',
  title: 'the leader of a shard answers reads under its lease after it has handed over for a move',
  story:
    'A shard moves, so its leader hands over to another replica. The followers have promised to elect no one ' +
    'for a while, but that does not hold for an election that the leader asks for. The successor commits ' +
    'writes at once, while the old leader serves stale values until its lease ends.',
  source: 'dissertation, sections 3.10 and 6.4.1',
  needs: { leaseReads: true },
  exposedBy: ['members'],
  // The old leader follows the new one, so it is behind only while a message travels.
  isLikelyIn: (plan) => readsUnderLongLease(plan) && plan.latency.minMs >= 1,
  makeCore: () => (options, recovered) => new TakesItsLeaseAlong(options, recovered),
};
