/** Which shard a command belongs to. */
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { keySlot } from '../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import type { SingleCommand, WriteCommand } from '../../store/command.js';
import { commandTable } from '../../store/commands/command-table.js';
import { RECORD_READ, VERSION_READ } from '../../store/commands/internal-reads.js';
import { COUNT_KEYS_IN_SLOT_READ } from '../../store/commands/long-handlers.js';
import { isFlush } from '../../store/commands/scripts/scripts.js';
import { POLL_READ } from '../../store/commands/streams/polls.js';
import { SUPPLY_READ } from '../../store/commands/supply.js';
import { isAboutDatabases } from '../../store/fetched-keys.js';
import { FENCE_CHECK } from '../../store/locks/handlers.js';

const CROSS_SLOT = new ErrorReply("CROSSSLOT Keys in request don't hash to the same slot");
/** Their first argument is a key, or the name of a lock, which lives in the same shard as such a key. */
const INTERNAL_READS: ReadonlySet<string> = new Set([FENCE_CHECK, RECORD_READ, SUPPLY_READ, VERSION_READ]);

/** The slot of all keys of a command, and of `channels`; null if there are none. */
export function slotOfCommand(
  command: WriteCommand,
  channels?: readonly BinaryString[],
): number | ErrorReply | null {
  if (command.kind === 'single' && command.arguments[0] === COUNT_KEYS_IN_SLOT_READ)
    return Number(command.arguments[1]);
  return slotOfKeys(channels === undefined ? keysIn(command) : keysIn(command).concat(channels));
}

/** A transaction is one entry in the log of one shard. Null if the command can be part of it. */
export function refusalInTransaction(command: SingleCommand, shardCount: number): ErrorReply | null {
  if (shardCount === 1 || !(isAboutDatabases(command) || isFlush(command.arguments))) return null;
  const name = isFlush(command.arguments) ? 'SCRIPT FLUSH' : command.arguments[0];
  return new ErrorReply(`NOTSUPPORTED ${name} covers several shards, but a transaction runs in one`);
}

export function slotOfKeys(keys: readonly BinaryString[]): number | ErrorReply | null {
  let slot: number | null = null;
  for (const key of keys) {
    const next = keySlot(key);
    if ((slot ?? next) !== next) return CROSS_SLOT;
    slot = next;
  }
  return slot;
}

function keysIn(command: WriteCommand): readonly BinaryString[] {
  if (command.kind === 'single') return keysOfSingle(command);
  if (command.kind === 'clock') return [];
  return [...command.watched.map(({ key }) => key), ...command.commands.flatMap(keysOfSingle)];
}

function keysOfSingle({ arguments: given }: SingleCommand): readonly BinaryString[] {
  const words = given[0] === POLL_READ ? given.slice(1) : given;
  const [name = ''] = words;
  const known = commandTable.get(name);
  if (known !== undefined) return keysOf(known.specification.description, words);
  return INTERNAL_READS.has(name) ? words.slice(1, 2) : [];
}
