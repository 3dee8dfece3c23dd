/**
 * The commands with which conclave's own tools observe and control a node. Applications never need them, so they are answered
 * while clients are paused or disturbed: otherwise the node would look dead.
 */

import type { BinaryString } from '../../base/resp/reply.js';
import { upperCase } from '../../base/resp/upper-case.js';

export const TOOL_COMMANDS: ReadonlySet<string> = new Set([
  'BACKUP',
  'DRAIN',
  'ENDPOINT',
  'ETCD',
  'EVENTS',
  'FAULT',
  'PAXOS',
  'RAFT',
  'SHARD',
  'SNAPSHOT',
  'STAGE',
  'TRACE',
]);

/** With this client name, conclave marks its own connections, which faults for single commands leave alone. Nodes do not keep it. */
export const TOOL_NAME = 'conclave-tool';

/** Every connection begins with them. */
const GREETINGS: ReadonlySet<string> = new Set(['AUTH', 'HELLO']);

/** `name` is as the client sent it. */
export function isToolCommand(name: BinaryString): boolean {
  return TOOL_COMMANDS.has(upperCase(name));
}

/** Also the greeting with which conclave marks a connection as its own. `words` begin with the name in upper case. */
export function isToolRequest(words: readonly BinaryString[]): boolean {
  const [name = ''] = words;
  return TOOL_COMMANDS.has(name) || ((name === 'HELLO' || name === 'CLIENT') && words.at(-1) === TOOL_NAME);
}

/** What conclave adds to a connection that carries the commands of a user: greetings, and checks of the node. */
export function isOwnRequest(name: string, words: readonly BinaryString[], isTool: boolean): boolean {
  if (name === 'HELLO' || name === 'CLIENT' || name === 'PING') return words.at(-1) === TOOL_NAME;
  return (
    name === 'ENDPOINT' || (name === 'SHARD' && words[1] === 'DEFAULT') || (isTool && TOOL_COMMANDS.has(name))
  );
}

/** Whether an application may depend on the answer. */
export function isForApplications(name: BinaryString): boolean {
  return !isToolCommand(name) && !GREETINGS.has(upperCase(name));
}
