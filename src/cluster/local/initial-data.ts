/**
 * Fills a new cluster with its `data`. The load is saved as an operation in the very first record of the cluster, and the endpoint
 * starts only after it has ended. If the command is killed, the next `up` starts the load over.
 */

import { UserError } from '../../base/errors/user-error.js';
import type { Backend } from '../api/backend.js';
import { clusterOption, type UpOptions, type UpRequest } from '../api/clusters.js';
import { type Operation, operationOf } from '../api/operation.js';
import type { ClusterRecord } from './registry/cluster-record.js';
import type { Home } from './registry/home.js';
import { digestsOf } from './registry/loaded-files.js';
import { ownIdentity } from './registry/operation-lock.js';
import { endOperation, saveOperation } from './registry/operations.js';

/** Loads the data into running nodes, and returns the record without the operation. */
export type Fill = (record: ClusterRecord) => Promise<ClusterRecord>;

export interface DataContext {
  readonly home: Home;
  readonly backendOf: (record: ClusterRecord) => Backend;
}

/** Checks the files, if any are due, and calls `start` with the completed request. The caller holds the operation lock. */
export async function withInitialData<T>(
  { backendOf, home }: DataContext,
  existing: ClusterRecord | null,
  request: UpRequest,
  { onData, onDataWarning, signal = new AbortController().signal, timeoutMs }: UpOptions,
  start: (request: UpRequest, fill?: Fill) => Promise<T>,
): Promise<T> {
  const begun = operationOf(existing ?? {}, 'load');
  const files = request.data ?? existing?.data ?? [];
  if (existing === null ? files.length === 0 : begun === undefined) return start(request);
  const earlier = request.endpoint === false ? undefined : begun?.endpoint;
  const endpoint = {
    endpoint: request.endpoint ?? earlier?.endpoint,
    standalone: request.standalone ?? earlier?.standalone,
    port: request.port ?? earlier?.port,
    bind: request.bind ?? earlier?.bind,
  };
  const operation: Operation = {
    kind: 'load',
    command: `conclave up${clusterOption(request.name)}`,
    endpoint,
  };
  const { emptyCluster, withCheckedData } = await import('../transfer/data/data-files.js');
  const options = { cluster: request.name, timeoutMs, signal, onProgress: onData, onWarning: onDataWarning };
  const target = existing ?? {
    engine: request.engine ?? request.defaults.engine,
    sharding: request.sharding,
  };
  return withCheckedData(files, target, options, (load) =>
    start({ ...request, ...endpoint, operation, wait: true }, async (record) => {
      const backend = backendOf(saveOperation(home, record, { ...operation, worker: ownIdentity() }));
      const loaded = await digestsOf(files);
      try {
        // Commands such as RPUSH must not run twice.
        if (begun !== undefined) await emptyCluster(backend, options);
        await load(backend);
      } catch (error) {
        if (!(error instanceof UserError) || existing !== null || !request.rollback) throw error;
        throw new UserError(error.code, `${error.message}\nThe new cluster was removed again.`, error.hint);
      }
      return endOperation(home, record, operation, { data: files, loaded });
    }),
  );
}
