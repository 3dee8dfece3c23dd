/**
 * Runs single-key commands on one key, for engines that replicate each key separately. The state of a key is
 * one binary string: a byte for the encoding and whether the key expires, the expiry time if it does (8
 * bytes, float64, big-endian), and the value. A key without a state does not exist.
 *
 * Versions are deliberately left out, because there is no WATCH without transactions.
 */

import type { BinaryString, Reply } from '../../base/resp/reply.js';
import { upperCase } from '../../base/resp/upper-case.js';
import { UnknownEntryError } from '../../contracts/versions/unknown-entry.js';
import type { SingleCommand } from './command.js';
import { checkArity, unknownCommand } from './commands/arity.js';
import { commandTable } from './commands/command-table.js';
import { Execution } from './commands/execution.js';
import { RECORD_READ, readRecord } from './commands/internal-reads.js';
import { Encoding, isDue, type KeyRecord } from './keyspace/key-record.js';
import { Keyspace } from './keyspace/keyspace.js';

const ENCODING_MASK = 3;
const EXPIRES_FLAG = 4;
const TIME_BYTES = 8;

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
  const [name = '', second = '', third] = commandArguments;
  if (name === RECORD_READ) return second;
  const { description, keys } = commandTable.get(name)?.specification ?? {};
  if (description?.hasKeyBehindSubcommand === true) return third ?? null;
  if (keys?.first !== 1 || name === 'MOVE') return null;
  const { step } = keys;
  const last = keys.last < 0 ? commandArguments.length + keys.last : keys.last;
  // The last argument of MSET is a value.
  return last < 1 + step ? second : null;
}

/** Whether a command uses no keys, so its answer needs no consensus. */
export function isWithoutKeys([name = '', second = '']: readonly BinaryString[]): boolean {
  // Functions are not supported, so flushing them twice is harmless.
  return name === 'FUNCTION' || (name === 'OBJECT' && upperCase(second) === 'HELP');
}

/** What a key holds that is not in the memory of a database. */
export class SingleRecord implements KeyRecord {
  constructor(
    readonly value: BinaryString,
    readonly encoding: Encoding,
    readonly expiresAtMs: number | null,
  ) {}

  get valueLength(): number {
    return this.value.length;
  }

  get reply(): BinaryString {
    return this.value;
  }

  part(start: number, end: number): BinaryString {
    return this.value.slice(start, end);
  }
}

/** Runs commands on one record instead of a database. */
class SingleKeyExecution extends Execution {
  record: SingleRecord | null = null;

  constructor() {
    super(new Keyspace());
  }

  override find(): KeyRecord | null {
    return this.record;
  }

  override put(
    _key: BinaryString,
    value: BinaryString,
    expiresAtMs: number | null = null,
    encoding: Encoding = Encoding.Automatic,
  ): void {
    this.record = isDue(expiresAtMs, this.nowMs) ? null : new SingleRecord(value, encoding, expiresAtMs);
  }

  override remove(): boolean {
    const existed = this.record !== null;
    this.record = null;
    return existed;
  }
}

export class SingleKeyMachine {
  private readonly execution = new SingleKeyExecution();

  /** Runs a command on its key, which does not exist if it has expired at `nowMs`. */
  run(state: BinaryString | null, command: SingleCommand, nowMs: number): SingleKeyResult {
    const { execution } = this;
    execution.nowMs = Math.floor(nowMs);
    const before = state === null ? null : decodeState(state);
    execution.record = isDue(before?.expiresAtMs ?? null, execution.nowMs) ? null : before;
    const reply = this.reply(command);
    const after = execution.record;
    if (after === before && before !== null) return { state, reply };
    return { state: after === null ? null : encodeState(after), reply };
  }

  /** Runs a command that uses no keys. */
  reply(command: SingleCommand): Reply {
    const [name = ''] = command.arguments;
    if (name === RECORD_READ) return readRecord(this.execution, command.arguments);
    const known = commandTable.get(name);
    if (known === undefined) return unknownCommand(command.arguments);
    return checkArity(known.specification, command.arguments) ?? known.run(this.execution, command.arguments);
  }
}

/** When the key expires, in milliseconds since the epoch; Infinity if it does not. */
export function expiryOf(state: BinaryString): number {
  if ((state.charCodeAt(0) & EXPIRES_FLAG) === 0) return Number.POSITIVE_INFINITY;
  for (let at = 0; at < TIME_BYTES; at += 1) scratchBytes[TIME_BYTES - 1 - at] = state.charCodeAt(1 + at);
  return scratch[0] ?? 0;
}

export function contentOf(state: BinaryString): BinaryString {
  return state.slice(1 + (expires(state) ? TIME_BYTES : 0));
}

function expires(state: BinaryString): boolean {
  return (state.charCodeAt(0) & EXPIRES_FLAG) !== 0;
}

function decodeState(state: BinaryString): SingleRecord {
  const head = state.charCodeAt(0);
  const encoding = (head & ENCODING_MASK) as Encoding;
  if (!(head <= EXPIRES_FLAG + 2) || encoding > 2)
    throw new UnknownEntryError(`unknown kind of value ${head}`);
  return new SingleRecord(contentOf(state), encoding, expires(state) ? expiryOf(state) : null);
}

function encodeState({ encoding, expiresAtMs, value }: KeyRecord): BinaryString {
  if (expiresAtMs === null) return String.fromCharCode(encoding) + value;
  scratch[0] = expiresAtMs;
  let time = '';
  for (let at = TIME_BYTES - 1; at >= 0; at -= 1) time += String.fromCharCode(scratchBytes[at] ?? 0);
  return String.fromCharCode(encoding | EXPIRES_FLAG) + time + value;
}
