/** Encoded requests with scripts, and the log entries that take their place. */
import { isScriptCommand, scriptTraits } from '../../../../base/resp/catalog/scripts.js';
import type { Reply } from '../../../../base/resp/reply.js';
import { replyBytesMax } from '../../../../base/resp/reply-size.js';
import {
  commandHash,
  commandName,
  encodeCommand,
  encodePart,
  hasCommandNamed,
  joinParts,
  openCommand,
  type TransactionPart,
} from '../../codec/command-codec.js';
import { trailerOf, withReply } from '../../codec/entry-trailer.js';
import type { SingleCommand, WriteCommand } from '../../command.js';
import { KEPT_REPLY_BYTES_MAX, REPLY_NOT_KEPT } from '../../receipts/receipt-table.js';
import { EFFECTS_MARK } from '../internal-commands.js';
import type { Interpreter } from './interpreter.js';

/** By `replyBytesMax`, which counts 52 bytes for a number. */
const READ_REPLY_BYTES_MAX = 256;

/** Whether a command, or one in a transaction, needs the interpreter or the cache of scripts. */
export function hasScripts(command: WriteCommand): boolean {
  if (command.kind === 'transaction') return command.commands.some(hasScripts);
  return command.kind === 'single' && isScriptCommand(command.arguments[0] ?? '');
}

/** Whether a request runs a script that was slow the last time. */
export function hasSlowScript(command: WriteCommand, interpreter: Interpreter | undefined): boolean {
  if (!interpreter?.slowScripts?.size || command.kind === 'clock') return false;
  if (command.kind === 'transaction')
    return command.commands.some((each) => hasSlowScript(each, interpreter));
  const [verb = '', source = ''] = command.arguments;
  const given = scriptTraits(verb)?.source;
  if (given === undefined) return false;
  return interpreter.slowScripts.has(given === 'sha' ? source.toLowerCase() : interpreter.nameOf(source));
}

/** Like `hasScripts`, for an encoded command. */
export function encodesScripts(payload: Uint8Array): boolean {
  return hasCommandNamed(payload, isScriptCommand);
}

/** The same for equal requests, and rarely for different ones. A node that forwards without ids looks for it in the log. */
function fingerprintOf(request: Uint8Array): string {
  return commandHash(request).toString(36);
}

/** The entry of a request without effects only moves the clock. Its commit shows that the leader's keys were current. */
export function encodeEffects(
  request: Uint8Array,
  effects: readonly SingleCommand[],
  earlier: readonly TransactionPart[] = [],
): Uint8Array {
  if (earlier.length + effects.length === 0) return encodeCommand({ kind: 'clock' }, 0);
  const mark = { kind: 'single', database: 0, arguments: [EFFECTS_MARK, fingerprintOf(request)] } as const;
  if (earlier.length > 0) return joinParts([encodePart([mark]), ...earlier, encodePart(effects)]);
  return encodeCommand({ kind: 'transaction', watched: [], commands: [mark, ...effects] }, 0);
}

/**
 * The entry with the effects of a request. If the request has an id, the entry also carries its reply, which no replica could work out.
 * A request without effects may simply run again, so with a reply that is longer than a status or a few numbers, it gets no receipt.
 */
export function carryingReply(effects: Uint8Array, reply: Reply, request: Uint8Array): Uint8Array {
  if (trailerOf(request) === 0) return effects;
  const bytes = replyBytesMax(reply);
  if (bytes > READ_REPLY_BYTES_MAX && openCommand(effects).command.kind === 'clock') return effects;
  return withReply(effects, bytes > KEPT_REPLY_BYTES_MAX ? REPLY_NOT_KEPT : reply, request);
}

/** The fingerprint of the request whose effects an entry has; null for any other entry. */
export function fingerprintIn(entry: Uint8Array): string | null {
  if (commandName(entry) !== null) return null;
  const { command } = openCommand(entry);
  if (command.kind !== 'transaction') return null;
  const [first] = command.commands;
  return first?.arguments[0] === EFFECTS_MARK ? (first.arguments[1] ?? null) : null;
}
