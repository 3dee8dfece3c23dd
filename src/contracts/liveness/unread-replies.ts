/**
 * A client that writes to a closed socket gets a reset, and loses the replies that it has not read yet. Only by closing its own side does it
 * show that it has read them. So a node or an endpoint that stops keeps a socket open for a while after its last reply.
 */

import type { Socket } from 'node:net';
import { type Deadline, pollUntil } from '../../base/system/poll.js';

export interface Reader {
  readonly socket: Pick<Socket, 'destroyed' | 'writableEnded' | 'writableNeedDrain'>;
  /** When it was last sent a reply, by `performance.now()`. */
  readonly sentMs: number;
}

/**
 * Resolves once each client has closed its side, or has left its last reply alone for `readMs`. That counts all time, because many clients
 * never look at an idle connection. A client that reads is also awaited until its replies have ended.
 */
export async function awaitReaders(
  readers: readonly Reader[],
  readMs: number,
  deadline: Deadline,
): Promise<void> {
  const isDone = ({ sentMs, socket }: Reader): boolean => {
    const hasAllItTakes = socket.writableEnded || socket.writableNeedDrain;
    return socket.destroyed || (hasAllItTakes && performance.now() - sentMs >= readMs);
  };
  await pollUntil({ deadline }, () => readers.every(isDone));
}
