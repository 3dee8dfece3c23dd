/** Rejects commands that have no reply, or one that never ends: the REPL would wait forever. */

import { usageError } from '../../../base/errors/user-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';

const UNANSWERED: readonly (readonly [start: string, reason: string, hint: string])[] = [
  ['EVENTS FOLLOW', 'has a reply that never ends', 'Use: conclave events --follow'],
  ['TRACE FOLLOW', 'has a reply that never ends', 'Use: conclave trace COMMAND'],
  ...['UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE'].map(
    (name) => [name, 'has nothing to end here', 'Ctrl-C ends a subscription.'] as const,
  ),
  ['CLIENT REPLY OFF', 'turns off replies', 'Use it in a client that does not wait for replies.'],
  ['CLIENT REPLY SKIP', 'turns off replies', 'Use it in a client that does not wait for replies.'],
];

/** Throws a usage error for one of them. */
export function refuseUnanswered(words: readonly BinaryString[]): void {
  const typed = `${words.join(' ').toUpperCase()} `;
  for (const [start, reason, hint] of UNANSWERED) {
    if (typed.startsWith(`${start} `)) throw usageError('NOT_HERE', `${start} ${reason}.`, hint);
  }
}
