/** Lets a replica that a move has left out answer reads from its own data, for a while before it is deleted. */
import { RaftCore } from '../../../../protocols/raft/core.js';
import { hasLeft } from '../../../../server/replica/engines/shards/moving/held-replicas.js';
import type { PlantedBug } from '../planted-bug.js';

const LINGERING_TICKS = 30;

class Lingers extends RaftCore {
  ticksSinceLeaving = 0;

  override tick(passed?: number): void {
    super.tick(passed);
    this.ticksSinceLeaving = this.isLeaving ? this.ticksSinceLeaving + 1 : 0;
  }

  override requestRead(context: number): void {
    if (this.isLeaving) this.state.reads.ready.push({ context, index: this.commitIndex });
    else super.requestRead(context);
  }

  get isLeaving(): boolean {
    const { mayRejoin, voters, votersOutgoing } = this.configuration;
    return mayRejoin === true && votersOutgoing.includes(this.id) && !voters.includes(this.id);
  }
}

export const formerReplicaReads: PlantedBug = {
  name: 'former-replica-reads',
  title: 'a replica that has moved away answers reads from its own data until it is deleted',
  story:
    'A shard moves to other nodes, which go on accepting writes. The former replica gets no more entries, but ' +
    'still has its data. A client of its node reads a value that was overwritten long ago.',
  source: 'dissertation, sections 4.2.3 and 6.4',
  makeCore: () => (options, recovered) => new Lingers(options, recovered),
  shardRules: {
    hasLeft: (core, news) =>
      hasLeft(core, news) &&
      !(core instanceof Lingers && core.isLeaving && core.ticksSinceLeaving < LINGERING_TICKS),
  },
};
