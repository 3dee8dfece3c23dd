/**
 * The commands with which conclave's own tools observe and control a node. Applications never need them, so they are answered
 * while clients are paused or disturbed: otherwise the node would look dead.
 */
import type { BinaryString } from '../../base/resp/reply.js';
import { upperCase } from '../../base/resp/upper-case.js';

export const TOOL_COMMANDS: ReadonlySet<string> = new Set([
  'BACKUP',
  'ENDPOINT',
  'ETCD',
  'EVENTS',
  'FAULT',
  'PAXOS',
  'RAFT',
  'SHARD',
  'SNAPSHOT',
  'TRACE',
]);

/** Every connection begins with them. */
const GREETINGS: ReadonlySet<string> = new Set(['AUTH', 'HELLO']);

/** `name` is as the client sent it. */
export function isToolCommand(name: BinaryString): boolean {
  return TOOL_COMMANDS.has(upperCase(name));
}

/** Whether an application may depend on the answer. */
export function isForApplications(name: BinaryString): boolean {
  return !isToolCommand(name) && !GREETINGS.has(upperCase(name));
}
