/** Gives a move a connection to one of its sides, which ends with its work. */
import { VALUE_BYTES_MAX } from '../../../base/resp/limits.js';
import { type ClockMemory, clusterClocks } from '../backup/clocks.js';
import { copiesOf } from '../backup/cluster-copies.js';
import { loadTraitsOf } from '../backup/key-loader.js';
import { withOwnKeys } from '../in-place/own-keys.js';
import { clusterSource } from './live-keys.js';
import type { MoveRequest, MoveSide, SideConnection } from './move-side.js';

/** All connections to a side must convert times alike, or a key would differ from its copy. */
const clockMemories = new WeakMap<MoveSide, ClockMemory>();

/** Aborting `signal` ends all operations. */
export async function withSide<T>(
  side: MoveSide,
  request: MoveRequest,
  signal: AbortSignal,
  work: (connection: SideConnection) => Promise<T>,
): Promise<T> {
  const { timeoutMs } = request;
  const memory = clockMemories.get(side) ?? {};
  clockMemories.set(side, memory);
  if (side.engine === 'redis') {
    const { withRedis } = await import('../redis/with-redis.js');
    return withRedis(side, memory, timeoutMs, signal, work);
  }
  return withOwnKeys(side, { nodes: null, timeoutMs }, signal, (keys) => {
    const clocks = clusterClocks(side, keys, timeoutMs, memory);
    return work({
      send: (command, options) => keys.send(command, options),
      source: clusterSource(copiesOf(side, keys, { nodes: null, timeoutMs, signal }), clocks),
      traits: loadTraitsOf(side),
      clocks,
      valueBytesMax: async () => VALUE_BYTES_MAX,
    });
  });
}
