/** Chooses the keys of a benchmark among names that the cluster does not have, so that it overwrites and deletes only its own. */
import { UserError } from '../../../base/errors/user-error.js';
import type { Keys } from '../../../cluster/api/keys.js';
import {
  benchKey,
  KEY_BYTES,
  KEY_NUMBERS,
  KEY_PREFIX,
  KEYS_MAX,
  numberOfKey,
} from '../../../verify/bench/protocols/request-template.js';

/** Returns the number of the first key. No key of the cluster has that number, or one of the `KEYS_MAX` from there on. */
export async function findFreeKeys(keys: Pick<Keys, 'scanPages'>, signal: AbortSignal): Promise<number> {
  const taken = new Set<number>();
  for await (const page of keys.scanPages({ prefix: KEY_PREFIX })) {
    signal.throwIfAborted();
    for (const number of page.map(numberOfKey)) if (number !== null) taken.add(number - (number % KEYS_MAX));
  }
  for (let first = 0; first < KEY_NUMBERS; first += KEYS_MAX) if (!taken.has(first)) return first;
  throw new UserError(
    'KEYS_LEFT',
    `The cluster has so many keys such as ${benchKey(0)} that no names are free for a benchmark.`,
    `If earlier benchmarks have kept them, delete them: conclave del --match '${KEY_PREFIX}${'?'.repeat(KEY_BYTES - KEY_PREFIX.length)}'`,
  );
}

/** What all keys of a benchmark begin with. */
export function prefixOfKeys(firstKey: number): string {
  return benchKey(firstKey).slice(0, -Math.log10(KEYS_MAX));
}

/** The application may write other keys with the same prefix meanwhile. */
export function isOwnKey(name: string, firstKey: number, count: number): boolean {
  const number = numberOfKey(name);
  return number !== null && number >= firstKey && number < firstKey + count;
}
