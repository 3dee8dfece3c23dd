/**
 * All commands of the replicated machine, with their descriptions and handlers. The node adds its own
 * commands.
 */

import { bitCommands } from '../../../base/resp/catalog/bits.js';
import { counterCommands } from '../../../base/resp/catalog/counters.js';
import { databaseCommands } from '../../../base/resp/catalog/databases.js';
import type { MachineCommandDescription } from '../../../base/resp/catalog/description.js';
import { expiryCommands } from '../../../base/resp/catalog/expiry.js';
import { fieldExpiryCommands } from '../../../base/resp/catalog/field-expiry.js';
import { geoCommands } from '../../../base/resp/catalog/geo.js';
import { hashCommands } from '../../../base/resp/catalog/hashes.js';
import { hyperLogLogCommands } from '../../../base/resp/catalog/hyperloglog.js';
import { keyCommands } from '../../../base/resp/catalog/keys.js';
import { listCommands } from '../../../base/resp/catalog/lists.js';
import { publishCommands } from '../../../base/resp/catalog/pubsub.js';
import { rangeCommands } from '../../../base/resp/catalog/ranges.js';
import { scanCommands } from '../../../base/resp/catalog/scan.js';
import { scriptCommands } from '../../../base/resp/catalog/scripts.js';
import { setCommands } from '../../../base/resp/catalog/sets.js';
import { sortCommands } from '../../../base/resp/catalog/sort.js';
import { sortedSetRangeCommands } from '../../../base/resp/catalog/sorted-set-ranges.js';
import { sortedSetCommands } from '../../../base/resp/catalog/sorted-sets.js';
import { type CommandSpecification, specify } from '../../../base/resp/catalog/specification.js';
import { streamCommands } from '../../../base/resp/catalog/streams.js';
import { stringCommands } from '../../../base/resp/catalog/strings.js';
import type { BinaryString, ErrorReply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { Refusal } from '../refusal.js';
import { commitRewind } from '../rewind/handlers.js';
import { RewindCommand } from '../rewind/names.js';
import { checkArity, unknownCommand } from './arity.js';
import { bitHandlers } from './bits/bits.js';
import { counterHandlers } from './counters.js';
import { databaseHandlers } from './databases.js';
import type { Handler } from './execution.js';
import { expiryHandlers } from './expiry.js';
import { geoHandlers } from './geo/geo.js';
import { fieldExpiryHandlers } from './hashes/field-expiry.js';
import { hashHandlers } from './hashes/hashes.js';
import { hyperLogLogHandlers } from './hyperloglog/hyperloglog.js';
import { keyHandlers } from './keys.js';
import { listHandlers } from './lists/lists.js';
import { type LongHandler, longReads } from './long-handlers.js';
import { publishHandlers } from './publish.js';
import { rangeHandlers } from './ranges.js';
import { scanHandlers } from './scan.js';
import { scriptHandlers } from './scripts/handlers.js';
import { setHandlers } from './sets/sets.js';
import { sortHandlers } from './sort/sort.js';
import { sortedSetHandlers } from './sorted-sets/members.js';
import { sortedSetRangeHandlers } from './sorted-sets/ranges.js';
import { streamHandlers } from './streams/streams.js';
import { stringHandlers } from './strings.js';

export interface StoreCommand {
  readonly specification: CommandSpecification;
  /** A write goes through the log; a read is answered by `Store.read`. */
  readonly kind: 'read' | 'write';
  readonly run: Handler;
  /** The same with pauses, if it may take long. */
  readonly runLong: LongHandler | null;
}

/** Keys are uppercase names, sorted. */
export const commandTable: ReadonlyMap<string, StoreCommand> = new Map(
  [
    ...define(bitCommands, bitHandlers),
    ...define(counterCommands, counterHandlers),
    ...define(databaseCommands, databaseHandlers),
    ...define(expiryCommands, expiryHandlers),
    ...define(fieldExpiryCommands, fieldExpiryHandlers),
    ...define(geoCommands, geoHandlers),
    ...define(hashCommands, hashHandlers),
    ...define(hyperLogLogCommands, hyperLogLogHandlers),
    ...define(keyCommands, keyHandlers),
    ...define(listCommands, listHandlers),
    ...define(publishCommands, publishHandlers),
    ...define(rangeCommands, rangeHandlers),
    ...define(scanCommands, scanHandlers),
    ...define(setCommands, setHandlers),
    ...define(scriptCommands, scriptHandlers),
    ...define(sortCommands, sortHandlers),
    ...define(sortedSetCommands, sortedSetHandlers),
    ...define(sortedSetRangeCommands, sortedSetRangeHandlers),
    ...define(streamCommands, streamHandlers),
    ...define(stringCommands, stringHandlers),
  ]
    .map((command) => [command.specification.name, command] as const)
    .sort(([one], [other]) => (one < other ? -1 : 1)),
);

/** Does not compile if a description has no handler or a handler has no description. */
function define<Name extends string>(
  descriptions: readonly (MachineCommandDescription & { readonly name: Name })[],
  handlers: Readonly<Record<Name, Handler>>,
): readonly StoreCommand[] {
  return descriptions.map((description) => ({
    specification: specify(description),
    kind: description.kind,
    run: answeringRefusals(handlers[description.name]),
    runLong: longFormOf(handlers[description.name]),
  }));
}

function answeringRefusals(handler: Handler): Handler {
  return (execution, commandArguments) => {
    try {
      return handler(execution, commandArguments);
    } catch (thrown) {
      if (thrown instanceof Refusal) return thrown.reply;
      throw thrown;
    }
  };
}

function longFormOf({ withPauses }: Handler & { readonly withPauses?: LongHandler }): LongHandler | null {
  if (withPauses === undefined) return null;
  return function* (execution, commandArguments) {
    try {
      return yield* withPauses(execution, commandArguments);
    } catch (thrown) {
      if (thrown instanceof Refusal) return thrown.reply;
      throw thrown;
    }
  };
}

/** Null if the command never pauses. */
export function longHandlerOf(name: string): LongHandler | null {
  if (name === RewindCommand.Commit) return commitRewind;
  return commandTable.get(name)?.runLong ?? longReads.get(name) ?? null;
}

/**
 * Returns null if `commandArguments`, as sent by the client, are a command of the machine with a valid number
 * of arguments, or else Redis's error. Redis also checks this when MULTI queues a command.
 */
export function check(commandArguments: readonly BinaryString[]): ErrorReply | null {
  const command = commandTable.get(upperCase(commandArguments[0] ?? ''));
  if (command === undefined) return unknownCommand(commandArguments);
  return checkArity(command.specification, commandArguments);
}
