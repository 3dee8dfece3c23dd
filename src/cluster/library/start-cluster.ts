/** Starts clusters for tests. */

import { usageError } from '../../base/errors/user-error.js';
import { alternatives } from '../../base/text/count.js';
import { WAIT_MS_MAX } from '../../base/text/duration.js';
import { ENGINE_NAMES, type EngineName } from '../../contracts/report/engines.js';
import { NODES_MAX } from '../api/clusters.js';
import { parseMemoryLimit } from '../api/memory-limit.js';
import { withEphemeralCluster } from '../local/ephemeral-cluster.js';
import { temporaryHome } from '../local/registry/temporary-home.js';
import { userErrorOf } from './errors.js';
import { TIMEOUT_MS } from './given-values.js';
import { LocalTestCluster } from './local-test-cluster.js';
import type { ClusterOptions } from './test-cluster.js';

/** Does the work of `startCluster`, in the thread that calls it. */
export function startLocalCluster(options: ClusterOptions = {}): Promise<LocalTestCluster> {
  const { endpoint, engine = 'raft', nodes = 3, timeoutMs = TIMEOUT_MS } = options;
  return new Promise((resolve, reject) => {
    checkOptions(nodes, engine);
    const dataBytesMax =
      options.maxMemory === undefined ? undefined : parseMemoryLimit(String(options.maxMemory));
    const home = temporaryHome();
    const removed = withEphemeralCluster(home, 'default', async (start) => {
      const request = { endpoint, engine, nodes, dataBytesMax, tempo: 'normal', wait: true } as const;
      const backend = await start(request, new AbortController().signal);
      await new Promise<void>((end) => {
        const stop = (): Promise<void> => {
          end();
          return removed;
        };
        resolve(
          new LocalTestCluster(backend, home.folder, { timeoutMs: Math.min(timeoutMs, WAIT_MS_MAX) }, stop),
        );
      });
    });
    removed.catch((error) => reject(userErrorOf(error)));
  });
}

/** Also for callers without types. */
function checkOptions(nodes: number, engine: EngineName): void {
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > NODES_MAX) {
    throw usageError(
      'BAD_NUMBER',
      `nodes must be a whole number from 1 to ${NODES_MAX}, not ${JSON.stringify(nodes)}.`,
    );
  }
  if (!ENGINE_NAMES.includes(engine)) {
    throw usageError('USAGE', `engine must be ${alternatives(ENGINE_NAMES)}, not ${engine}.`);
  }
}
