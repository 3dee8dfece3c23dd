/** Deletes the keys that a load has left, in batches, so that other clients do not have to wait long. */
import { ClientError } from '../../../cluster/api/client-error.js';
import { KEYS_TOGETHER_MAX } from '../../../cluster/api/keys.js';
import type { Target } from './roaming-client.js';

/** Listed at a time, so that memory stays bounded. */
const LISTED_KEYS_MAX = 100_000;

/** Deletes all keys that begin with `prefix`. `timeoutMs` is for each command. */
export async function deleteKeys(
  target: Target,
  prefix: string,
  timeoutMs: number,
  onProgress?: (deleted: number) => void,
): Promise<void> {
  const keys = await target.keys({ nodes: null, consistency: 'linearizable', timeoutMs });
  const deleteBatch = (batch: readonly string[]): Promise<unknown> =>
    keys.delete(batch).catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.code !== 'NOT_SUPPORTED') throw error;
      // etcd has a lower --max-txn-ops. Its gateway combines as many single commands as fit.
      return Promise.all(batch.map((name) => keys.delete([name])));
    });
  try {
    for (let deleted = 0; ; ) {
      const names = await keys.scan(prefix, LISTED_KEYS_MAX);
      if (names.length === 0) return;
      for (let from = 0; from < names.length; from += KEYS_TOGETHER_MAX) {
        const batch = names.slice(from, from + KEYS_TOGETHER_MAX);
        await deleteBatch(batch);
        deleted += batch.length;
        onProgress?.(deleted);
      }
    }
  } finally {
    keys.close();
  }
}
