/** Transfers leadership when a leader shuts down cleanly. */
import { isVoter } from '../../../../protocols/consensus/quorum.js';
import type { LogIndex, NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftCore } from '../../../../protocols/raft/core.js';
import type { FollowerProgress } from '../../../../protocols/raft/replication/progress.js';
import type { Host } from '../../contract/host.js';
import { waitUntil } from '../../contract/node-replica.js';
import { APPLIED_QUESTION, type GroupMessage, type ProgressAnswer } from '../../contract/replica-message.js';
import type { RaftEngine } from './raft-engine.js';

/** Writes wait while the leader asks, so this counts all time. */
const ASKING_MS_MAX = 1000;

type IsConnected = (peer: NodeId) => boolean;

/**
 * A node that has restarted has all entries long before it has applied them, and as the leader it would hold up all clients until then. The
 * core does not know what its followers have applied, so the leader asks them.
 */
export class HandOver {
  private readonly applied = new Map<NodeId, LogIndex>();

  constructor(
    private readonly core: RaftCore,
    private readonly engine: Pick<RaftEngine, 'transferLeadership' | 'unansweredWrites'>,
    private readonly host: Pick<Host, 'every' | 'nowMs'>,
    private readonly turns: { send(to: NodeId, message: GroupMessage): unknown },
  ) {}

  /** See `NodeReplica.handOver`. If all nodes stop at once, no follower stays connected, so no transfer begins. */
  async run(isConnected: IsConnected, timeoutMs: number): Promise<void> {
    const { core, engine, host } = this;
    const goal = core.commitIndex;
    // A follower may have restarted since it last answered for WAIT.
    this.applied.clear();
    await Promise.all([
      waitUntil(() => engine.unansweredWrites === 0, timeoutMs, host),
      this.askUntilApplied(goal, isConnected, timeoutMs),
    ]);
    const successor = this.candidates(isConnected).sort(
      (one, other) =>
        this.nearness(other, goal) - this.nearness(one, goal) || other.matchIndex - one.matchIndex,
    )[0]?.id;
    if (successor === undefined) return;
    let ended = false;
    const end = (): void => {
      ended = true;
    };
    engine.transferLeadership(successor, end, false);
    await waitUntil(() => ended || !isConnected(successor), timeoutMs, host);
  }

  asked(node: NodeId): void {
    const { appliedIndex: commitIndex, term } = this.core;
    this.turns.send(node, {
      type: 'progressAnswer',
      requestId: APPLIED_QUESTION,
      term,
      commitIndex,
      matchIndexes: [],
    });
  }

  answered(follower: NodeId, { commitIndex }: ProgressAnswer): void {
    this.applied.set(follower, commitIndex);
  }

  private askUntilApplied(goal: LogIndex, isConnected: IsConnected, timeoutMs: number): Promise<void> {
    const { core, host, turns } = this;
    const untilMs = host.nowMs() + ASKING_MS_MAX;
    const askAgain = (): boolean => {
      const candidates = this.candidates(isConnected);
      const isReady = candidates.some((each) => this.nearness(each, goal) === goal);
      if (isReady || candidates.length < 2 || host.nowMs() >= untilMs) return false;
      for (const { id } of candidates)
        turns.send(id, { type: 'progressQuestion', requestId: APPLIED_QUESTION, term: core.term });
      return true;
    };
    return waitUntil(() => !askAgain(), timeoutMs, host);
  }

  /** How far a follower has come, up to `goal`. One that has not answered may be ready, so it ranks just below those that are. */
  private nearness({ id, matchIndex }: FollowerProgress, goal: LogIndex): number {
    return Math.min(this.applied.get(id) ?? goal - 0.5, matchIndex, goal);
  }

  /** The followers that could take over; none unless this node leads. */
  private candidates(isConnected: IsConnected): FollowerProgress[] {
    const { core } = this;
    if (core.role !== 'leader') return [];
    return core
      .followers()
      .filter(({ id, recentlyActive, recovering }) => recentlyActive && !recovering && isConnected(id))
      .filter(({ id }) => isVoter(core.configuration, id));
  }
}
