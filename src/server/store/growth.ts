/** Whether a command can add data, and how much, for the limit on memory. */

import { COMMAND_NAMES, describedWrite } from '../../base/resp/catalog/catalog.js';
import { calledIn } from '../../base/resp/catalog/specification.js';
import { hasCommandNamed, openCommand, type StoredCommand } from './codec/command-codec.js';
import type { SingleCommand } from './command.js';
import { commandTable } from './commands/command-table.js';

/** A short key takes several times its size in the log. */
export const MEMORY_PER_LOG_BYTE = 4;

/** The commands that can add much more than their own size. */
const EXPANDING: ReadonlySet<string> = new Set(COMMAND_NAMES.filter((name) => describedWrite(name)?.growth));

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

/** A generous estimate of the bytes that an encoded command adds. Most commands need no decoding for it. For `copyBytes`, see `CopyGrowth`. */
export function estimateGrowth(payload: Uint8Array, copyBytes?: number): number {
  let bytes = MEMORY_PER_LOG_BYTE * payload.length;
  if (!hasCommandNamed(payload, isExpanding)) return bytes;
  for (const { arguments: words } of singlesOf(openCommand(payload).command)) {
    bytes += describedWrite(words[0] ?? '')?.growth?.(words, copyBytes) ?? 0;
  }
  return bytes;
}

/** Whether a command of this name can add much more than its own size. */
export function isExpanding(name: string): boolean {
  return EXPANDING.has(name);
}

export function singlesOf(command: StoredCommand): Iterable<SingleCommand> {
  if (command.kind === 'transaction') return command.commands;
  return command.kind === 'single' ? [command] : [];
}
