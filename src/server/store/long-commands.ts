/** Which commands a node runs with pauses, because they may take long although they are short. */

import { COMMAND_NAMES, describedWrite } from '../../base/resp/catalog/catalog.js';
import { commandName, setsClock } from './codec/command-codec.js';
import { isPlainSet } from './codec/plain-set.js';
import type { ReadCommand, SingleCommand } from './command.js';
import { commandTable, longHandlerOf } from './commands/command-table.js';
import { readsByPattern } from './commands/sort/patterns.js';
import { DATABASE_COUNT } from './keyspace/keyspace.js';

/** Smaller entries never take long, unless they set the clock back or change many elements of a collection. */
const LONG_ENTRY_BYTES_MIN = 16 * 1024;
const QUICK_ENTRY_BYTES_MAX = 1024;

const LONG_WRITES: ReadonlySet<string> = new Set(
  COMMAND_NAMES.filter((name) => describedWrite(name)?.isLong),
);

/** Whether the encoded command from `start` to `end` takes microseconds, whatever the store holds. */
export function isQuickWrite(bytes: Uint8Array, start: number, end: number): boolean {
  return end - start <= QUICK_ENTRY_BYTES_MAX && isPlainSet(bytes, start);
}

/** Whether the encoded command from `start` to `end` must be applied with pauses. */
export function mayWriteLong(bytes: Uint8Array, start: number, end: number): boolean {
  if (isQuickWrite(bytes, start, end)) return false;
  if (end - start >= LONG_ENTRY_BYTES_MIN || setsClock(bytes, start)) return true;
  const name = commandName(bytes, start);
  return name === null || LONG_WRITES.has(name);
}

/** Whether `readLong` must answer a command. */
export function isLongRead({ arguments: [name = ''], database }: ReadCommand): boolean {
  return longHandlerOf(name) !== null && database < DATABASE_COUNT;
}

/** Whether a long read finds its keys only as it runs, so that no entry may be applied until it ends. */
export function needsStoreAlone({ arguments: words }: ReadCommand): boolean {
  return readsByPattern(words);
}

/** Whether the time of a read depends on the data. A transaction may pause after each of these. */
export function isSlowRead({ arguments: [name = ''] }: SingleCommand): boolean {
  const known = commandTable.get(name);
  return known?.kind === 'read' && !known.specification.flags.includes('fast');
}
