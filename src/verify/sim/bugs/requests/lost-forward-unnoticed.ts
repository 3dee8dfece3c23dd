/** Makes the reminders of forwarding nodes name a term that nobody leads, so the leader ignores them. */
import type { PlantedBug } from '../planted-bug.js';
import { alteringGroupMessages } from './altered-messages.js';

export const lostForwardUnnoticed: PlantedBug = {
  name: 'lost-forward-unnoticed',
  title: 'a follower never asks again about a write that it has forwarded',
  story:
    'A follower hears nothing for a moment, and misses the answer to a write that it has forwarded. ' +
    'The same node still leads afterwards, so no new term decides the write. Its client gets UNKNOWNOUTCOME ' +
    'after seconds, although a majority was there nearly all the time.',
  source: 'conclave 0.10.0',
  workload: 'failover',
  exposedBy: ['one-way-partition'],
  isLikelyIn: ({ keepsMajority }) => keepsMajority === true,
  alterMessage: alteringGroupMessages((message) =>
    message.type === 'forwardReminder' ? { ...message, term: 0 } : message,
  ),
};
