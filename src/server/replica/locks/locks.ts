/** What an engine does for LOCK and FENCE. */
import type { Reply } from '../../../base/resp/reply.js';
import type { LockRequest } from './lock-request.js';

export interface Locks {
  /** Calls `answer` exactly once. The returned function ends a wait as if its time were up. */
  run(request: LockRequest, answer: (reply: Reply) => void): () => void;
}
