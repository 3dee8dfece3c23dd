/**
 * A client that writes to a closed socket gets a reset, and loses the replies that it has not read yet. Only by closing its own side does it
 * show that it has read them. So a node or an endpoint that stops keeps a socket open for a while after its last reply.
 */

import type { Link } from '../../base/host/link.js';
import type { Scheduler } from '../../base/host/scheduler.js';
import { pollUntil, type TimeLimit } from '../../base/host/waiting.js';

export interface Reader {
  readonly socket: Pick<Link, 'destroyed' | 'writableEnded' | 'writableNeedDrain'>;
  /** When it was last sent a reply, on the monotonic clock. */
  readonly sentMs: number;
}

/**
 * Resolves once each client has closed its side, or has left its last reply alone for `readMs`. That counts all time, because many clients
 * never look at an idle connection. A client that reads is also awaited until its replies have ended.
 */
export async function awaitReaders(
  readers: readonly Reader[],
  readMs: number,
  limit: TimeLimit,
  scheduler: Scheduler,
): Promise<void> {
  const isDone = ({ sentMs, socket }: Reader): boolean => {
    const hasAllItTakes = socket.writableEnded || socket.writableNeedDrain;
    return socket.destroyed || (hasAllItTakes && scheduler.nowMs() - sentMs >= readMs);
  };
  await pollUntil(scheduler, limit, () => readers.every(isDone));
}
