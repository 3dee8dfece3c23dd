/** Every command that clients may send, by name, wherever it runs. */

import type { Words } from '../reply.js';
import { upperCase } from '../upper-case.js';
import { bitCommands } from './bits.js';
import { connectionCommands } from './connections.js';
import { counterCommands } from './counters.js';
import { databaseCommands } from './databases.js';
import type { CommandDescription } from './description.js';
import { expiryCommands } from './expiry.js';
import { fieldExpiryCommands } from './field-expiry.js';
import { geoCommands } from './geo.js';
import { hashCommands } from './hashes.js';
import { hyperLogLogCommands } from './hyperloglog.js';
import { keyCommands } from './keys.js';
import { listCommands } from './lists.js';
import { lockCommands } from './locks.js';
import { publishCommands, subscriptionCommands } from './pubsub.js';
import { rangeCommands } from './ranges.js';
import { scanCommands } from './scan.js';
import { scriptCommands } from './scripts.js';
import { serverCommands } from './server.js';
import { setCommands } from './sets.js';
import { sortCommands } from './sort.js';
import { sortedSetRangeCommands } from './sorted-set-ranges.js';
import { sortedSetCommands } from './sorted-sets.js';
import { streamCommands } from './streams.js';
import { stringCommands } from './strings.js';
import type { WriteTraits } from './traits.js';
import { transactionCommands } from './transactions.js';

const ALL: readonly CommandDescription[] = [
  ...bitCommands,
  ...connectionCommands,
  ...counterCommands,
  ...databaseCommands,
  ...expiryCommands,
  ...geoCommands,
  ...hashCommands,
  ...fieldExpiryCommands,
  ...hyperLogLogCommands,
  ...keyCommands,
  ...listCommands,
  ...lockCommands,
  ...publishCommands,
  ...rangeCommands,
  ...scanCommands,
  ...scriptCommands,
  ...serverCommands,
  ...setCommands,
  ...sortCommands,
  ...sortedSetCommands,
  ...sortedSetRangeCommands,
  ...streamCommands,
  ...stringCommands,
  ...subscriptionCommands,
  ...transactionCommands,
];

const byName: ReadonlyMap<string, CommandDescription> = new Map(
  ALL.map((command) => [command.name, command] as const).sort(([one], [other]) => (one < other ? -1 : 1)),
);

/** In upper case, sorted. */
export const COMMAND_NAMES: readonly string[] = [...byName.keys()];

/** By the name of their group, such as `sorted-set`; both sorted. */
export const COMMAND_GROUPS: ReadonlyMap<string, readonly CommandDescription[]> = new Map(
  [...new Set(ALL.map(({ group }) => group))]
    .sort()
    .map((name) => [name, [...byName.values()].filter(({ group }) => group === name)]),
);

/** Undefined if there is no such command. The case of `name` does not matter. */
export function describedCommand(name: string): CommandDescription | undefined {
  return byName.get(upperCase(name));
}

/** Undefined unless `name`, in upper case, is a write. */
export function describedWrite(name: string): (CommandDescription & WriteTraits) | undefined {
  const command = byName.get(name);
  return command?.kind === 'write' ? command : undefined;
}

/** Gives a write that only reads, such as SORT without STORE, the name of its read-only form. Any other command is returned as it is. */
export function asReadIfPossible(words: Words): Words {
  const name = words[0] ?? '';
  return describedWrite(name)?.onlyReads?.(words) ? words.with(0, `${name}_RO`) : words;
}

/** The syntax of a command's arguments; undefined if there is no such command. */
export function redisSyntax(name: string): string | undefined {
  return describedCommand(name)?.syntax;
}
