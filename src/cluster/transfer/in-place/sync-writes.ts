/** Makes acknowledged writes survive a power failure, before something outside the cluster relies on them. */
import { keyInShard, shardIds } from '../../../contracts/shards/slots.js';
import type { Backend } from '../../api/backend.js';
import { ClientError } from '../../api/client-error.js';
import type { Patience } from '../../api/control.js';
import type { Keys } from '../../api/keys.js';
import { type KeysBackend, WRITE_MS_MIN, withOwnKeys } from './own-keys.js';

/**
 * Nodes sync a command of locks, with all entries before it, before they acknowledge it. This one changes nothing, because
 * it names an owner that holds no lock.
 */
const barrierOf = (lock: string): readonly string[] => ['LOCK', 'RELEASE', lock, 'conclave:nobody'];
const LOCK = 'conclave:sync';
/** An attempt fails if the leader changes meanwhile. */
const ATTEMPTS_MAX = 3;

/**
 * Resolves once a majority has synced every write that was acknowledged before the call. With `sync` off, that adds an entry to each log.
 * Otherwise there is nothing to do.
 */
export async function syncWrites(
  backend: KeysBackend & Pick<Backend, 'sharding' | 'syncsInBackground'>,
  { signal = new AbortController().signal, timeoutMs }: Patience,
): Promise<void> {
  if (!backend.syncsInBackground) return;
  const options = { nodes: null, isProbe: true, timeoutMs: Math.max(timeoutMs, WRITE_MS_MIN) };
  const shards = backend.sharding?.shards;
  const locks =
    shards === undefined ? [LOCK] : shardIds(shards).map((shard) => keyInShard(shard, shards, LOCK));
  await withOwnKeys(backend, options, signal, (keys) =>
    Promise.all(locks.map((lock) => commitBarrier(keys, lock))),
  );
}

async function commitBarrier(keys: Keys, lock: string): Promise<unknown> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await keys.send(barrierOf(lock));
    } catch (error) {
      const isUnknown = error instanceof ClientError && error.code === 'UNKNOWN_OUTCOME';
      if (!isUnknown || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}
