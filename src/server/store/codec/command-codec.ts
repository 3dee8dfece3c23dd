/**
 * The encoding of commands in the log: 8 bytes of time (milliseconds since the epoch, float64, big-endian),
 * one byte for the kind, then the body. Lengths and counts are base-128 varints, low part first. The leader
 * writes the time last, in place, so a forwarded command does not have to be encoded again.
 *
 * A time may be negated: it then sets the machine's clock even if that is later. The high bit of a database marks a revised command (see
 * `revised-commands.ts`). Another bit marks a script that runs as on a replica of Redis, and a third asks for the calls of a script; both are
 * only forwarded. That third bit together with the high one is the second mark of a revised command, and all three bits are the third mark.
 * No script is revised, so there the high bit says that it meets a migration. Release 0.14.0 then runs it without that restriction.
 * The body may be followed by a trailer (`entry-trailer.ts`).
 */

import { readList } from '../../../base/bytes/composite-fields.js';
import { PayloadReader } from '../../../base/bytes/payload-reader.js';
import { PayloadWriter } from '../../../base/bytes/payload-writer.js';
import { countStep } from '../../../base/progress/work-meter.js';
import { scriptTraits } from '../../../base/resp/catalog/scripts.js';
import { UnknownEntryError } from '../../../contracts/versions/unknown-entry.js';
import type { SingleCommand, TransactionCommand, WatchedKey, WriteCommand } from '../command.js';
import { nameAt } from './command-names.js';
import { appendId, commandEnd, ID_BYTES, KIND_MASK, Trailer } from './entry-trailer.js';

const TIME_BYTES = 8;
/** The sign of a time, and the mark of a count that has more bytes. */
const HIGH_BIT = 0x80;
const REPLICA_BIT = 0x20;
const CALLS_BIT = 0x40;
const NEWER_BITS = HIGH_BIT | CALLS_BIT;
const QUIET_BITS = NEWER_BITS | REPLICA_BIT;
/** Stored on disk and sent to peers: never renumber. */
const KIND_SINGLE = 0;
const KIND_TRANSACTION = 1;
const KIND_CLOCK = 2;
const LONGEST_NAME_BYTES = 16;
const HASHED_END_BYTES = 256;

const scratch = new Float64Array(1);
const scratchBytes = new Uint8Array(scratch.buffer);

/** `timeMs` is milliseconds since the epoch; 0 if the leader will set it. */
export function encodeCommand(command: WriteCommand, timeMs: number): Uint8Array {
  const writer = new PayloadWriter(commandBytesMax(command));
  writeCommand(writer, command, timeMs);
  return writer.take();
}

/** The room that `writeCommand` needs. */
export function commandBytesMax(command: WriteCommand): number {
  return TIME_BYTES + 1 + bodyBytesMax(command) + (command.id === undefined ? 0 : ID_BYTES);
}

/** Like `encodeCommand`, into a buffer that has other commands too. */
export function writeCommand(writer: PayloadWriter, command: WriteCommand, timeMs: number): void {
  const start = writer.length;
  writer.writeFloat64(timeMs);
  if (command.isInquiry) writer.writeByte(KIND_CLOCK | Trailer.Inquiry);
  else if (command.kind === 'single') {
    writer.writeByte(KIND_SINGLE);
    writeSingle(writer, command);
  } else if (command.kind === 'transaction') {
    writer.writeByte(KIND_TRANSACTION);
    writeTransaction(writer, command);
  } else {
    writer.writeByte(KIND_CLOCK);
  }
  if (command.id !== undefined) appendId(writer, start, Trailer.ClientId, command.id);
}

/** Consecutive commands of a transaction. */
export interface TransactionPart {
  readonly count: number;
  readonly bytes: Uint8Array;
}

export function encodePart(commands: readonly SingleCommand[]): TransactionPart {
  const writer = new PayloadWriter(bodyBytesMax({ kind: 'transaction', watched: [], commands }));
  for (const command of commands) writeSingle(writer, command);
  return { count: commands.length, bytes: writer.take() };
}

/** Like `encodeCommand`, for a transaction without a time and without watched keys. */
export function joinParts(parts: readonly TransactionPart[]): Uint8Array {
  const head = new PayloadWriter(commandBytesMax({ kind: 'transaction', watched: [], commands: [] }));
  head.writeFloat64(0);
  head.writeByte(KIND_TRANSACTION);
  head.writeCount(0);
  head.writeCount(parts.reduce((sum, { count }) => sum + count, 0));
  return Buffer.concat([head.take(), ...parts.map(({ bytes }) => bytes)]);
}

/** Sets the time of the encoded command that starts at `start`, in place. */
export function setCommandTime(bytes: Uint8Array, timeMs: number, start = 0): void {
  scratch[0] = timeMs;
  for (let at = 0; at < TIME_BYTES; at += 1) bytes[start + at] = scratchBytes[TIME_BYTES - 1 - at] ?? 0;
}

/** Whether the time of the command that starts at `start` is negated. */
export function setsClock(bytes: Uint8Array, start: number): boolean {
  return (bytes[start] ?? 0) >= HIGH_BIT;
}

