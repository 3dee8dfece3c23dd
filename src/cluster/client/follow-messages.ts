/** The messages that the nodes of a cluster send each other, for as long as they are watched, through restarts of nodes. */

import { pause } from '../../base/host/waiting.js';
import type { Reply } from '../../base/resp/reply.js';
import type { ShardId } from '../../contracts/shards/slots.js';
import type { SentMessage } from '../../contracts/trace/peer-message.js';
import type { NodeAddress } from '../api/backend.js';
import { unanswered } from '../api/client-error.js';
import type { ClusterAccess, ClusterIdentity } from './connect-to-node.js';
import { followFeed } from './follow-feed.js';
import { parseMessage } from './parse-event.js';

/** A node that takes longer is tried again, and is not reported. */
const SUBSCRIBE_TIMEOUT_MS = 1000;
const RECONNECT_PAUSE_MS = 250;

export interface MessageOptions extends ClusterAccess, ClusterIdentity {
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
  const push = (items: readonly Reply[]): void => {
    const message = parseMessage(items[1]);
    if (message !== null && !signal.aborted) onMessage(message);
  };
  const { host, password, shard } = options;
  const connecting = { host, password, cluster: options, shard, timeoutMs: SUBSCRIBE_TIMEOUT_MS, signal };
  while (!signal.aborted) {
    // A node that is down has no messages to show.
    await followFeed(member, connecting, ['TRACE', 'MESSAGES'], push).catch(unanswered);
    // Aborting ends the pause early.
    await pause(host, RECONNECT_PAUSE_MS, signal);
  }
}
