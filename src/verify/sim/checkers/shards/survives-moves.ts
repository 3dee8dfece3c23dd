/** While replicas of a shard are created and deleted, its members keep what is committed. */
import { isQuorum, isVoter } from '../../../../protocols/consensus/quorum.js';
import type { Configuration, LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import { ViolationError } from '../../violation.js';
import type { Checker, Invariant, Knowledge } from '../raft/invariant.js';
import type { Observation } from '../raft/observation.js';

const NAME = 'committed entries survive moves';

export const survivesMoves: Invariant = {
  name: NAME,
  source: 'dissertation, sections 4.1 and 4.3',
  promise: 'a majority of the voters has every committed entry, and no voter deletes its replica',
  checker: (knowledge) => new Holders(knowledge),
};

class Holders implements Checker {
  /** For a node that is down, its last core. What its disk holds is checked when it is back. */
  private readonly cores = new Map<NodeId, RaftCore>();
  /** A fault has destroyed their data, and they have not recovered yet. That is no flaw of the protocol. */
  private readonly excused = new Set<NodeId>();
  /** The newest committed entry. By log matching, whoever has it has all. */
  private index: LogIndex = 0;
  private term: Term = 0;

  constructor(private readonly knowledge: Knowledge) {}

  stepped({ node, core, before, now, cutFrom }: Observation): void {
    this.cores.set(node, core);
    if (core.lost === null) this.excused.delete(node);
    const isNewer = now.commitIndex > this.index;
    if (isNewer) {
      this.index = now.commitIndex;
      this.term = core.termAt(now.commitIndex) ?? 0;
    }
    if (isNewer || before === null || cutFrom !== null) this.checkMajority();
  }

  damaged(node: NodeId): void {
    this.excused.add(node);
  }

  /** Changes of the members are barriers, so the entry that is still promised has the same voters. */
  lostPower(): void {
    const { committed } = this.knowledge;
    while (this.index > 0 && !committed.has(this.index)) this.index -= 1;
    this.term = committed.get(this.index)?.term ?? 0;
  }

  dropped(node: NodeId): void {
    this.cores.delete(node);
    if (this.excused.has(node) || !isVoter(this.configuration, node)) return;
    throw new ViolationError(
      NAME,
      `${node} deletes its replica, but is still a voter at entry ${this.index}, the newest committed one`,
    );
  }

  private get configuration(): Configuration {
    return this.knowledge.configurations.at(this.index, this.term);
  }

  /** Once a joint configuration is committed, the new voters may commit alone. */
  private checkMajority(): void {
    const { configuration, index, term } = this;
    const holds = (voter: NodeId): boolean => {
      const core = this.cores.get(voter);
      if (this.excused.has(voter)) return true;
      return core !== undefined && (index < core.firstLogIndex || core.termAt(index) === term);
    };
    if (index === 0 || isQuorum({ ...configuration, votersOutgoing: [] }, holds)) return;
    const { voters } = configuration;
    throw new ViolationError(
      NAME,
      `entry ${index} of term ${term} is committed, but of the voters ${voters.join(', ')}, it is missing on ${voters.filter((voter) => !holds(voter)).join(', ')}`,
    );
  }
}
