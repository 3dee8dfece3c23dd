/** Skips all steps between a deletion and the removal of its register. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { Ballot } from '../../../../protocols/paxos/ballot.js';
import { Collector } from '../../../../protocols/paxos/collector.js';
import { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { PlantedBug } from '../planted-bug.js';

class ForgetsAtOnce extends Collector<Reply> {
  override add(_key: string, _ballot: Ballot): void {}

  /** A deletion was chosen: makes every node remove the register. */
  forget(key: string, ballot: Ballot): void {
    const { state } = this;
    for (const node of state.nodes) {
      const addressed = { ...state.addressed(node), collection: ballot.counter };
      state.send({ ...addressed, type: 'remove', registers: [{ key, ballot }] });
    }
  }
}

class Core extends PaxosCore<Reply> {
  protected override createCollector(): Collector<Reply> {
    return new ForgetsAtOnce(this.state, this.proposer);
  }

  override takeEffects() {
    const { collector, state } = this;
    for (const { key, ballot } of state.chosen) {
      const isDeleted = this.register(key)?.accepted?.value.state === null;
      if (isDeleted && collector instanceof ForgetsAtOnce) collector.forget(key, ballot);
    }
    return super.takeEffects();
  }
}

export const tombstoneDroppedEarly: PlantedBug = {
  name: 'tombstone-dropped-early',
  title: 'acceptors remove a deleted key as soon as a majority has accepted its tombstone',
  story:
    'A key is deleted while one acceptor is unreachable. The others accept the tombstone and remove it. ' +
    'The unreachable acceptor still has the value, and since no acceptor contradicts it, the next read ' +
    'brings the deleted key back.',
  source: 'CASPaxos, section 3.1 (lost deletes)',
  makePaxosCore: (options, recovered) => new Core(options, recovered),
};