/** The name of an encoded single command with a few arguments, without decoding it; else null. */
export function commandName(payload: Uint8Array, start = 0): string | null {
  const countAt = start + TIME_BYTES + 2;
  if (kindAt(payload, start) !== KIND_SINGLE || (payload[countAt] ?? 0) >= HIGH_BIT) return null;
  return nameAt(payload, countAt + 2, countAt + 2 + (payload[countAt + 1] ?? 0));
}

/** Whether `test` accepts the name of an encoded command, or of one in a transaction. It decodes no arguments, and skips internal commands. */
export function hasCommandNamed(payload: Uint8Array, test: (name: string) => boolean): boolean {
  const plain = commandName(payload);
  if (plain !== null) return test(plain);
  const kind = kindAt(payload, 0);
  if (kind !== KIND_SINGLE && kind !== KIND_TRANSACTION) return false;
  const reader = new PayloadReader(payload, TIME_BYTES + 1);
  if (kind === KIND_TRANSACTION) readWatched(reader);
  for (let left = kind === KIND_TRANSACTION ? reader.readCount() : 1; left > 0; left -= 1) {
    countStep();
    reader.readByte();
    const wordCount = reader.readCount();
    for (let at = 0; at < wordCount && (at === 0 || left > 1); at += 1) {
      const start = reader.pass(reader.readCount());
      const name = at === 0 ? nameAt(payload, start, reader.position) : null;
      if (name !== null && test(name)) return true;
    }
  }
  return false;
}

/** Whether the name of the encoded command that starts at `start` begins with `prefix`. It may have any number of arguments. */
export function nameBeginsWith(bytes: Uint8Array, start: number, prefix: string): boolean {
  if (kindAt(bytes, start) !== KIND_SINGLE) return false;
  let countAt = start + TIME_BYTES + 2;
  while ((bytes[countAt] ?? 0) >= HIGH_BIT) countAt += 1;
  for (let at = 0; at < prefix.length; at += 1) {
    if (bytes[countAt + 2 + at] !== prefix.charCodeAt(at)) return false;
  }
  return true;
}

function kindAt(bytes: Uint8Array, start: number): number {
  return (bytes[start + TIME_BYTES] ?? KIND_MASK) & KIND_MASK;
}

/** Whether an encoded command is a transaction with watched keys. */
export function watchesKeys(payload: Uint8Array): boolean {
  return kindAt(payload, 0) === KIND_TRANSACTION && payload[TIME_BYTES + 1] !== 0;
}

/** Whether `entry` is the command in `payload` with this time. */
export function isCommandAt(entry: Uint8Array, payload: Uint8Array, timeMs: number): boolean {
  if (commandTime(entry) !== timeMs) return false;
  return entry === payload || Buffer.compare(entry.subarray(TIME_BYTES), payload.subarray(TIME_BYTES)) === 0;
}

/** The time of the command that starts at `start`, in milliseconds since the epoch. */
export function commandTime(bytes: Uint8Array, start = 0): number {
  for (let at = 0; at < TIME_BYTES; at += 1) scratchBytes[TIME_BYTES - 1 - at] = bytes[start + at] ?? 0;
  return scratch[0] ?? 0;
}

/** The same for two encoded commands that differ only in their time: 32-bit FNV-1a. Of a long one, it covers the length and both ends. */
export function commandHash(payload: Uint8Array): number {
  const { length } = payload;
  let hash = 0x811c9dc5 ^ length;
  for (let at = TIME_BYTES; at < length; at += 1) {
    if (at === TIME_BYTES + HASHED_END_BYTES) at = Math.max(at, length - HASHED_END_BYTES);
    hash = Math.imul(hash ^ (payload[at] ?? 0), 0x01000193);
  }
  return hash >>> 0;
}

/**
 * Decoded while its commands are visited, which is possible once. A long transaction would take long to decode at once,
 * and much memory.
 */
export interface StoredTransaction extends Omit<TransactionCommand, 'commands'> {
  readonly commands: Iterable<SingleCommand>;
}

export type StoredCommand = Exclude<WriteCommand, TransactionCommand> | StoredTransaction;

/** Throws `MalformedBytesError` if `payload` is not a command encoded by `encodeCommand`. */
export function decodeCommand(payload: Uint8Array): { command: WriteCommand; timeMs: number } {
  const { command, timeMs } = openCommand(payload);
  if (command.kind !== 'transaction') return { command, timeMs };
  return { command: { ...command, commands: [...command.commands] }, timeMs };
}

/** Like `decodeCommand`, but errors in a transaction are thrown when the visit reaches them. */
export function openCommand(
  payload: Uint8Array,
  start = 0,
  end: number = payload.length,
): { command: StoredCommand; timeMs: number } {
  const reader = new PayloadReader(payload, start, commandEnd(payload, start, end));
  const timeMs = reader.readFloat64();
  const command = readCommand(reader);
  if (command.kind !== 'transaction') reader.expectEnd();
  return { command, timeMs: Math.abs(timeMs) };
}

