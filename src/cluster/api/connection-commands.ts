/** The Redis commands that are more than one request and one reply: they change their connection, or take it over. */

import { usageError } from '../../base/errors/user-error.js';
import { ErrorReply, type Reply, SimpleString, type Words } from '../../base/resp/reply.js';

const FOLLOWED = ['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE', 'MONITOR', 'CHANGES FOLLOW'];
/** These set an option of their connection, and have the same effect when they are repeated on another. */
const SETUP = [
  ...['AUTH', 'HELLO', 'READONLY', 'READWRITE', 'SHARD SELECT', 'SHARD DEFAULT'],
  ...['CLIENT SETNAME', 'CLIENT SETINFO', 'CLIENT NO-EVICT', 'CLIENT NO-TOUCH'],
];
const STATEFUL = [...SETUP, 'SELECT', 'MULTI', 'WATCH', 'RESET'];
/** These show or change what a node knows of its own clients, or make the connection one that they count. */
const ABOUT_CLIENTS = [
  'CLIENT',
  'CONFIG',
  'INFO',
  'MONITOR',
  'PUBSUB',
  'SLOWLOG',
  'SUBSCRIBE',
  'PSUBSCRIBE',
  'SSUBSCRIBE',
];
/** These count the subscribers of their node, or bind the connection to its node for commands that are not known yet. */
const NEAR_CLIENTS = ['PUBLISH', 'SPUBLISH', 'MULTI', 'WATCH'];
const UNANSWERED: readonly (readonly [start: string, reason: string, hint: string])[] = [
  ['EVENTS FOLLOW', 'has a reply that never ends', 'Use: conclave events --follow'],
  ['TRACE BALLOTS', 'has a reply that never ends', 'See the ballots in: conclave dash'],
  ['TRACE COMMANDS', 'has a reply that never ends', 'Use: conclave monitor'],
  ['TRACE FOLLOW', 'has a reply that never ends', 'Use: conclave trace COMMAND'],
  ['TRACE MESSAGES', 'has a reply that never ends', 'See the messages in: conclave dash'],
  ...['UNSUBSCRIBE', 'PUNSUBSCRIBE', 'SUNSUBSCRIBE'].map(
    (name) => [name, 'has nothing to end here', 'Ctrl-C ends a subscription.'] as const,
  ),
  ['CLIENT REPLY OFF', 'turns off replies', 'Use it in a client that does not wait for replies.'],
  ['CLIENT REPLY SKIP', 'turns off replies', 'Use it in a client that does not wait for replies.'],
];

/**
 * The database and the options, such as READONLY, that commands have set on a connection. A client that is given these keeps them up
 * to date, and sets them again on each new connection.
 */
export class ConnectionSettings {
  database = 0;
  /** The last command for each option, in the order in which they were sent. */
  commands: readonly Words[] = [];
  /** Rises with every change. */
  version = 0;
  private queued: Words[] = [];

  remember(words: Words, reply: Reply): void {
    if (reply instanceof ErrorReply) return;
    const name = nameOf(words);
    if (name === 'MULTI') this.queued = [];
    else if (name === 'RESET') this.reset();
    else if (reply instanceof SimpleString && reply.text === 'QUEUED') this.queued.push(words);
    else if (name === 'EXEC' && Array.isArray(reply)) {
      for (const [place, command] of this.queued.splice(0).entries()) this.remember(command, reply[place]);
    } else if (name === 'SELECT') this.set(Number(words[1]), this.commands);
    else if (commandAmong(SETUP, words) !== undefined) {
      const others = this.commands.filter((other) => optionOf(other) !== optionOf(words));
      this.set(this.database, [...others, words]);
    }
  }

  /** Drops the options that `isDropped` chooses by the name of their command, and returns those names. */
  drop(isDropped: (name: string) => boolean): readonly string[] {
    const names = [...new Set(this.commands.map(nameOf))].filter(isDropped);
    const kept = this.commands.filter((words) => !names.includes(nameOf(words)));
    if (names.length > 0) this.set(this.database, kept);
    return names;
  }

  reset(): void {
    this.set(0, []);
  }

  private set(database: number, commands: readonly Words[]): void {
    this.database = database;
    this.commands = commands;
    this.version += 1;
  }
}

/** Equal for two commands of which the later one replaces the earlier. */
function optionOf(words: Words): string {
  const start = commandAmong(SETUP, words);
  if (start === 'HELLO') return `${words}`;
  return start === 'CLIENT SETINFO' ? `${start} ${words[2]?.toUpperCase()}` : `${start}`;
}

export function nameOf([name = '']: Words): string {
  return name.toUpperCase();
}

/** Whether the node keeps sending after the command, so that it needs `Keys.follow`. */
export function isFollowed(words: Words): boolean {
  return commandAmong(FOLLOWED, words) !== undefined;
}

/** Whether the command is of use only on the node of the application. */
export function isAboutClients(words: Words): boolean {
  return ABOUT_CLIENTS.includes(nameOf(words));
}

/** Whether the command works on any node, but may have a better reply on that of the application. */
export function isBetterNearClients(words: Words): boolean {
  return NEAR_CLIENTS.includes(nameOf(words));
}

export function isReset(words: Words): boolean {
  return words.length === 1 && nameOf(words) === 'RESET';
}

export function isScriptKill(words: Words): boolean {
  return words.length === 2 && nameOf(words) === 'SCRIPT' && words[1]?.toUpperCase() === 'KILL';
}

/** Whether the command changes what later commands on its connection do. */
export function leavesState(words: Words): boolean {
  return commandAmong(STATEFUL, words) !== undefined;
}

/** For a caller that takes exactly one reply. Throws a usage error with `hint` if more would follow. */
export function refuseFollowed(words: Words, hint: string): void {
  const command = commandAmong(FOLLOWED, words);
  if (command !== undefined) throw usageError('NOT_HERE', `${command} has a reply that never ends.`, hint);
}

/** Throws a usage error for a command that has no reply, or one that only a tool of conclave can show. */
export function refuseUnanswered(words: Words): void {
  for (const [start, reason, hint] of UNANSWERED) {
    if (commandAmong([start], words) !== undefined) throw usageError('NOT_HERE', `${start} ${reason}.`, hint);
  }
}

/** Every command passes here several times, and nearly all are ruled out by their name. */
function commandAmong(starts: readonly string[], words: Words): string | undefined {
  const name = nameOf(words);
  return starts.find(
    (start) =>
      start.startsWith(name) && start.split(' ').every((word, place) => words[place]?.toUpperCase() === word),
  );
}
