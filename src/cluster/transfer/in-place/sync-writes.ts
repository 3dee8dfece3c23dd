/** Makes acknowledged writes survive a power failure, before something outside the cluster relies on them. */
import type { Backend } from '../../api/backend.js';
import { ClientError } from '../../api/client-error.js';
import type { Patience } from '../../api/control.js';
import { type KeysBackend, WRITE_MS_MIN, withOwnKeys } from './own-keys.js';

/**
 * Nodes of every release sync a command of locks, with all entries before it, before they acknowledge it. This one changes nothing, because
 * it names an owner that holds no lock.
 */
const BARRIER = ['LOCK', 'RELEASE', 'conclave:sync', 'conclave:nobody'];
/** An attempt fails if the leader changes meanwhile. */
const ATTEMPTS_MAX = 3;

/**
 * Resolves once a majority has synced every write that was acknowledged before the call. With `sync` off, that adds an entry to the log.
 * Otherwise there is nothing to do.
 */
export async function syncWrites(
  backend: KeysBackend & Pick<Backend, 'syncsInBackground'>,
  { signal = new AbortController().signal, timeoutMs }: Patience,
): Promise<void> {
  if (!backend.syncsInBackground) return;
  const options = { nodes: null, isProbe: true, timeoutMs: Math.max(timeoutMs, WRITE_MS_MIN) };
  await withOwnKeys(backend, options, signal, async (keys) => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await keys.send(BARRIER);
      } catch (error) {
        const isUnknown = error instanceof ClientError && error.code === 'UNKNOWN_OUTCOME';
        if (!isUnknown || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  });
}
