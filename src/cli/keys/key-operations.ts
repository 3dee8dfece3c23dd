/** Operations on keys that fail with an error for users. Keys and values are binary strings. */
import type { Keys, PutOptions } from '../../backend/keys.js';
import type { BinaryString } from '../../resp/reply.js';
import { quoted } from '../../terminal/input/wrong-value.js';
import { toPrintable } from '../../terminal/text/printable.js';
import { UserError, usageError } from '../../terminal/user-error.js';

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
export async function getKey(keys: Keys, key: BinaryString): Promise<BinaryString> {
  const value = await keys.get(key);
  if (value !== null) return value;
  throw new UserError('KEY_NOT_FOUND', `There is no key ${toPrintable(key)}.`);
}

/** Parses a signed 64-bit integer, as INCRBY accepts it. Throws a usage error. */
export function parseIncrement(text: string): string {
  const number = /^[+-]?\d{1,19}$/.test(text.trim()) ? BigInt(text) : null;
  if (number !== null && BigInt.asIntN(64, number) === number) return String(number);
  throw usageError('BAD_NUMBER', `${quoted(text)} is not a 64-bit integer.`);
}
