/** Gives each forwarded message a sequence of its own, so the leader proposes them as they arrive. */
import type { PlantedBug } from '../planted-bug.js';
import { alteringGroupMessages } from './altered-messages.js';

export const forwardsReordered: PlantedBug = {
  name: 'forwards-reordered',
  title: 'a leader proposes forwarded writes in the order in which they arrive',
  story:
    'A client sends two writes of a key to a follower without waiting. The follower forwards each in a message ' +
    'of its own, and the second overtakes the first. Both are acknowledged, but the key ends up with the first ' +
    'value. The history is linearizable, because the writes overlap.',
  source: 'conclave 0.3.0',
  workload: 'order',
  alterMessage: alteringGroupMessages((message) => {
    if (message.type !== 'forward') return { ...message, term: 0 };
    return { ...message, order: { incarnation: message.requestId, firstOpen: message.requestId } };
  }),
};
