/**
 * A committed entry cannot be lost, because a node without it can no longer win an election. This holds from
 * the moment of the commit, long before the next election.
 */
import { isQuorum, isVoter } from '../../../../protocols/consensus/quorum.js';
import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { ViolationError } from '../../violation.js';
import type { Checker, Invariant, Knowledge } from './invariant.js';
import type { Observation } from './observation.js';

const NAME = 'committed entries are kept';

export const committedIsKept: Invariant = {
  name: NAME,
  source: 'Raft, sections 5.4.1 to 5.4.3 and Figure 8',
  promise: 'once an entry is committed, a node without it can no longer win an election',
  checker: (knowledge) => new Electable(knowledge),
};

class Electable implements Checker {
  /** For a node that is down, its last core. Its disk may hold less, which only makes it less electable. */
  private readonly cores = new Map<NodeId, RaftCore>();

  constructor(private readonly knowledge: Knowledge) {}

  stepped({ node, core, before, now }: Observation): void {
    this.cores.set(node, core);
    if (before === null || now.commitIndex === before.commitIndex) return;
    const term = core.termAt(now.commitIndex);
    if (term === null || this.knowledge.committed.has(now.commitIndex)) return;
    for (const [candidate, other] of this.cores) {
      if (!lacks(other, now.commitIndex, term)) continue;
      const configuration = this.knowledge.configurations.at(other.lastLogIndex, other.lastLogTerm);
      const supporters = this.supportersOf(other).filter((id) => isVoter(configuration, id));
      if (!isQuorum(configuration, (voter) => supporters.includes(voter))) continue;
      throw new ViolationError(
        NAME,
        `${node} commits entry ${now.commitIndex} of term ${term}, but ${candidate} lacks it and could still win an election with votes from ${supporters.join(', ')}`,
      );
    }
  }

  lostPower(): void {
    this.cores.clear();
  }

  dropped(node: NodeId): void {
    this.cores.delete(node);
  }

  /** The nodes whose log is not more up to date, and whose vote counts. */
  private supportersOf(candidate: RaftCore): readonly NodeId[] {
    const { lastLogTerm, lastLogIndex } = candidate;
    return [...this.cores]
      .filter(([, { lastLogTerm: term, lastLogIndex: index, lost }]) => {
        if (lost !== null) return false;
        return term < lastLogTerm || (term === lastLogTerm && index <= lastLogIndex);
      })
      .map(([voter]) => voter);
  }
}

function lacks(core: RaftCore, index: LogIndex, term: Term): boolean {
  return index >= core.firstLogIndex && core.termAt(index) !== term;
}
