/** Takes a lost connection to the leader for proof that its process has ended. */
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { PlantedBug } from '../planted-bug.js';
import { readsUnderLongLease } from './lease-plans.js';

class TrustsTheSocket extends RaftCore {
  /** A real leader may notice a broken connection long after its follower, but the simulator tells both ends at once. */
  override peerDisconnected(id: NodeId, successor?: NodeId): void {
    if (this.role !== 'leader') super.peerDisconnected(id, successor);
  }

  override peerUnreachable(id: NodeId): void {
    super.peerUnreachable(id);
    if (id === this.leader) this.leaderEnded(this.term);
  }
}

export const closedConnectionEndsLease: PlantedBug = {
  name: 'closed-connection-ends-lease',
  title:
    "a follower takes a closed connection for the death of its leader, and so for the end of that leader's read lease",
  story:
    'A process that has ended answers no reads, so its followers need not wait for its lease. But a ' +
    'connection can also close while both ends live. The followers then elect another leader, while the ' +
    'old one still counts on their promises, and serves stale values until its lease ends.',
  source: 'dissertation, section 6.4.1',
  needs: { adaptiveHeartbeat: true, leaseReads: true },
  exposedBy: ['lost-connection', 'partition'],
  isLikelyIn: readsUnderLongLease,
  makeCore: () => (options, recovered) => new TrustsTheSocket(options, recovered),
};
