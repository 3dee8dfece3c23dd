/**
 * What a client gets if a bug strikes its request but leaves the replicated state intact. Stopping the node would be worse than the
 * bug: the request is tried on the next node, or is in the log of all of them.
 *
 * This covers reads, also in the log or in a script, and writes under Paxos and etcd, which replicate only their result. A write
 * that fails while Raft applies it may be half done, so it does stop the node. In the simulator, each of these bugs fails the
 * run.
 */

import { errorMessage } from '../../base/errors/user-error.js';
import { type BinaryString, ErrorReply } from '../../base/resp/reply.js';
import type { LongTask } from './long-task.js';

/** Same order as in pino, which prints the stack of `err`. */
export interface BugLog {
  error(fields: { readonly err: unknown; readonly command?: string }, message: string): void;
}

const NOTHING_DONE = new ErrorReply(
  'ERR this request failed because of a bug in conclave; nothing was done. Please report it, with the output of: conclave logs',
);
const OUTCOME_HIDDEN = new ErrorReply(
  'UNKNOWNOUTCOME the reply was lost because of a bug in conclave; the command may or may not have happened. Please report it, with the output of: conclave logs',
);

/** For a request that has changed nothing. */
export function requestFailed(log: BugLog, command: BinaryString, error: unknown): ErrorReply {
  log.error({ err: error, command }, 'a request failed because of a bug');
  return NOTHING_DONE;
}

/** Replaces a reply that could not be encoded. Only `UNKNOWNOUTCOME` is true of a command that may have written. */
export function encodingFailed(log: BugLog, error: unknown, isRead: boolean): ErrorReply {
  log.error({ err: error }, 'a reply could not be encoded because of a bug');
  return isRead ? NOTHING_DONE : OUTCOME_HIDDEN;
}

/** Runs a task that changes nothing, and returns the result of `failed` if it throws. */
export function* guardTask<Result>(
  begin: () => LongTask<Result>,
  failed: (error: unknown) => Result,
): LongTask<Result> {
  try {
    return yield* begin();
  } catch (error) {
    return failed(error);
  }
}

export function isAllocationFailure(error: unknown): boolean {
  return /allocation failed|failed to allocate/i.test(errorMessage(error));
}
