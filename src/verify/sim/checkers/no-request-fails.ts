/**
 * Checks that faults make requests slower and nothing else, in two kinds of runs: those with only a slow or paused machine, and those in
 * which one node fails at a time.
 *
 * The second kind excuses a node that joins or leaves, one that is away for longer than `BRIEF_MS_MAX`, and a leader's own write whose outcome
 * a snapshot hides.
 */
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { isFailure } from '../../../contracts/faults/single-fault.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Answer } from '../../../server/replica/contract/engine.js';
import { hiddenBySnapshot } from '../../../server/replica/contract/error-replies.js';
import { BRIEF_MS_MAX } from '../faults/single-failures.js';
import { hasOnlySlowness } from '../faults/slowness.js';
import { VOTERS_MIN } from '../faults/survival.js';
import { foundersOf, type Plan, type PlannedFault } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { EventQueue } from '../world/event-queue.js';

export class NoRequestFails {
  private readonly applies: boolean;
  /** The newest fault of each node. */
  private readonly struck = new Map<NodeId, PlannedFault>();

  constructor(
    private readonly plan: Plan,
    private readonly queue: EventQueue,
    private readonly violated: (error: ViolationError) => void,
  ) {
    // A shard with fewer replicas has no majority without any one of them.
    const hasSpare = (plan.sharding?.replicas ?? VOTERS_MIN) >= VOTERS_MIN;
    this.applies = plan.keepsMajority ? hasSpare : hasOnlySlowness(plan);
  }

  faultBegan(fault: PlannedFault, nodes: readonly NodeId[]): void {
    if (fault.name !== 'members') for (const node of nodes) this.struck.set(node, fault);
  }

  /** Call this when a node takes a request. Its reply counts even if the client has given up by then. */
  watch(node: NodeId, answer: Answer): Answer {
    const startedMs = this.queue.nowMs;
    if (!this.applies || startedMs >= this.plan.durationMs) return answer;
    return (reply: Reply) => {
      if (reply instanceof ErrorReply && isFailure(reply)) this.judge(node, reply, startedMs);
      answer(reply);
    };
  }

  private judge(node: NodeId, error: ErrorReply, startedMs: number): void {
    const answered = `${node} answered "${error.message}", although`;
    if (!this.plan.keepsMajority)
      this.violated(
        new ViolationError('slowness fails no request', `${answered} the machine was only slow or paused`),
      );
    else if (!this.isExcused(node, error, startedMs))
      this.violated(
        new ViolationError('a majority fails no request', `${answered} it could reach a majority in time`),
      );
  }

  private isExcused(node: NodeId, error: ErrorReply, startedMs: number): boolean {
    const isLeaving = this.plan.faults.some(
      ({ name, target }) => name === 'members' && !target.includes(node),
    );
    if (isLeaving || !foundersOf(this.plan).includes(node)) return true;
    const fault = this.struck.get(node);
    if (fault === undefined || fault.untilMs < startedMs) return false;
    // A leader's own writes have no receipts.
    const isHidden = error.detail.endsWith(hiddenBySnapshot().detail);
    return isHidden || Math.round(fault.untilMs - fault.atMs) > BRIEF_MS_MAX;
  }
}
