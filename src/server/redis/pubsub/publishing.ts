/** The reply to PUBLISH. As in Redis Cluster, it counts the subscribers of this node only. */
import type { BinaryString, Reply } from '../../../base/resp/reply.js';
import type { Subscriptions } from './subscriptions.js';

export function isPublishing(name: BinaryString): boolean {
  return name === 'PUBLISH' || name === 'SPUBLISH';
}

/** The reply of the replicated machine to a command; if that has published a message, the number of its receivers. */
export function withReceivers(
  subscriptions: Subscriptions,
  [name = '', channel = '']: readonly BinaryString[],
  reply: Reply,
): Reply {
  return reply === 0 && isPublishing(name)
    ? subscriptions.counts.deliveriesOf(channel, name === 'SPUBLISH')
    : reply;
}