export interface CommandBeginning {
  readonly kind: WriteCommand['kind'];
  /** The words of the command, or of each command in a transaction. */
  readonly commands: readonly (readonly string[])[];
  readonly isWhole: boolean;
}

/** Decodes at most `wordsMax` words, so that it is quick for a command of any size. */
export function commandBeginning(payload: Uint8Array, wordsMax: number): CommandBeginning {
  const reader = new PayloadReader(payload, TIME_BYTES);
  const kind = readKind(reader);
  if (kind === 'transaction') readWatched(reader);
  const count = kind === 'transaction' ? reader.readCount() : Number(kind === 'single');
  const commands: (readonly string[])[] = [];
  for (let left = wordsMax; left > 0 && commands.length < count;) {
    const words = readSingle(reader, left).arguments;
    commands.push(words);
    left -= words.length;
  }
  return { kind, commands, isWhole: reader.position === commandEnd(payload, 0, payload.length) };
}

function readCommand(reader: PayloadReader): StoredCommand {
  const kind = readKind(reader);
  if (kind === 'single') return readSingle(reader);
  return kind === 'clock' ? { kind } : { kind, watched: readWatched(reader), commands: commandsIn(reader) };
}

function readKind(reader: PayloadReader): WriteCommand['kind'] {
  const kind = reader.readByte() & KIND_MASK;
  if (kind === KIND_SINGLE) return 'single';
  if (kind === KIND_TRANSACTION) return 'transaction';
  if (kind === KIND_CLOCK) return 'clock';
  throw new UnknownEntryError(`unknown kind of command ${kind}`);
}

function bodyBytesMax(command: WriteCommand): number {
  if (command.kind === 'clock') return 0;
  if (command.kind === 'single') return singleBytesMax(command);
  let bytes = 10;
  for (const { key } of command.watched) bytes += 14 + key.length;
  for (const each of command.commands) bytes += singleBytesMax(each);
  return bytes;
}

function singleBytesMax(command: SingleCommand): number {
  let bytes = 6;
  for (const argument of command.arguments) bytes += 5 + argument.length;
  return bytes;
}

function writeSingle(writer: PayloadWriter, command: SingleCommand): void {
  writer.writeByte(
    command.database |
      (command.isRevised || command.meetsMigration ? HIGH_BIT : 0) |
      (command.isNewer ? NEWER_BITS : 0) |
      (command.isQuiet ? QUIET_BITS : 0) |
      (command.isOnReplica ? REPLICA_BIT : 0) |
      (command.showsCalls ? CALLS_BIT : 0),
  );
  writer.writeCount(command.arguments.length);
  for (const argument of command.arguments) writer.writeString(argument);
}

function readSingle(reader: PayloadReader, wordsMax?: number): SingleCommand {
  const database = reader.readByte();
  const count = wordsMax === undefined ? reader.readCount() : Math.min(reader.readCount(), wordsMax);
  const commandArguments: string[] = [];
  for (let at = 0; at < count; at += 1) {
    commandArguments.push(at === 0 ? readName(reader) : reader.readString());
  }
  if (database < REPLICA_BIT) return { kind: 'single', database, arguments: commandArguments };
  if (database < HIGH_BIT || scriptTraits(commandArguments[0] ?? '') !== undefined)
    return {
      kind: 'single',
      database: database % REPLICA_BIT,
      arguments: commandArguments,
      ...((database & REPLICA_BIT) !== 0 && { isOnReplica: true }),
      ...((database & CALLS_BIT) !== 0 && { showsCalls: true }),
      ...(database >= HIGH_BIT && { meetsMigration: true }),
    };
  if (database >= NEWER_BITS)
    return {
      kind: 'single',
      database: database % REPLICA_BIT,
      arguments: commandArguments,
      isRevised: true,
      isNewer: true,
      ...(database >= QUIET_BITS && { isQuiet: true }),
    };
  return { kind: 'single', database: database - HIGH_BIT, arguments: commandArguments, isRevised: true };
}

function readName(reader: PayloadReader): string {
  const from = reader.position;
  const length = reader.readCount();
  if (length <= LONGEST_NAME_BYTES) {
    const name = nameAt(reader.bytes, reader.position, reader.position + length);
    if (name !== null) {
      reader.position += length;
      return name;
    }
  }
  reader.position = from;
  return reader.readString();
}

function writeTransaction(writer: PayloadWriter, command: TransactionCommand): void {
  writer.writeCount(command.watched.length);
  for (const { database, key, version } of command.watched) {
    writer.writeByte(database);
    writer.writeFloat64(version);
    writer.writeString(key);
  }
  writer.writeCount(command.commands.length);
  for (const each of command.commands) writeSingle(writer, each);
}

function readWatched(reader: PayloadReader): readonly WatchedKey[] {
  return readList<WatchedKey>(reader, () => ({
    database: reader.readByte(),
    version: reader.readFloat64(),
    key: reader.readString(),
  }));
}

function* commandsIn(reader: PayloadReader): Generator<SingleCommand, void, undefined> {
  const count = reader.readCount();
  for (let at = 0; at < count; at += 1) yield readSingle(reader);
  reader.expectEnd();
}
