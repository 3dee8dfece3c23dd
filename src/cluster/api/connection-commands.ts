/** The Redis commands that are more than one request and one reply: they change their connection, or take it over. */

import { usageError } from '../../base/errors/user-error.js';
import type { BinaryString } from '../../base/resp/reply.js';

const FOLLOWED = ['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE', 'MONITOR', 'CHANGES FOLLOW'];
const SETUP = [
  ...['AUTH', 'HELLO', 'READONLY', 'READWRITE', 'SHARD SELECT', 'SHARD DEFAULT'],
  ...['CLIENT SETNAME', 'CLIENT SETINFO', 'CLIENT NO-EVICT', 'CLIENT NO-TOUCH'],
];
const UNANSWERED: readonly (readonly [start: string, reason: string, hint: string])[] = [
  ['EVENTS FOLLOW', 'has a reply that never ends', 'Use: conclave events --follow'],
  ['TRACE FOLLOW', 'has a reply that never ends', 'Use: conclave trace COMMAND'],
  ['TRACE MESSAGES', 'has a reply that never ends', 'See the messages in: conclave dash'],
  ...['UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE'].map(
    (name) => [name, 'has nothing to end here', 'Ctrl-C ends a subscription.'] as const,
  ),
  ['CLIENT REPLY OFF', 'turns off replies', 'Use it in a client that does not wait for replies.'],
  ['CLIENT REPLY SKIP', 'turns off replies', 'Use it in a client that does not wait for replies.'],
];

/** Whether the node keeps sending after the command, so that it needs `Keys.follow`. */
export function isFollowed(words: readonly BinaryString[]): boolean {
  return commandAmong(FOLLOWED, words) !== undefined;
}

/** Whether the command sets an option of its connection, and has the same effect when it is repeated on another. */
export function isSetup(words: readonly BinaryString[]): boolean {
  return commandAmong(SETUP, words) !== undefined;
}

/** Whether the command changes what later commands on its connection do. */
export function leavesState(words: readonly BinaryString[]): boolean {
  return isSetup(words) || commandAmong(['SELECT', 'MULTI', 'WATCH', 'RESET'], words) !== undefined;
}

/** For a caller that takes exactly one reply. Throws a usage error with `hint` if more would follow. */
export function refuseFollowed(words: readonly BinaryString[], hint: string): void {
  const command = commandAmong(FOLLOWED, words);
  if (command !== undefined) throw usageError('NOT_HERE', `${command} has a reply that never ends.`, hint);
}

/** Throws a usage error for a command that has no reply, or one that only a tool of conclave can show. */
export function refuseUnanswered(words: readonly BinaryString[]): void {
  for (const [start, reason, hint] of UNANSWERED) {
    if (commandAmong([start], words) !== undefined) throw usageError('NOT_HERE', `${start} ${reason}.`, hint);
  }
}

function commandAmong(starts: readonly string[], words: readonly BinaryString[]): string | undefined {
  return starts.find((start) =>
    start.split(' ').every((word, place) => words[place]?.toUpperCase() === word),
  );
}
