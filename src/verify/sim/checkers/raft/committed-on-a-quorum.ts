/**
 * Entries are committed only if a majority has acknowledged them, and are still on those disks after a
 * restart.
 */
import { isQuorum, votersOf } from '../../../../protocols/consensus/quorum.js';
import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import { ViolationError } from '../../violation.js';
import type { Checker, Invariant, Knowledge } from './invariant.js';
import { withoutMajority } from './missing-majority.js';
import type { NodeState, Observation } from './observation.js';

const NAME = 'committed entries are on a majority';

export const committedOnAQuorum: Invariant = {
  name: NAME,
  source: 'Raft, section 5.3',
  promise: 'a leader commits an entry only once a majority of the voters has it on disk',
  checker: (knowledge) => new Acknowledgements(knowledge),
};

class Acknowledgements implements Checker {
  /** The last index that each follower acknowledged in each term. An old leader may still count it. */
  private readonly followers = new Map<NodeId, Map<Term, LogIndex>>();
  /** The last index for which each leader counted itself toward the majority. */
  private readonly leaders = new Map<NodeId, LogIndex>();

  constructor(private readonly knowledge: Knowledge) {}

  sent(message: RaftMessage): void {
    if (message.type !== 'appendEntriesResponse' && message.type !== 'installSnapshotResponse') return;
    const { from, term, matchIndex } = message;
    const byTerm = this.followers.get(from) ?? new Map<Term, LogIndex>();
    this.followers.set(from, byTerm);
    byTerm.set(term, Math.max(byTerm.get(term) ?? 0, matchIndex));
  }

  stepped(observation: Observation): void {
    const { node, before, now } = observation;
    if (before === null) this.checkRecovered(observation);
    else if (now.role === 'leader' && now.commitIndex > before.commitIndex)
      this.checkCommit(node, before, now);
  }

  damaged(node: NodeId): void {
    this.leaders.delete(node);
  }

  lostPower(): void {
    this.leaders.clear();
  }

  dropped(node: NodeId): void {
    this.leaders.delete(node);
  }

  /** A leader that commits an entry may append a new configuration in the same step, so the earlier one counts. */
  private checkCommit(node: NodeId, before: NodeState, now: NodeState): void {
    const configuration = this.knowledge.configurations.at(before.lastLogIndex, before.lastLogTerm);
    const others = (voter: NodeId): boolean => voter !== node && this.has(voter, now.term, now.commitIndex);
    if (isQuorum(configuration, others)) return;
    this.leaders.set(node, now.commitIndex);
    const holds = (voter: NodeId): boolean => voter === node || others(voter);
    if (isQuorum(configuration, holds)) return;
    const voters = votersOf(configuration);
    const holders = voters.filter(holds);
    throw new ViolationError(
      NAME,
      `${node} commits entry ${now.commitIndex} in term ${now.term}, which ${holders.length === 0 ? 'no voter' : `only ${holders.join(', ')}`} can have on disk; the voters are ${voters.join(', ')}`,
      `${node} commits entry ${now.commitIndex} in term ${now.term} ${withoutMajority(configuration, holds)}`,
    );
  }

  private has(voter: NodeId, term: Term, index: LogIndex): boolean {
    return (this.followers.get(voter)?.get(term) ?? 0) >= index;
  }

  private checkRecovered({ node, core }: Observation): void {
    const index = this.leaders.get(node) ?? 0;
    const term = this.knowledge.committed.get(index)?.term;
    if (term === undefined || index < core.firstLogIndex || core.termAt(index) === term) return;
    throw new ViolationError(
      NAME,
      `${node} restarted without entry ${index} of term ${term}, although its own copy had counted toward the majority`,
    );
  }
}
