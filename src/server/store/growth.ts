/** Whether a command can add data, and how much, for the limit on memory. */

import { calledIn } from '../../base/resp/catalog/specification.js';
import { VALUE_BYTES_MAX } from '../../base/resp/limits.js';
import { commandName, openCommand, type StoredCommand } from './codec/command-codec.js';
import type { SingleCommand } from './command.js';
import { commandTable } from './commands/command-table.js';
import { DENSE_BYTES } from './commands/hyperloglog/counter.js';

/** A short key takes several times its size in the log. */
export const MEMORY_PER_LOG_BYTE = 4;

/** They make a collection out of others, of any size. */
export const COMBINING_COMMANDS: ReadonlySet<string> = new Set([
  ...['SDIFFSTORE', 'SINTERSTORE', 'SORT', 'SUNIONSTORE'],
  ...['ZDIFFSTORE', 'ZINTERSTORE', 'ZRANGESTORE', 'ZUNIONSTORE'],
]);

type Growth = (commandArguments: readonly string[]) => number;

/** Commands that can add much more than their own size, with the most that they add. */
const EXPANDING = new Map<string, Growth>([
  ...['COPY', ...COMBINING_COMMANDS].map((name) => [name, () => Number.POSITIVE_INFINITY] as const),
  [
    'BITFIELD',
    (words) => words.reduce((most, word, at) => Math.max(most, fieldBytes(words[at - 1], word)), 0),
  ],
  ['BITOP', () => VALUE_BYTES_MAX],
  ...['PFADD', 'PFDEBUG', 'PFMERGE'].map((name) => [name, () => DENSE_BYTES] as const),
  ['SETBIT', ([, , offset]) => valueBytes(Number(offset) / 8)],
  ['SETRANGE', ([, , offset]) => valueBytes(Number(offset))],
]);

/** The name of each expanding command contains one of these. */
const NAME_PARTS = ['BIT', 'COPY', 'PF', 'SETRANGE', 'SORT', 'STORE'];

function valueBytes(length: number): number {
  return Math.min(Math.abs(length) || 0, VALUE_BYTES_MAX);
}

/** An offset follows a type, and after `#` it counts fields of up to 8 bytes. */
function fieldBytes(previous: string | undefined, word: string): number {
  if (!/^[iu]\d+$/.test(previous ?? '')) return 0;
  return valueBytes(word.startsWith('#') ? 8 * Number(word.slice(1)) : Number(word) / 8);
}

/** Whether Redis rejects the command when its memory is full. */
export function mayGrow(command: StoredCommand): boolean {
  for (const single of singlesOf(command)) if (isGrowing(single.arguments)) return true;
  return false;
}

/** Like `mayGrow`, for the arguments of one command. */
export function isGrowing(words: readonly string[]): boolean {
  const command = commandTable.get(words[0] ?? '');
  return command !== undefined && calledIn(command.specification, words).flags.includes('denyoom');
}

/** A generous estimate of the bytes that an encoded command adds. Most commands need no decoding for it. */
export function estimateGrowth(payload: Uint8Array): number {
  let bytes = MEMORY_PER_LOG_BYTE * payload.length;
  if (!mayExpand(payload)) return bytes;
  for (const { arguments: words } of singlesOf(openCommand(payload).command)) {
    bytes += EXPANDING.get(words[0] ?? '')?.(words) ?? 0;
  }
  return bytes;
}

/** Whether a command of this name can add much more than its own size. */
export function isExpanding(name: string): boolean {
  return EXPANDING.has(name);
}

function mayExpand(payload: Uint8Array): boolean {
  const name = commandName(payload);
  if (name !== null) return EXPANDING.has(name);
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  return NAME_PARTS.some((each) => bytes.includes(each));
}

function singlesOf(command: StoredCommand): Iterable<SingleCommand> {
  if (command.kind === 'transaction') return command.commands;
  return command.kind === 'single' ? [command] : [];
}
