/** For planted bugs in the messages about forwarded writes. */
import type {
  Forward,
  ForwardReminder,
  ReplicaMessage,
} from '../../../../server/replica/contract/replica-message.js';

type Forwarding = Forward | ForwardReminder;

/** Applies `alter` with and without shards. */
export function alteringGroupMessages(
  alter: (message: Forwarding) => Forwarding,
): (message: ReplicaMessage) => ReplicaMessage {
  return (message) => {
    if (message.type !== 'shard') return isForwarding(message) ? alter(message) : message;
    return isForwarding(message.message) ? { ...message, message: alter(message.message) } : message;
  };
}

function isForwarding(message: ReplicaMessage): message is Forwarding {
  return message.type === 'forward' || message.type === 'forwardReminder';
}
