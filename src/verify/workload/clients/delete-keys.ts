/** Deletes the keys that a load has left, in batches, so that other clients do not have to wait long. */
import { ClientError } from '../../../cluster/api/client-error.js';
import { KEYS_TOGETHER_MAX } from '../../../cluster/api/keys.js';
import type { Target } from './roaming-client.js';

/** Deletes the keys that begin with `prefix` and pass `isOwn`. `timeoutMs` is for each command. */
export async function deleteKeys(
  target: Target,
  prefix: string,
  timeoutMs: number,
  onProgress?: (deleted: number) => void,
  isOwn: (name: string) => boolean = () => true,
): Promise<void> {
  const keys = await target.keys({ nodes: null, consistency: 'linearizable', timeoutMs });
  const deleteBatch = (batch: readonly string[]): Promise<unknown> =>
    keys.delete(batch).catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.code !== 'NOT_SUPPORTED') throw error;
      // etcd has a lower --max-txn-ops. Its gateway combines as many single commands as fit.
      return Promise.all(batch.map((name) => keys.delete([name])));
    });
  try {
    // A write that was still on its way may arrive behind the scan, so it is repeated until it finds nothing.
    for (let [before, deleted] = [-1, 0]; deleted > before;) {
      before = deleted;
      for await (const page of keys.scanPages({ prefix })) {
        const names = page.filter(isOwn);
        for (let from = 0; from < names.length; from += KEYS_TOGETHER_MAX) {
          const batch = names.slice(from, from + KEYS_TOGETHER_MAX);
          await deleteBatch(batch);
          deleted += batch.length;
          onProgress?.(deleted);
        }
      }
    }
  } finally {
    keys.close();
  }
}
