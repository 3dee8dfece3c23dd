/**
 * Runs single-key commands on one key, for engines that replicate each key separately. The state of a key is
 * one binary string: its head (`codec/record-head.ts`), the expiry time if it does (8
 * bytes, float64, big-endian), and the value. A key without a state does not exist.
 *
 * Versions are deliberately left out, because there is no WATCH without transactions.
 */

import { keysOf } from '../../base/resp/catalog/command-keys.js';
import { isScriptCommand } from '../../base/resp/catalog/scripts.js';
import { PAXOS_COLLECTION_BYTES_MAX } from '../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import { upperCase } from '../../base/resp/upper-case.js';
import { UnknownEntryError } from '../../contracts/versions/unknown-entry.js';
import { encodingIn, expiresIn, recordHead } from './codec/record-head.js';
import type { SingleCommand } from './command.js';
import { checkArity, unknownCommand } from './commands/arity.js';
import { commandTable } from './commands/command-table.js';
import { Execution } from './commands/execution.js';
import { sweepKey } from './commands/hashes/fields.js';
import { internalCommands } from './commands/internal-commands.js';
import { RECORD_READ } from './commands/internal-reads.js';
import { NO_MESSAGES } from './commands/publish.js';
import { ScriptAborted } from './commands/scripts/interpreter.js';
import type { LocalScripts } from './commands/scripts/local-scripts.js';
import { readsByPattern } from './commands/sort/patterns.js';
import { POLL_READ } from './commands/streams/polls.js';
import { isCollection, isDue, type KeyRecord, typeName } from './keyspace/key-record.js';
import type { Keys } from './keyspace/keys.js';
import { SingleRecord } from './keyspace/single-record.js';
import { refuse } from './refusal.js';

const TIME_BYTES = 8;

const COLLECTION_TOO_LARGE = new ErrorReply(
  `NOTSUPPORTED under Paxos a collection may have at most ${PAXOS_COLLECTION_BYTES_MAX} bytes, because each command replicates it whole; nothing was done. Use several keys, or Raft`,
);

const OTHER_KEY = new ErrorReply(
  'NOTSUPPORTED under Paxos a script may use only the one key that it declares, because each key is replicated separately; nothing was done',
);

const scratch = new Float64Array(1);
const scratchBytes = new Uint8Array(scratch.buffer);

/** The state of a key after a command; the identical string if nothing changed. */
export interface SingleKeyResult {
  readonly state: BinaryString | null;
  readonly reply: Reply;
}

/**
 * The key of a command that uses only one. Null for commands on several keys, a whole database or two
 * databases.
 */
export function singleKeyOf(commandArguments: readonly BinaryString[]): BinaryString | null {
  const [name = '', second = ''] = commandArguments;
  if (name === RECORD_READ) return second;
  if (name === POLL_READ) return singleKeyOf(commandArguments.slice(1));
  const description = commandTable.get(name)?.specification.description;
  if (description === undefined || name === 'MOVE' || readsByPattern(commandArguments)) return null;
  const keys = keysOf(description, commandArguments);
  return keys.length === 1 ? (keys[0] ?? null) : null;
}

/** Whether a command uses no keys, so its answer needs no consensus. */
export function isWithoutKeys(commandArguments: readonly BinaryString[]): boolean {
  const [name = '', second = ''] = commandArguments;
  const description = commandTable.get(name)?.specification.description;
  if (description !== undefined && isScriptCommand(name))
    return keysOf(description, commandArguments).length === 0;
  // Functions are not supported, so flushing them twice is harmless.
  if (name === 'FUNCTION') return true;
  return description?.subcommands !== undefined && upperCase(second) === 'HELP';
}

/** Whatever key a command names, it gets this record. */
class OneKey implements Keys {
  record: SingleRecord | null = null;

  find(): SingleRecord | null {
    return this.record;
  }

  put(_database: number, _key: BinaryString, record: SingleRecord | null): void {
    this.record = record;
  }

  version(): number {
    return 0;
  }

  publish(): void {
    refuse(NO_MESSAGES);
  }
}

/** A script can name any key, but only the one that it has declared is there. */
export function checkOwnKey(script: SingleCommand, database: number, key: BinaryString): void {
  if (database !== script.database || key !== singleKeyOf(script.arguments))
    throw new ScriptAborted(OTHER_KEY);
}

