/** HSCAN, SSCAN and ZSCAN. As with SCAN, a cursor is a hash, so each element that stays is returned exactly once. */

import { compileNameGlob } from '../../../../base/resp/glob.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { ReadonlyCollection } from '../../collections/collection.js';
import { SYNTAX_ERROR } from '../../errors.js';
import { hashText } from '../../keyspace/key-hash.js';
import { type CollectionEncoding, Encoding } from '../../keyspace/key-record.js';
import { refuse } from '../../refusal.js';
import type { Execution } from '../execution.js';
import { INVALID_CURSOR, PAGE_BYTES_MAX, parseCursor, parseScanOptions } from '../scan.js';
import { forEachName, hashPrefix, isHashed } from './dictionary.js';
import { ReplyBudget } from './reply-budget.js';

/** `value` is null if the reply has none. Returns false to stop. */
type ScanVisit = (name: BinaryString, value: BinaryString | null) => boolean;

/** How to scan one type. */
export interface Scanner {
  readonly encoding: CollectionEncoding;
  /** A small collection is returned whole, in any order. */
  isSmall(collection: ReadonlyCollection): boolean;
  /** Visits all of a small collection. In a large one, it starts at `prefix` and follows the order of `hashedKey`. */
  walk(collection: ReadonlyCollection, prefix: BinaryString, visit: ScanVisit): void;
  /** Tells the elements that have expired. They count as work, like those that do not match. */
  expiredAt?(collection: ReadonlyCollection, nowMs: number): (name: BinaryString) => boolean;
}

export function dictionaryScanner(encoding: CollectionEncoding, hasValues: boolean): Scanner {
  const isSmall = (dictionary: ReadonlyCollection): boolean => !isHashed(dictionary);
  return {
    encoding,
    isSmall,
    walk(dictionary, prefix, visit): void {
      const start = isSmall(dictionary) ? 0 : dictionary.rankOf(prefix);
      forEachName(dictionary, (name, value) => visit(name, hasValues ? value : null), start);
    },
  };
}

/** Runs `key cursor [MATCH pattern] [COUNT count] [NOVALUES]`. */
export function scanElements(
  execution: Execution,
  commandArguments: readonly BinaryString[],
  scanner: Scanner,
): Reply {
  const [, key = '', position = ''] = commandArguments;
  const cursor = parseCursor(position) ?? refuse(INVALID_CURSOR);
  const collection = execution.read(key, scanner.encoding);
  if (collection === null) return ['0', []];
  const mayOmitValues = execution.isNewer && scanner.encoding === Encoding.Hash;
  const options = parseScanOptions(cursor, commandArguments.slice(3), mayOmitValues);
  if (options instanceof ErrorReply) return options;
  if (options.type !== null) return SYNTAX_ERROR;
  const isSmall = scanner.isSmall(collection);
  const budget = new ReplyBudget(execution);
  const matches = compileNameGlob(options.pattern);
  const hasExpired = scanner.expiredAt?.(collection, execution.nowMs);
  const found: BinaryString[] = [];
  let seen = 0;
  let bytes = 0;
  let last = '';
  let next = 0;
  scanner.walk(collection, hashPrefix(cursor), (name, value) => {
    const isFull = !isSmall && (seen >= options.count || bytes >= PAGE_BYTES_MAX);
    // A cursor cannot split names that have the same hash.
    if (isFull && hashText(name) !== hashText(last)) {
      next = hashText(name);
      return false;
    }
    seen += 1;
    bytes += name.length + (value?.length ?? 0);
    last = name;
    if (!matches(name) || hasExpired?.(name)) return true;
    found.push(budget.take(name));
    if (value !== null && !options.omitsValues) found.push(budget.take(value));
    return true;
  });
  return [String(next), found];
}
