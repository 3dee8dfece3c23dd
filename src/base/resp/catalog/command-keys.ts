/** Which arguments of a command are keys. */
import type { BinaryString, Words } from '../reply.js';
import { upperCase } from '../upper-case.js';
import { describedCommand } from './catalog.js';
import type { CommandDescription } from './description.js';
import { findKeys, type KeySpecification } from './key-specification.js';
import { specifySubcommand } from './specification.js';

/** For a command of the replicated machine: whether it is about all keys of one or more databases. */
export function coversDatabases({ group, keys, subcommands }: CommandDescription): boolean {
  return keys === undefined && subcommands === undefined && group !== 'pubsub';
}

/**
 * For a write other than a script: whether the data may decide which keys it uses. `RPOPLPUSH`, for example, does not touch its
 * destination if the source is empty. `MOVE` names one key, but has it in two databases.
 */
export function choosesKeys(command: CommandDescription): boolean {
  if (command.kind === 'write' && command.choosesKeys !== undefined) return command.choosesKeys;
  const { keys = [] } = command;
  return keys.length > 1 || keys.some((each) => each.type !== 'range' || each.first !== each.last);
}

/** Empty if the arguments are too malformed to tell. */
export function keysOf(
  description: CommandDescription,
  words: readonly BinaryString[],
): readonly BinaryString[] {
  let keys: readonly BinaryString[] = [];
  for (const specification of keySpecificationsOf(description, words) ?? []) {
    if (specification.use === 'not_key') continue;
    const found = findKeys(specification, words);
    keys = keys.length === 0 ? found : keys.concat(found);
  }
  return keys;
}

/** Empty for an unknown command. */
export function keysIn(words: Words): Words {
  const description = describedCommand(words[0] ?? '');
  return description === undefined ? [] : keysOf(description, words);
}

function keySpecificationsOf(
  description: CommandDescription,
  words: readonly BinaryString[],
): readonly KeySpecification[] | undefined {
  if (description.subcommands === undefined) return description.keys;
  const name = upperCase(words[1] ?? '');
  const subcommand = description.subcommands[name];
  return subcommand === undefined ? undefined : specifySubcommand(description, name, subcommand).keys;
}
