/** The messages that the nodes of a cluster send each other, for as long as they are watched, through restarts of nodes. */

import { ErrorReply, type Reply } from '../../base/resp/reply.js';
import { pause } from '../../base/system/poll.js';
import type { EngineName } from '../../contracts/report/engines.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { SentMessage } from '../../contracts/trace/peer-message.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { connectToNode } from './connect-to-node.js';
import { parseMessage } from './parse-event.js';

/** A node that takes longer is tried again, and is not reported. */
const SUBSCRIBE_TIMEOUT_MS = 1000;
const RECONNECT_PAUSE_MS = 250;

export interface MessageOptions {
  readonly members: readonly NodeAddress[];
  /** One char per byte; null: none. */
  readonly password: string | null;
  readonly clusterId: string;
  readonly engine: EngineName;
  /** By default, the messages are those of the metadata group. */
  readonly shard?: ShardId | undefined;
}

/** Nodes that are down join when they are back. Returns a function that stops it. */
export function followMessages(
  options: MessageOptions,
  onMessage: (message: SentMessage) => void,
): () => void {
  const closing = new AbortController();
  for (const member of options.members) void followNode(member, options, onMessage, closing.signal);
  return () => closing.abort();
}

async function followNode(
  member: NodeAddress,
  options: MessageOptions,
  onMessage: (message: SentMessage) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    await followConnection(member, options, onMessage, signal).catch((error: unknown) => {
      // A node that is down, or of an older version, has no messages to show.
      if (!(error instanceof ClientError)) throw error;
    });
    // Aborting ends the pause early.
    await pause(RECONNECT_PAUSE_MS, signal);
  }
}

/** Resolves when the connection has ended. Rejects with ClientError if the node cannot be reached. */
async function followConnection(
  member: NodeAddress,
  options: MessageOptions,
  onMessage: (message: SentMessage) => void,
  signal: AbortSignal,
): Promise<void> {
  let closed = (): void => {};
  const ended = new Promise<void>((resolve) => {
    closed = resolve;
  });
  const push = (items: readonly Reply[]): void => {
    const message = parseMessage(items[1]);
    if (message !== null && !signal.aborted) onMessage(message);
  };
  const { password, shard } = options;
  const connecting = { password, cluster: options, shard, timeoutMs: SUBSCRIBE_TIMEOUT_MS, signal };
  const connection = await connectToNode(member, connecting, { push, closed });
  const close = (): void => connection.close();
  signal.addEventListener('abort', close);
  if (signal.aborted) close();
  try {
    const reply = await connection.call(['TRACE', 'MESSAGES'], SUBSCRIBE_TIMEOUT_MS);
    if (!(reply instanceof ErrorReply)) await ended;
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}
