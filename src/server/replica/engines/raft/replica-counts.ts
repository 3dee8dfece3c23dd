/**
 * Counts the followers that have the writes, for WAIT. Only the leader knows each follower's progress. Other
 * nodes ask the leader when a client starts to wait, unless a request is open, and then once per tick. A lost
 * request or answer is replaced by the next one.
 */

import type { LogIndex, NodeId, Term } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { ReplicaCount } from '../../contract/engine.js';
import { type Host, randomFirstNumber } from '../../contract/host.js';
import type { FollowersProgress, GroupMessage } from '../../contract/replica-message.js';

interface Followed {
  /** Earlier requests may have been answered before the last write. */
  readonly firstQuestion: number;
  /** Includes all writes from before the count started; null until a leader has answered. */
  index: LogIndex | null;
  reached: number;
}

/** A Raft group, as one node sees it. */
export interface CountedGroup {
  /** Null if the node knows of none, or is the leader itself. */
  otherLeader(): NodeId | null;
  term(): Term;
  voterCount(): number;
  /** See `leaderProgress`. */
  ownProgress(): FollowersProgress | null;
}

export function countedGroup(core: RaftCore): CountedGroup {
  return {
    otherLeader: () => (core.leader === core.id ? null : core.leader),
    term: () => core.term,
    voterCount: () => core.committedConfiguration.voters.length,
    ownProgress: () => leaderProgress(core),
  };
}

/** Null unless `core` leads and knows how far earlier leaders had committed. */
export function leaderProgress(core: RaftCore): FollowersProgress | null {
  const { commitIndex, role, term } = core;
  if (role !== 'leader' || core.termAt(commitIndex) !== term) return null;
  return { commitIndex, matchIndexes: core.followers().map(({ matchIndex }) => matchIndex) };
}

export class ReplicaCounts {
  private readonly followed = new Set<Followed>();
  private lastQuestion: number | null = null;
  private hasAskedInTick = false;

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
  follow(): ReplicaCount {
    const firstQuestion = this.questionsAsked() + 1;
    const followed: Followed = { firstQuestion, index: null, reached: this.leastFollowers() };
    this.followed.add(followed);
    this.ask();
    return {
      now: () => {
        const progress = this.group.ownProgress();
        if (progress !== null) take(followed, progress);
        return followed.reached;
      },
      isFromLeader: () => followed.index !== null,
      end: () => this.followed.delete(followed),
    };
  }

  /**
   * `node` considers this node the leader of `term`. If it is not, it does not answer: uncommitted entries of
   * two terms may differ, so progress on one log says nothing about the other.
   */
  asked(node: NodeId, term: Term, question: number): void {
    const progress = term === this.group.term() ? this.group.ownProgress() : null;
    if (progress !== null)
      this.turns.send(node, { type: 'progressAnswer', requestId: question, term, ...progress });
  }

  /** The answer of the leader of `term`. */
  answered(term: Term, question: number, progress: FollowersProgress): void {
    if (term !== this.group.term()) return;
    if (question === this.lastQuestion) this.hasAskedInTick = false;
    for (const followed of this.followed) if (question >= followed.firstQuestion) take(followed, progress);
  }

  get isIdle(): boolean {
    return this.followed.size === 0 && !this.hasAskedInTick;
  }

  tick(): void {
    this.hasAskedInTick = false;
    if (this.followed.size > 0) this.ask();
  }

  private ask(): void {
    const leader = this.group.otherLeader();
    if (this.hasAskedInTick || leader === null) return;
    this.hasAskedInTick = true;
    this.lastQuestion = this.questionsAsked() + 1;
    this.turns.send(leader, {
      type: 'progressQuestion',
      requestId: this.lastQuestion,
      term: this.group.term(),
    });
  }

  private questionsAsked(): number {
    this.lastQuestion ??= randomFirstNumber(this.host);
    return this.lastQuestion;
  }

  /** An answered write is on a majority of the voters, of which only one is the leader. */
  private leastFollowers(): number {
    return Math.floor(this.group.voterCount() / 2);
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
