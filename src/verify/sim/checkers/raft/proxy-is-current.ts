/** A stale read needs a reader that comes within a short time. This finds every moment at which one would be possible. */
import type { LogIndex, NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { ViolationError } from '../../violation.js';
import type { Checker, Invariant, Knowledge } from './invariant.js';
import { type Observation, readsAlone } from './observation.js';

const NAME = 'a proxy with a lease is current';

export const proxyIsCurrent: Invariant = {
  name: NAME,
  source: 'Paxos Quorum Leases (Moraru and others, 2014)',
  promise: 'a proxy that may answer reads without asking has applied every committed entry',
  checker: (knowledge) => new CurrencyChecker(knowledge),
};

class CurrencyChecker implements Checker {
  private readonly readers = new Map<NodeId, RaftCore>();

  constructor(private readonly knowledge: Knowledge) {}

  stepped({ core, node, now }: Observation): void {
    if (now.readsAlone) this.readers.set(node, core);
    else this.readers.delete(node);
    for (const [proxy, reader] of this.readers) {
      const next: LogIndex = reader.appliedIndex + 1;
      if (readsAlone(reader) && (now.commitIndex >= next || this.knowledge.committed.has(next)))
        throw new ViolationError(NAME, `${proxy} would answer reads without the committed entry ${next}`);
    }
  }

  ended(node: NodeId): void {
    this.readers.delete(node);
  }
}
