/** Deletes keys as a Redis that is short of memory does, with ordinary writes, so all replicas lose the same ones. */

import { DATABASE_COUNT } from '../../../base/resp/limits.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { patternBytes } from '../../../contracts/faults/command-rule.js';
import type { Eviction } from '../../../contracts/faults/fault-kind.js';
import { EVICTION_TIME } from '../../../contracts/faults/redis-rule.js';
import type { Backend } from '../backend.js';
import type { Keys } from '../keys.js';

const KEYS_AT_ONCE = 200;

/** Resolves with the number of deleted keys. After an error, some may be gone. */
export async function evictKeys(backend: Backend, eviction: Eviction, timeoutMs: number): Promise<number> {
  let count = 0;
  for (let database = 0; database < DATABASE_COUNT; database += 1) {
    if (database !== (eviction.database ?? database)) continue;
    const keys = await backend.keys({
      nodes: null,
      consistency: 'linearizable',
      timeoutMs,
      database,
      isProbe: true,
    });
    try {
      count += await evictFrom(keys, eviction);
    } catch (error) {
      throw await backend.explain(error, null, null);
    } finally {
      keys.close();
    }
  }
  if (count > 0) await Promise.all(backend.nodes.map(({ id }) => reportEvicted(backend, id, count)));
  return count;
}

/** For `evicted_keys`. Only under Raft without shards would every node see the deletions itself. */
async function reportEvicted(backend: Backend, node: string, count: number): Promise<void> {
  const keys = await backend.keys({
    nodes: [node],
    consistency: 'stale',
    timeoutMs: backend.answerTimeoutMs,
    isProbe: true,
  });
  // A node that is down only misses a statistic.
  await keys.send(['FAULT', 'EVICTED', `${count}`]).catch(() => undefined);
  keys.close();
}

async function evictFrom(keys: Keys, { pattern, takesAll }: Eviction): Promise<number> {
  // A time in the past deletes a key, and XX checks in the same write that it has a time to live.
  const remove = (key: BinaryString): readonly BinaryString[] => [
    'PEXPIREAT',
    key,
    EVICTION_TIME,
    ...(takesAll ? [] : ['XX']),
  ];
  let count = 0;
  let cursor = '0';
  do {
    const reply = await keys.send([
      'SCAN',
      cursor,
      'MATCH',
      patternBytes(pattern),
      'COUNT',
      `${KEYS_AT_ONCE}`,
    ]);
    const [next, found] = reply as readonly [string, readonly BinaryString[]];
    for (const removed of await Promise.all(found.map((key) => keys.send(remove(key)))))
      count += Number(removed);
    cursor = next;
  } while (cursor !== '0');
  return count;
}
