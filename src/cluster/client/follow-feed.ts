/** One connection on which a node pushes what it sees, from its opening to its end. */

import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import type { NodeAddress } from '../api/backend.js';
import { type ConnectOptions, connectToNode } from './connect-to-node.js';

/** Returns the error of a node that refuses `command`. Rejects with ClientError if the node cannot be reached. */
export async function followFeed(
  member: NodeAddress,
  options: ConnectOptions & { readonly signal: AbortSignal },
  command: readonly BinaryString[],
  push: (items: readonly Reply[]) => void,
  began?: () => void,
): Promise<ErrorReply | null> {
  const { signal, timeoutMs } = options;
  const connection = await connectToNode(member, options, { push });
  const close = (): void => connection.close();
  signal.addEventListener('abort', close);
  if (signal.aborted) close();
  try {
    const reply = await connection.call(command, timeoutMs);
    if (reply instanceof ErrorReply) return reply;
    began?.();
    await connection.closed;
    return null;
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}
