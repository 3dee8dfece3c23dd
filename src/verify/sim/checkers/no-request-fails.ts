/** Checks that a slow or paused machine makes requests slower and nothing else, in a run that has no other faults. */
import { ErrorReply, isError, type Reply } from '../../../base/resp/reply.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { Answer } from '../../../server/replica/contract/engine.js';
import { hasOnlySlowness } from '../faults/slowness.js';
import type { Plan } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { EventQueue } from '../world/event-queue.js';

const FAILURES = ['CLUSTERDOWN', 'TRYAGAIN', 'UNKNOWNOUTCOME'] as const;

export class NoRequestFails {
  private readonly applies: boolean;

  constructor(
    private readonly plan: Plan,
    private readonly queue: EventQueue,
    private readonly violated: (error: ViolationError) => void,
  ) {
    this.applies = hasOnlySlowness(plan);
  }

  /** Call this when a node takes a request. Its reply counts even if the client has given up by then. */
  watch(node: NodeId, answer: Answer): Answer {
    if (!this.applies || this.queue.nowMs >= this.plan.durationMs) return answer;
    return (reply: Reply) => {
      if (reply instanceof ErrorReply && FAILURES.some((code) => isError(reply, code))) {
        const message = `${node} answered "${reply.message}", although the machine was only slow or paused`;
        this.violated(new ViolationError('slowness fails no request', message));
      }
      answer(reply);
    };
  }
}
