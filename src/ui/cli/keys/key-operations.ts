/** Operations on keys that fail with an error for users. Keys and values are binary strings. */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { KeyReader, Keys, PutOptions } from '../../../cluster/api/keys.js';
import { type Extent, readCollection, type ShownCollection } from './shown-collection.js';

/** Throws `PRECONDITION_FAILED` if the condition does not hold. */
export async function putKey(
  keys: Keys,
  key: BinaryString,
  value: BinaryString,
  options?: PutOptions,
): Promise<void> {
  if (await keys.put(key, value, options)) return;
  const reason = options?.ifAbsent ? 'already exists' : 'does not have that value';
  throw new UserError('PRECONDITION_FAILED', `Nothing was written: the key ${toPrintable(key)} ${reason}.`);
}

/** Throws `KEY_NOT_FOUND` if the key does not exist. */
export async function getKey(keys: KeyReader, key: BinaryString): Promise<BinaryString> {
  const value = await keys.get(key);
  if (value === null) throw keyNotFound(key);
  return value;
}

export function keyNotFound(key: BinaryString): UserError {
  return new UserError('KEY_NOT_FOUND', `There is no key ${toPrintable(key)}.`);
}

/** Like `getKey`, but also reads a collection. */
export async function getAnyKey(
  keys: KeyReader,
  key: BinaryString,
  extent: Extent,
): Promise<BinaryString | ShownCollection> {
  try {
    return await getKey(keys, key);
  } catch (error) {
    if (!(error instanceof UserError) || error.code !== 'WRONGTYPE') throw error;
    // It may have been deleted or replaced since.
    return (await readCollection(keys, key, extent)) ?? getKey(keys, key);
  }
}

/** Parses a signed 64-bit integer, as INCRBY accepts it. Throws a usage error. */
export function parseIncrement(text: string): string {
  const number = /^[+-]?\d{1,19}$/.test(text.trim()) ? BigInt(text) : null;
  if (number !== null && BigInt.asIntN(64, number) === number) return String(number);
  throw usageError('BAD_NUMBER', `${quoted(text)} is not a 64-bit integer.`);
}
