/** Generates the same keys for every measurement, in batches to save memory. */

import { usageError } from '../../../base/errors/user-error.js';
import { quoted } from '../../../base/errors/wrong-value.js';
import { numberOf, wholeOf } from '../../../base/text/numbers.js';

const BATCH_KEYS = 50_000;
const KEYS_MAX = 1e9;

/** Yields batches of `key:0`, `key:1` and so on. */
export function* keyBatches(count: number): Generator<readonly string[], void, undefined> {
  for (let start = 0; start < count; start += BATCH_KEYS) {
    const length = Math.min(BATCH_KEYS, count - start);
    yield Array.from({ length }, (_, index) => `key:${start + index}`);
  }
}

/** Parses `1000000` or `1e6`. Throws a usage error. */
export function parseKeyCount(text: string): number {
  const count = /e/i.test(text) ? numberOf(text) : wholeOf(text);
  if (Number.isInteger(count) && count >= 1 && count <= KEYS_MAX) return count;
  throw usageError(
    'BAD_KEY_COUNT',
    `${quoted(text)} is not a number of keys.`,
    `Use a whole number from 1 to ${KEYS_MAX}, such as --keys 1e6.`,
  );
}
