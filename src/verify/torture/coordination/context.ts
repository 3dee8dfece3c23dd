/** What the clients of locks and watchers need of a run. */
import type { Random } from '../../../base/random/random.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { Keys } from '../../../cluster/api/keys.js';
import type { CoordinationRecord } from './records.js';

/** After an error. */
export const RETRY_MS = 200;

export interface CoordinationContext {
  readonly backend: Pick<Backend, 'keys' | 'nodes' | 'patienceMs' | 'sharding' | 'traits'>;
  /** Begins the name of every key and lock. */
  readonly prefix: string;
  readonly seed: number;
  readonly nowMs: () => number;
  readonly record: (record: CoordinationRecord) => void;
}

/** A client asks the first of its nodes first. So these leave out some, or all clients would gather at one node. */
export function someNodes({ backend }: CoordinationContext, random: Random): readonly string[] {
  const ids = backend.nodes.map(({ id }) => id);
  return ids.slice(random.integer(0, ids.length - 1));
}

export function openKeys({ backend }: CoordinationContext, nodes: readonly string[] | null): Promise<Keys> {
  return backend.keys({ nodes, consistency: 'linearizable', timeoutMs: backend.patienceMs });
}
