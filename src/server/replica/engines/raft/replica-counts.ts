/**
 * Counts the followers that have the writes, for WAIT. Only the leader knows each follower's progress. Other
 * nodes ask the leader when a client starts to wait, unless a request is open, and then once per tick. A lost
 * request or answer is replaced by the next one.
 *
 * A follower has an entry before it learns that the entry is committed, and only then do its reads show it. Clients wait in order to
 * read from a replica, so the node where they wait also asks the followers what they have applied.
 */

import { isProxyName } from '../../../../contracts/members/proxy-name.js';
import type { Configuration, LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { CountGoal, ReplicaCount } from '../../contract/engine.js';
import { type Host, randomFirstNumber } from '../../contract/host.js';
import {
  APPLIED_QUESTION,
  type FollowersProgress,
  type GroupMessage,
} from '../../contract/replica-message.js';

interface Followed {
  /** Earlier requests may have been answered before the last write. */
  readonly firstQuestion: number;
  /** Includes all writes from before the count started; null until a leader has answered. */
  index: LogIndex | null;
  reached: number;
  /** The followers that have applied `index`. */
  readonly applied: Set<NodeId>;
  /** The followers that have said that they had not. A first question often overtakes the news of the commit, so it is repeated at once. */
  readonly behind: Set<NodeId>;
  readonly goal: CountGoal;
}

/** A Raft group, as one node sees it. */
export interface CountedGroup {
  readonly self: NodeId;
  leader(): NodeId | null;
  term(): Term;
  members(): Pick<Configuration, 'learners' | 'voters'>;
  /** Null if this node has no replica. */
  appliedIndex(): LogIndex | null;
  /** See `leaderProgress`. */
  ownProgress(): FollowersProgress | null;
  /** See `WriteProposer.announceCommitSoon`. */
  announceCommit(): void;
}

export function countedGroup(core: RaftCore, announceCommit: () => void): CountedGroup {
  return {
    self: core.id,
    leader: () => core.leader,
    term: () => core.term,
    members: () => core.committedConfiguration,
    appliedIndex: () => core.appliedIndex,
    ownProgress: () => leaderProgress(core),
    announceCommit,
  };
}

/** Null unless `core` leads and knows how far earlier leaders had committed. The proxy is no replica, and acknowledges before it syncs. */
export function leaderProgress(core: RaftCore): FollowersProgress | null {
  const { commitIndex, role, term } = core;
  if (role !== 'leader' || core.termAt(commitIndex) !== term) return null;
  const followers = core.followers().filter(({ id }) => !isProxyName(id));
  return { commitIndex, matchIndexes: followers.map(({ matchIndex }) => matchIndex) };
}

export class ReplicaCounts {
  private readonly followed = new Set<Followed>();
  private lastQuestion: number | null = null;
  private hasAskedInTick = false;
  /** The followers that were asked in this tick what they have applied, and have not answered. */
  private readonly awaited = new Set<NodeId>();

  constructor(
    private readonly group: CountedGroup,
    private readonly host: Pick<Host, 'random'>,
    private readonly turns: { send(to: NodeId, message: GroupMessage): unknown },
  ) {}

  /** How many followers are already known to have every write answered here. */
  known(): number {
    const progress = this.group.ownProgress();
    return progress === null ? this.leastFollowers() : countAt(progress, progress.commitIndex);
  }

  /** Counts the followers that have every write answered here so far, until the count is ended. */
  follow(goal: CountGoal): ReplicaCount {
    const firstQuestion = this.questionsAsked() + 1;
    const followed: Followed = {
      firstQuestion,
      index: null,
      reached: this.leastFollowers(),
      applied: new Set(),
      behind: new Set(),
      goal,
    };
    const isMissing = (id: NodeId): boolean =>
      !followed.applied.has(id) && id !== this.group.leader() && this.group.members().voters.includes(id);
    const shown = (): number =>
      Math.min(followed.applied.size, goal.readable - (goal.needed?.filter(isMissing).length ?? 0));
    const isReadable = (): boolean => shown() >= goal.readable;
    this.followed.add(followed);
    this.group.announceCommit();
    this.ask();
    return {
      now: () => {
        const progress = this.group.ownProgress();
        if (progress !== null) take(followed, progress);
        if (!isReadable()) this.askFollowers(followed);
        return goal.readable === 0 ? followed.reached : shown();
      },
      isConfirmed: () => followed.index !== null && isReadable(),
      end: () => this.followed.delete(followed),
    };
  }

  /**
   * `node` considers this node the leader of `term`. If it is not, it does not answer: uncommitted entries of
   * two terms may differ, so progress on one log says nothing about the other.
   */
  asked(node: NodeId, term: Term, question: number): void {
    const progress = term === this.group.term() ? this.group.ownProgress() : null;
    if (progress === null) return;
    this.group.announceCommit();
    this.turns.send(node, { type: 'progressAnswer', requestId: question, term, ...progress });
  }

  /** The answer of the leader of `term`. */
  answered(term: Term, question: number, progress: FollowersProgress): void {
    if (term !== this.group.term()) return;
    if (question === this.lastQuestion) this.hasAskedInTick = false;
    for (const followed of this.followed) {
      if (question < followed.firstQuestion) continue;
      take(followed, progress);
      followed.goal.changed();
    }
  }

  /** The answer of a follower. Only committed entries are applied, so its term does not matter. */
  applied(follower: NodeId, appliedIndex: LogIndex): void {
    this.awaited.delete(follower);
    for (const { applied, behind, goal, index } of this.followed) {
      const kind = index !== null && appliedIndex >= index ? applied : behind;
      if (kind.has(follower)) continue;
      kind.add(follower);
      goal.changed();
    }
  }

  get isIdle(): boolean {
    return this.followed.size === 0 && !this.hasAskedInTick;
  }

  tick(): void {
    this.hasAskedInTick = false;
    this.awaited.clear();
    if (this.followed.size > 0) this.ask();
  }

  private ask(): void {
    const leader = this.group.leader();
    if (this.hasAskedInTick || leader === null || leader === this.group.self) return;
    this.hasAskedInTick = true;
    this.lastQuestion = this.questionsAsked() + 1;
    this.turns.send(leader, {
      type: 'progressQuestion',
      requestId: this.lastQuestion,
      term: this.group.term(),
    });
  }

  private askFollowers({ applied, index }: Followed): void {
    const { awaited, group } = this;
    const leader = group.leader();
    if (index === null || leader === null) return;
    // One that has become the leader meanwhile makes room for the former leader.
    applied.delete(leader);
    const { learners, voters } = group.members();
    for (const id of [...voters, ...learners]) {
      if (id === leader || isProxyName(id) || applied.has(id) || awaited.has(id)) continue;
      if (id !== group.self) {
        awaited.add(id);
        this.turns.send(id, { type: 'progressQuestion', requestId: APPLIED_QUESTION, term: group.term() });
      } else if ((group.appliedIndex() ?? 0) >= index) applied.add(id);
    }
  }

  private questionsAsked(): number {
    this.lastQuestion ??= randomFirstNumber(this.host);
    return this.lastQuestion;
  }

  /** An answered write is on a majority of the voters, of which only one is the leader. */
  private leastFollowers(): number {
    return Math.floor(this.group.members().voters.length / 2);
  }
}

/** A follower never loses committed entries, so the count never decreases. */
function take(followed: Followed, progress: FollowersProgress): void {
  followed.index ??= progress.commitIndex;
  followed.reached = Math.max(followed.reached, countAt(progress, followed.index));
}

function countAt({ matchIndexes }: FollowersProgress, index: LogIndex): number {
  return matchIndexes.filter((matchIndex) => matchIndex >= index).length;
}
