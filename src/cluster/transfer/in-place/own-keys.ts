/** Gives a long copy a connection of its own, which ends with it. */
import type { Backend } from '../../api/backend.js';
import type { Keys, KeysOptions } from '../../api/keys.js';

export type KeysBackend = Pick<Backend, 'explain' | 'keys'>;

/** Writes wait behind many others. If nodes fail, the cluster says so long before. */
export const WRITE_MS_MIN = 60_000;

/** Errors of the cluster are explained by the state of its nodes. Aborting `signal` ends all operations. */
export async function withOwnKeys<T>(
  backend: KeysBackend,
  options: Pick<KeysOptions, 'isProbe' | 'nodes' | 'timeoutMs'>,
  signal: AbortSignal,
  work: (keys: Keys) => Promise<T>,
): Promise<T> {
  const keys = await backend.keys({ ...options, consistency: 'linearizable' });
  const abort = (): void => keys.close();
  signal.addEventListener('abort', abort, { once: true });
  try {
    signal.throwIfAborted();
    return await work(keys);
  } catch (error) {
    signal.throwIfAborted();
    throw await backend.explain(error, options.nodes, null);
  } finally {
    signal.removeEventListener('abort', abort);
    keys.close();
  }
}
