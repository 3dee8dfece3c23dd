/** Which arguments of a command are keys. */
import type { BinaryString } from '../reply.js';
import type { CommandDescription } from './description.js';

/** Whether a command names the keys that it uses. */
function hasKeys({ hasKeyBehindSubcommand, keys, movableKeys }: CommandDescription): boolean {
  return keys !== undefined || movableKeys !== undefined || hasKeyBehindSubcommand === true;
}

/** For a command of the replicated machine: whether it is about all keys of one or more databases. */
export function coversDatabases(description: CommandDescription): boolean {
  return !hasKeys(description) && description.group !== 'scripting' && description.group !== 'pubsub';
}

/** Empty if the arguments are too malformed to tell. */
export function keysOf(
  { hasKeyBehindSubcommand, keys: positions, movableKeys }: CommandDescription,
  commandArguments: readonly BinaryString[],
): readonly BinaryString[] {
  if (hasKeyBehindSubcommand === true) return commandArguments.slice(2, 3);
  const keys: BinaryString[] = [];
  if (positions !== undefined) {
    const { first, step } = positions;
    const last = positions.last < 0 ? commandArguments.length + positions.last : positions.last;
    for (let at = first; at <= last && at < commandArguments.length; at += step) {
      keys.push(commandArguments[at] ?? '');
    }
  }
  return movableKeys === undefined ? keys : keys.concat(movableKeys(commandArguments));
}
