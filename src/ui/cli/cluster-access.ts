/** Gives commands access to the keys of a cluster. */
import { type Backend, resolveOne } from '../../cluster/api/backend.js';
import type { Keys } from '../../cluster/api/keys.js';
import type { Consistency } from '../../contracts/report/engines.js';
import type { CommandContext } from './command-context.js';

export interface Access {
  readonly backend: Backend;
  /** Selects one node; undefined: any running node. */
  readonly at?: string | undefined;
  /** Undefined: that of the context. */
  readonly database?: number | undefined;
  readonly consistency: Consistency;
  readonly timeoutMs: number;
  /** See `KeysOptions`. */
  readonly isProbe?: boolean;
  /** See `KeysOptions`. */
  readonly joinsApplication?: boolean;
  readonly context: CommandContext;
}

/** Runs `work` with the keys. Errors of the cluster are explained by the state of its nodes. */
export async function withKeys<T>(access: Access, work: (keys: Keys) => Promise<T>): Promise<T> {
  const { at, backend, consistency, context, database, isProbe, joinsApplication, timeoutMs } = access;
  const nodes = at === undefined ? null : [await resolveOne(backend, at, timeoutMs)];
  const startedMs = performance.now();
  try {
    return await context.withKeys(
      backend,
      { nodes, consistency, database, timeoutMs, isProbe, joinsApplication },
      work,
    );
  } catch (error) {
    throw await backend.explain(error, nodes, performance.now() - startedMs);
  }
}
