/**
 * Commands that scan all keys of a database, in the order of their hashes, which is the same on every
 * replica. A cursor is a position in that order, so a scan returns each key that exists throughout it exactly
 * once, no matter what is created and deleted in the meantime.
 */
import type { scanCommands } from '../../../base/resp/catalog/scan.js';
import { compileNameGlob } from '../../../base/resp/glob.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { NOT_AN_INTEGER, RewordedError, SYNTAX_ERROR, upToZero } from '../errors.js';
import { HASH_LIMIT } from '../keyspace/key-hash.js';
import { type Encoding, isDue, typeName } from '../keyspace/key-record.js';
import type { Execution, Handlers } from './execution.js';
import { parseInteger } from './integers.js';
import { atOnce, listKeys } from './long-handlers.js';

export const scanHandlers: Handlers<typeof scanCommands> = {
  KEYS: atOnce(listKeys),
  RANDOMKEY: randomkey,
  SCAN: scan,
};

export const INVALID_CURSOR = new ErrorReply('ERR invalid cursor');
const ONLY_FOR_HASHES = new RewordedError('ERR NOVALUES option can only be used in HSCAN', SYNTAX_ERROR);
const CURSOR = /^[+-]?\d+$/;
const CURSOR_MAX = 2n ** 64n - 1n;
const COUNT_DEFAULT = 10;
/**
 * Upper limit for COUNT: no call visits more keys than this. The total size of the visited keys is limited as
 * well.
 */
export const PAGE_KEYS_MAX = 10_000;
export const PAGE_BYTES_MAX = 1024 * 1024;
/** RANDOMKEY chooses among this many neighboring keys, so a gap in the hashes does not favor one key much. */
const RANDOM_CANDIDATES = 16;

function randomkey(execution: Execution): Reply {
  const start = Math.floor(execution.random() * HASH_LIMIT);
  const candidates: BinaryString[] = [];
  collectCandidates(execution, start, HASH_LIMIT, candidates);
  collectCandidates(execution, 0, start, candidates);
  return candidates[Math.floor(execution.random() * candidates.length)] ?? null;
}

/** Adds keys whose hash is at least `from` and less than `to`, up to the limit. */
function collectCandidates(execution: Execution, from: number, to: number, candidates: BinaryString[]): void {
  if (candidates.length >= RANDOM_CANDIDATES) return;
  for (const { expiresAtMs, hash, key } of execution.databases.inOrder(execution.databaseNumber, from)) {
    if (hash >= to) return;
    if (isDue(expiresAtMs, execution.nowMs)) continue;
    candidates.push(key);
    if (candidates.length >= RANDOM_CANDIDATES) return;
  }
}

interface ScanOptions {
  /** The hash to continue from. */
  cursor: number;
  count: number;
  pattern: BinaryString;
  type: BinaryString | null;
  omitsValues?: true;
}

/** SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]. As in Redis, COUNT limits the keys visited. */
function scan(execution: Execution, commandArguments: readonly BinaryString[]): Reply {
  const options = parseScan(commandArguments);
  if (options instanceof ErrorReply) return options;
  const matches = compileNameGlob(options.pattern);
  const found: BinaryString[] = [];
  let seen = 0;
  let bytes = 0;
  let lastHash = -1;
  const { databaseNumber, databases, nowMs } = execution;
  for (const { encoding, expiresAtMs, hash, key } of databases.inOrder(databaseNumber, options.cursor)) {
    // A cursor cannot split keys that have the same hash.
    if ((seen >= options.count || bytes >= PAGE_BYTES_MAX) && hash !== lastHash) return [String(hash), found];
    seen += 1;
    bytes += key.length;
    lastHash = hash;
    if (!isDue(expiresAtMs, nowMs) && hasType(encoding, options.type) && matches(key)) found.push(key);
  }
  return ['0', found];
}

function hasType(encoding: Encoding, type: BinaryString | null): boolean {
  return type === null || type === upperCase(typeName(encoding));
}

/** Parses like C's `strtoul`. Values above the largest hash wrap around, as Redis masks them. */
export function parseCursor(argument: BinaryString): number | null {
  const text = upToZero(argument);
  if (text === '') return 0;
  if (!CURSOR.test(text)) return null;
  const negative = text.startsWith('-');
  const magnitude = BigInt(/^[+-]/.test(text) ? text.slice(1) : text);
  if (magnitude > CURSOR_MAX) return null;
  return Number(BigInt.asUintN(31, negative ? -magnitude : magnitude));
}

/** Parses the arguments of SCAN, or returns Redis's error. */
export function parseScan(commandArguments: readonly BinaryString[]): ScanOptions | ErrorReply {
  const cursor = parseCursor(commandArguments[1] ?? '');
  return cursor === null ? INVALID_CURSOR : parseScanOptions(cursor, commandArguments.slice(2));
}

/** Parses the arguments after a cursor, or returns Redis's error. */
export function parseScanOptions(
  cursor: number,
  words: readonly BinaryString[],
  mayOmitValues = false,
): ScanOptions | ErrorReply {
  const options: ScanOptions = { cursor, count: COUNT_DEFAULT, pattern: '*', type: null };
  for (const [option, value] of scanOptionsIn(words)) {
    if (option === 'NOVALUES' && mayOmitValues) options.omitsValues = true;
    else if (value === undefined) return option === 'NOVALUES' ? ONLY_FOR_HASHES : SYNTAX_ERROR;
    else if (option === 'COUNT') {
      const count = parseInteger(value);
      if (count === null) return NOT_AN_INTEGER;
      if (count < 1) return SYNTAX_ERROR;
      options.count = Math.min(Number(count), PAGE_KEYS_MAX);
    } else if (option === 'MATCH') options.pattern = value;
    else if (option === 'TYPE') options.type = upperCase(value);
    else return SYNTAX_ERROR;
  }
  return options;
}

type ScanOption = readonly [name: string, value: BinaryString | undefined];

/** Splits the arguments after a cursor. The names are in upper case. */
export function scanOptionsIn(words: readonly BinaryString[]): readonly ScanOption[] {
  const options: ScanOption[] = [];
  for (let at = 0; at < words.length; at += 1) {
    const name = upperCase(words[at] ?? '');
    options.push([name, name === 'NOVALUES' ? undefined : words[++at]]);
  }
  return options;
}
