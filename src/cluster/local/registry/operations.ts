/** Saves operations of several steps in the record of their cluster. The caller holds the operation lock to change them. */

import { isOtherPidNamespace } from '../../../base/process/namespaces.js';
import { clusterChanged } from '../../api/clusters.js';
import {
  isSameOperation,
  type Operation,
  type OperationEnd,
  type OperationState,
  operationOf,
  type UnfinishedOperation,
} from '../../api/operation.js';
import type { Holder } from '../machine.js';
import {
  type ClusterRecord,
  type CommonRecord,
  readClusterRecord,
  requireClusterRecord,
  type SavedOperation,
} from './cluster-record.js';
import type { Home } from './home.js';
import { digestsAfter } from './loaded-files.js';
import { busyError, type LockWait, readLock, withOperationLock } from './operation-lock.js';
import { isSameCluster } from './present-record.js';
import { saveClusterRecord } from './registry.js';
import { copyToNodes } from './restore-record.js';

export { operationOf } from '../../api/operation.js';

/** For a record that has to change in the same step. Saves nothing. */
export function withOperation(record: ClusterRecord, operation: SavedOperation): ClusterRecord {
  return { ...record, operations: [...othersThan(record, operation), operation] };
}

/** Saves the intent before the first step, or progress after a later one. */
export function saveOperation(home: Home, known: ClusterRecord, operation: SavedOperation): ClusterRecord {
  const present = requireClusterRecord(home, known.name);
  const record = withOperation(present, operation);
  const former = workerOn(present, operation);
  const isTakenOver = former?.socket !== operation.worker?.socket;
  if (isTakenOver) home.machine.announce(home.clusterFolder(record.name), operation.worker);
  saveClusterRecord(home, record);
  if (isTakenOver) home.machine.withdraw(home.clusterFolder(record.name), former);
  return record;
}

/** The operation is complete, or completely undone. `result` is saved in the same step. */
export function endOperation(
  home: Home,
  known: ClusterRecord,
  operation: Operation,
  result: Partial<CommonRecord> = {},
): ClusterRecord {
  const present = requireClusterRecord(home, known.name);
  const record = { ...present, ...result, operations: othersThan(present, operation) };
  saveClusterRecord(home, record);
  home.machine.withdraw(home.clusterFolder(record.name), workerOn(present, operation));
  return record;
}

/** This process as the worker on an operation. Its socket belongs into the folder of the cluster. */
export function ownWorker(home: Home): Holder {
  return home.machine.newHolder(home.machine.ownIdentity());
}

export function workerOn({ operations }: ClusterRecord, operation: Operation): Holder | undefined {
  return operations?.find((one) => isSameOperation(one, operation))?.worker;
}

function othersThan({ operations = [] }: ClusterRecord, operation: Operation): readonly SavedOperation[] {
  return operations.filter((one) => !isSameOperation(one, operation));
}

export function unfinishedOf(
  home: Home,
  { name, operations = [] }: ClusterRecord,
): readonly UnfinishedOperation[] {
  return operations.map(({ command, kind, worker }) => {
    if (worker !== undefined)
      return {
        kind,
        command,
        pid: home.machine.isAlive(home.clusterFolder(name), worker) ? worker.pid : null,
      };
    const lock = readLock(home, name);
    return {
      kind,
      command,
      pid: !lock?.stale && lock?.owner?.operation === kind ? lock.owner.process.pid : null,
    };
  });
}

/**
 * For operations that copy keys. They take the lock only for this, so that nodes can be started meanwhile. Throws `CLUSTER_BUSY`
 * if another process is working on the operation.
 */
export function markOperation(
  home: Home,
  known: ClusterRecord,
  operation: Operation,
  state: OperationState,
  wait: LockWait & Pick<OperationEnd, 'loaded'> & Pick<ClusterRecord, 'pastBeginning'>,
): Promise<void> {
  return withOperationLock(home, known.name, operation.kind, wait, async () => {
    const record = readClusterRecord(home, known.name);
    if (record === null || !isSameCluster(record, known)) {
      if (state === 'running') throw clusterChanged(known.name);
      return;
    }
    const worker = workerOn(record, operation);
    if (worker !== undefined && isRival(home, home.clusterFolder(record.name), worker)) {
      throw busyError(known.name, { process: worker, operation: operation.kind });
    }
    if (state !== 'ended') {
      saveOperation(
        home,
        record,
        state === 'running' ? { ...operation, worker: ownWorker(home) } : operation,
      );
      return;
    }
    const { loaded, pastBeginning } = wait;
    const ended = endOperation(home, record, operation, {
      ...(loaded && { loaded: await digestsAfter(record, operation, loaded) }),
      ...(pastBeginning && { pastBeginning }),
    });
    if (pastBeginning) copyToNodes(home, ended, { pastBeginning });
    if (operationOf(ended, 'move') === undefined) home.machine.remove(home.moveJournalFile(known.name));
  });
}

/** Whether the worker is alive, and is not this process. */
export function isRival({ machine }: Home, folder: string, worker: Holder): boolean {
  const isOwn = worker.pid === machine.ownIdentity().pid && !isOtherPidNamespace(worker.pidNamespace);
  return !isOwn && machine.isAlive(folder, worker);
}
