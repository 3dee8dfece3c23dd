/** Forwards writes without their order, so the leader proposes them as they arrive. */
import type { GroupMessage } from '../../../../server/replica/contract/replica-message.js';
import type { PlantedBug } from '../planted-bug.js';

function withoutOrder(message: GroupMessage): GroupMessage {
  if (message.type !== 'forward') return message;
  const { order: _order, ...unordered } = message;
  return unordered;
}

export const forwardsReordered: PlantedBug = {
  name: 'forwards-reordered',
  title: 'a leader proposes forwarded writes in the order in which they arrive',
  story:
    'A client sends two writes of a key to a follower without waiting. The follower forwards each in a message ' +
    'of its own, and the second overtakes the first. Both are acknowledged, but the key ends up with the first ' +
    'value. The history is linearizable, because the writes overlap.',
  source: 'conclave 0.3.0',
  workload: 'order',
  alterMessage: (message) => {
    if (message.type === 'shard') return { ...message, message: withoutOrder(message.message) };
    return message.type === 'forward' ? withoutOrder(message) : message;
  },
};