function confined(keys: OneKey, script: SingleCommand): Keys {
  const check = (database: number, key: BinaryString): void => checkOwnKey(script, database, key);
  return {
    find: (database, key) => {
      check(database, key);
      return keys.find();
    },
    put: (database, key, record) => keys.put(database, key, record),
    checkKey: check,
    version: () => 0,
    publish: () => refuse(NO_MESSAGES),
  };
}

export class SingleKeyMachine {
  private readonly key = new OneKey();
  private readonly execution = new Execution(this.key);

  /** `random` returns numbers in [0, 1). */
  constructor(
    random: () => number = () => 0,
    private readonly scripts: LocalScripts | null = null,
  ) {
    this.execution.random = random;
  }

  /** Runs a command on its key, which does not exist if it has expired at `nowMs`. */
  run(state: BinaryString | null, command: SingleCommand, nowMs: number): SingleKeyResult {
    const { execution } = this;
    execution.nowMs = Math.floor(nowMs);
    const before = state === null ? null : decodeState(state);
    this.key.record = isDue(before?.expiresAtMs ?? null, execution.nowMs) ? null : before;
    // What a read has found due goes for good, or a node with a slower clock would show it again.
    sweepKey(execution, '', Number.POSITIVE_INFINITY);
    const reply = this.reply(command);
    const after = this.key.record;
    if (after === before && before !== null) return { state, reply };
    if (after !== null && isCollection(after.encoding) && after.valueLength > PAXOS_COLLECTION_BYTES_MAX) {
      return { state, reply: COLLECTION_TOO_LARGE };
    }
    return { state: after === null ? null : encodeState(after), reply };
  }

  /** Runs a command that uses no keys. */
  reply(command: SingleCommand): Reply {
    const [name = ''] = command.arguments;
    if (this.scripts !== null && isScriptCommand(name))
      return this.scripts.run(command, confined(this.key, command), this.execution.nowMs);
    this.execution.isRevised = command.isRevised === true;
    this.execution.isNewer = command.isNewer === true;
    this.execution.isQuiet = command.isQuiet === true;
    const known = commandTable.get(name);
    if (known === undefined && !internalCommands.has(name)) return unknownCommand(command.arguments);
    if (known === undefined) return internalCommands.get(name)?.(this.execution, command.arguments) ?? null;
    return checkArity(known.specification, command.arguments) ?? known.run(this.execution, command.arguments);
  }
}

/** When the key expires, in milliseconds since the epoch; Infinity if it does not. */
export function expiryOf(state: BinaryString): number {
  if (!expires(state)) return Number.POSITIVE_INFINITY;
  for (let at = 0; at < TIME_BYTES; at += 1) scratchBytes[TIME_BYTES - 1 - at] = state.charCodeAt(1 + at);
  return scratch[0] ?? 0;
}

/** For people: a string as it is, and the type and size of a collection. */
export function shownContent(state: BinaryString): BinaryString {
  const encoding = encodingIn(state.charCodeAt(0));
  const content = contentOf(state);
  return encoding !== null && isCollection(encoding)
    ? `(${typeName(encoding)} of ${content.length} bytes)`
    : content;
}

function contentOf(state: BinaryString): BinaryString {
  return state.slice(1 + (expires(state) ? TIME_BYTES : 0));
}

function expires(state: BinaryString): boolean {
  return expiresIn(state.charCodeAt(0));
}

export function decodeState(state: BinaryString): SingleRecord {
  const head = state.charCodeAt(0);
  const encoding = encodingIn(head);
  if (encoding === null) throw new UnknownEntryError(`unknown kind of value ${head}`);
  return new SingleRecord(contentOf(state), encoding, expires(state) ? expiryOf(state) : null);
}

function encodeState({ encoding, expiresAtMs, value }: KeyRecord): BinaryString {
  if (expiresAtMs === null) return String.fromCharCode(recordHead(encoding, false)) + value;
  scratch[0] = expiresAtMs;
  let time = '';
  for (let at = TIME_BYTES - 1; at >= 0; at -= 1) time += String.fromCharCode(scratchBytes[at] ?? 0);
  return String.fromCharCode(recordHead(encoding, true)) + time + value;
}
