/** Ignores that reads need the leader: every node answers from its own state machine. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { PlantedBug } from '../planted-bug.js';

class ReadsLocally extends RaftCore {
  override requestRead(context: number): void {
    if (this.role === 'leader') super.requestRead(context);
    else this.state.reads.ready.push({ context, index: this.commitIndex });
  }
}

export const readFromAnyNode: PlantedBug = {
  name: 'read-from-any-node',
  title: 'a follower answers reads from its own state machine, without a read index from the leader',
  story:
    "A client's write is acknowledged, and the client then reads from another node. This follower does " +
    'not know yet that the write is committed, or has been cut off. It returns the old value, and the ' +
    'client does not see its own write.',
  source: 'dissertation, section 6.4; Jepsen, "etcd and Consul" (2014)',
  makeCore: () => (options, recovered) => new ReadsLocally(options, recovered),
};
