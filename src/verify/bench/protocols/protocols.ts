/** The protocols that the load generator can use. */
import type { Conversation, ConversationEvents, ConversationOptions } from './conversation.js';
import { EtcdConversation } from './etcd/etcd-conversation.js';
import { RedisConversation } from './redis/redis-conversation.js';

export type ProtocolName = 'redis' | 'etcd';

export function openConversation(
  protocol: ProtocolName,
  options: ConversationOptions,
  events: ConversationEvents,
): Conversation {
  return protocol === 'redis'
    ? new RedisConversation(options, events)
    : new EtcdConversation(options, events);
}
