/**
 * Fills a new cluster with its `data`. The load is saved as an operation in the very first record of the cluster, and the endpoint
 * starts only after it has ended. If the command is killed or the power fails, the next `up` starts the load over.
 */

import { UserError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../api/backend.js';
import { clusterOption, type UpOptions, type UpRequest } from '../../api/clusters.js';
import type { Operation } from '../../api/operation.js';
import { type ClusterRecord, readClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { digestsOf } from '../registry/loaded-files.js';
import { endOperation, ownWorker, saveOperation } from '../registry/operations.js';
import type { StartPlan } from './plan.js';

export interface StartContext {
  readonly home: Home;
  /** Only a start that may load data needs it. */
  readonly backendOf?: (record: ClusterRecord) => Backend;
}

export interface Load {
  readonly operation: Operation;
  /** Loads the data into running nodes, and returns the record without the operation. */
  run(record: ClusterRecord): Promise<ClusterRecord>;
}

/** Checks the files of the plan, and keeps them open while `start` runs. It gets null if no load is due. */
export async function withInitialData<T>(
  { backendOf, home }: StartContext,
  { name, rollback }: UpRequest,
  { data: files, endpoint, shape }: StartPlan,
  { onData, onDataWarning, signal = new AbortController().signal, timeoutMs }: UpOptions,
  start: (load: Load | null) => Promise<T>,
): Promise<T> {
  if (files === null || backendOf === undefined) return start(null);
  const isRepeat = readClusterRecord(home, name) !== null;
  const operation: Operation = {
    kind: 'load',
    command: `conclave up${clusterOption(home.named(name))}`,
    endpoint,
  };
  const { emptyCluster, withCheckedData } = await import('../../transfer/data/data-files.js');
  const { syncWrites } = await import('../../transfer/in-place/sync-writes.js');
  const options = { cluster: name, timeoutMs, signal, onProgress: onData, onWarning: onDataWarning };
  return withCheckedData(files, shape, options, (load) =>
    start({
      operation,
      run: async (record) => {
        const backend = backendOf(saveOperation(home, record, { ...operation, worker: ownWorker(home) }));
        const loaded = await digestsOf(files);
        try {
          // Commands such as RPUSH must not run twice.
          if (isRepeat) await emptyCluster(backend, options);
          await load(backend);
          await syncWrites(backend, options);
        } catch (error) {
          if (!(error instanceof UserError) || isRepeat || !rollback) throw error;
          throw new UserError(error.code, `${error.message}\nThe new cluster was removed again.`, error.hint);
        }
        return endOperation(home, record, operation, { data: files, loaded });
      },
    }),
  );
}
