/** Which keys a request reads, which it may change, and which it has certainly changed. */

import { describedWrite } from '../../../../base/resp/catalog/catalog.js';
import { keysOf } from '../../../../base/resp/catalog/command-keys.js';
import { type BinaryString, ErrorReply, type Reply, SimpleString } from '../../../../base/resp/reply.js';
import type { ClientCommand, SingleCommand } from '../../../store/command.js';
import { commandTable } from '../../../store/commands/command-table.js';
import { hasScripts } from '../../../store/commands/scripts/script-entries.js';
import { isAboutDatabases } from '../../../store/fetched-keys.js';

export interface KeyUse {
  /** What a script does is known only where it runs, so it counts as reading and writing all keys that it declares. */
  readonly read: readonly BinaryString[];
  readonly written: readonly BinaryString[];
  /** It empties or swaps databases. */
  readonly flushes: boolean;
}

export function keyUseOf(command: ClientCommand): KeyUse {
  const read: BinaryString[] = [];
  const written: BinaryString[] = [];
  let flushes = false;
  for (const each of command.kind === 'single' ? [command] : command.commands) {
    const known = commandTable.get(each.arguments[0] ?? '');
    const isWrite = known?.kind === 'write' && !known.specification.flags.includes('readonly');
    const isRead = !isWrite || hasScripts(each);
    flushes ||= isWrite && isAboutDatabases(each);
    for (const key of keysIn(each)) {
      if (isRead) read.push(key);
      if (isWrite) written.push(key);
    }
  }
  return { read, written, flushes };
}

/** The keys for which the reply proves that the feed reports a change. It may leave some out. */
export function certainlyChanged(command: ClientCommand, use: KeyUse, reply: Reply): readonly BinaryString[] {
  if (command.kind === 'single') return changedBy(command, reply);
  const { commands } = command;
  // The replies of the node's own commands would shift the others, and on etcd a later write of a key can undo an earlier one.
  const isPlain =
    commands.every(({ arguments: [name = ''] }) => commandTable.has(name)) &&
    !hasScripts(command) &&
    new Set(use.written).size === use.written.length;
  if (!isPlain || !Array.isArray(reply) || reply.length !== commands.length) return [];
  return commands.flatMap((each, at) => changedBy(each, reply[at] ?? null));
}

function changedBy(command: SingleCommand, reply: Reply): readonly BinaryString[] {
  if (reply instanceof ErrorReply) return [];
  const [name = '', ...rest] = command.arguments;
  const keys = keysIn(command);
  // With a time in the past, SET of a key that does not exist changes nothing.
  const isSet =
    name === 'SET' && reply instanceof SimpleString && !rest.slice(2).some((word) => /^[ep]xat$/i.test(word));
  const proof = describedWrite(name)?.proof;
  const isCounted =
    (proof === 'counts-changes' || proof === 'counts-writes') &&
    typeof reply === 'number' &&
    reply >= keys.length;
  return isSet || isCounted || proof === 'always-changes' || proof === 'always-writes' ? keys : [];
}

function keysIn({ arguments: words }: SingleCommand): readonly BinaryString[] {
  const description = commandTable.get(words[0] ?? '')?.specification.description;
  return description === undefined || description.group === 'pubsub' ? [] : keysOf(description, words);
}
