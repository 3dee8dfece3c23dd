/** Whether a command can add data, and how much, for the limit on memory. */
import { VALUE_BYTES_MAX } from '../../base/resp/limits.js';
import { commandName, openCommand, type StoredCommand } from './codec/command-codec.js';
import type { SingleCommand } from './command.js';
import { commandTable } from './commands/command-table.js';

/** A short key takes several times its size in the log. */
const MEMORY_PER_LOG_BYTE = 4;

/** Commands that can add much more than their own size, with the most that they add. */
const EXPANDING = new Map<string, (offset: number) => number>([
  ['COPY', () => VALUE_BYTES_MAX],
  ['SETBIT', (offset) => offset / 8],
  ['SETRANGE', (offset) => offset],
]);

/** Whether Redis rejects the command when its memory is full. */
export function mayGrow(command: StoredCommand): boolean {
  for (const {
    arguments: [name = ''],
  } of singlesOf(command)) {
    if (commandTable.get(name)?.specification.flags.includes('denyoom')) return true;
  }
  return false;
}

/** A generous estimate of the bytes that an encoded command adds. Most commands need no decoding for it. */
export function estimateGrowth(payload: Uint8Array): number {
  let bytes = MEMORY_PER_LOG_BYTE * payload.length;
  if (!mayExpand(payload)) return bytes;
  for (const {
    arguments: [name = '', , offset],
  } of singlesOf(openCommand(payload).command)) {
    bytes += Math.min(EXPANDING.get(name)?.(Math.abs(Number(offset))) || 0, VALUE_BYTES_MAX);
  }
  return bytes;
}

function mayExpand(payload: Uint8Array): boolean {
  const name = commandName(payload);
  if (name !== null) return EXPANDING.has(name);
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
  return [...EXPANDING.keys()].some((each) => bytes.includes(each));
}

function singlesOf(command: StoredCommand): Iterable<SingleCommand> {
  if (command.kind === 'transaction') return command.commands;
  return command.kind === 'single' ? [command] : [];
}
