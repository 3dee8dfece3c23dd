/** A cluster that syncs in the background, and whose nodes all lose power at once. */

import type { ReplicaEvent } from '../../../../../src/contracts/trace/events.js';
import { leaderAmong } from '../../../../../src/verify/sim/world/replicas.js';
import { single, VirtualCluster } from '../../virtual-cluster.js';

export class BackgroundCluster extends VirtualCluster {
  onEvent = (_event: ReplicaEvent): void => {};

  constructor(nodes = 3, seed = 1) {
    super('raft', { nodes, seed });
    this.raftSettings = { syncsInBackground: true };
  }

  get leader() {
    return leaderAmong(this.nodes);
  }

  /** The wall clock goes back too, so that only the log can keep fencing tokens apart. */
  losePower(random?: () => number): void {
    for (const node of this.nodes) {
      node.losePower(random);
      node.clock.jump(-3_600_000);
    }
  }

  /** Starts the nodes that are down, and waits until all have applied what their leader has. */
  async settle(): Promise<void> {
    this.isolated.clear();
    for (const node of this.nodes) node.deploy();
    await this.until(() => {
      const core = this.leader?.raft?.core;
      const isCurrent = core !== undefined && core.lastLogTerm === core.term;
      return (
        isCurrent &&
        this.nodes.every(
          ({ raft }) =>
            raft?.core.leader === core.id &&
            raft.core.term === core.term &&
            raft.core.appliedIndex >= core.lastLogIndex,
        )
      );
    });
  }

  /** The list `log` on each node. */
  lists(): string[][] {
    return this.nodes.map(({ raft }) => {
      let list: unknown;
      raft!.engine.read(single('LRANGE log 0 -1'), 'stale', (reply) => {
        list = reply;
      });
      return list as string[];
    });
  }

  /** Takes the lock from its holder. There is only one, because each group of locks counts its own tokens. */
  acquire(id: string, owner: string, answer: (reply: unknown) => void): void {
    const request = { type: 'acquire', name: 'lock', owner, ttlMs: 60_000, value: '', waitMs: null } as const;
    const locks = this.node(id).raft?.engine.locks;
    locks?.run({ type: 'break', name: 'lock', token: null }, () => locks.run(request, answer));
  }

  protected override recorded(_node: string, event: ReplicaEvent): void {
    this.onEvent(event);
  }
}
