/** Counts and deletes many keys, on every engine. It goes page by page, so it needs little memory and is not atomic. */

import { DATABASE_COUNT } from '../../base/resp/limits.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { type EngineTraits, hasOwnLog } from '../../contracts/report/engines.js';
import { KEYS_TOGETHER_MAX, type KeyChoice, type Keys } from './keys.js';
import type { Fence } from './locks.js';

interface MatchOptions {
  readonly signal?: AbortSignal | undefined;
  /** Gets the number of keys so far. */
  readonly onProgress?: (count: number) => void;
}

interface DeletionOptions extends MatchOptions {
  readonly fence?: Fence | undefined;
  /** With these, a whole page is deleted at once where the engine allows it. */
  readonly traits?: EngineTraits;
}

export async function countMatching(
  keys: Pick<Keys, 'scanPages'>,
  choice: KeyChoice,
  { onProgress, signal }: MatchOptions = {},
): Promise<number> {
  let count = 0;
  for await (const page of keys.scanPages(choice)) {
    signal?.throwIfAborted();
    count += page.length;
    onProgress?.(count);
  }
  return count;
}

/** Returns how many keys were deleted. A key that is created meanwhile may stay. */
export async function deleteMatching(
  keys: Pick<Keys, 'delete' | 'scanPages'>,
  choice: KeyChoice,
  { fence, onProgress, signal, traits }: DeletionOptions = {},
): Promise<number> {
  let count = 0;
  for await (const page of keys.scanPages(choice)) {
    signal?.throwIfAborted();
    const together = traits !== undefined && hasOwnLog(traits) ? page.length : KEYS_TOGETHER_MAX;
    for (let start = 0; start < page.length; start += together) {
      count += await keys.delete(page.slice(start, start + together), fence);
      onProgress?.(count);
    }
  }
  return count;
}

/** Empties all databases. `keys` must be connected, and may have another database selected afterwards. */
export async function deleteAllKeys(keys: Keys, { hasTransactions }: EngineTraits): Promise<void> {
  // Another connection would be in database 0.
  const send = (...words: BinaryString[]): Promise<unknown> => keys.send(words, { isBound: true });
  if (hasTransactions) {
    await send('FLUSHALL');
    return;
  }
  for (let database = 0; database < DATABASE_COUNT; database += 1) {
    await send('SELECT', String(database));
    let cursor = '0';
    do {
      const [next, page] = (await send('SCAN', cursor, 'COUNT', '500')) as [string, BinaryString[]];
      await Promise.all(page.map((key) => send('DEL', key)));
      cursor = next;
    } while (cursor !== '0');
  }
}
