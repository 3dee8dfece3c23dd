/** Saves operations of several steps in the record of their cluster. The caller holds the operation lock to change them. */

import { stateOf } from '../../../base/process/process-identity.js';
import { clusterChanged } from '../../api/clusters.js';
import {
  isSameOperation,
  type Operation,
  type OperationEnd,
  type OperationState,
  operationOf,
  type UnfinishedOperation,
} from '../../api/operation.js';
import { type ClusterRecord, readClusterRecord, type SavedOperation } from './cluster-record.js';
import type { Home } from './home.js';
import { digestsAfter } from './loaded-files.js';
import { busyError, type LockWait, ownIdentity, readLock, withOperationLock } from './operation-lock.js';
import { isSameCluster, presentRecord } from './present-record.js';
import { saveClusterRecord } from './registry.js';
import { remove } from './remove.js';
import { copyPastBeginning } from './restore-record.js';

export { operationOf } from '../../api/operation.js';

/** For a record that has to change in the same step. Saves nothing. */
export function withOperation(record: ClusterRecord, operation: SavedOperation): ClusterRecord {
  return { ...record, operations: [...othersThan(record, operation), operation] };
}

/** Saves the intent before the first step, or progress after a later one. */
export function saveOperation(home: Home, known: ClusterRecord, operation: SavedOperation): ClusterRecord {
  const record = withOperation(presentRecord(home, known), operation);
  saveClusterRecord(home, record);
  return record;
}

/** The operation is complete, or completely undone. `result` is saved in the same step. */
export function endOperation(
  home: Home,
  known: ClusterRecord,
  operation: Operation,
  result: Partial<ClusterRecord> = {},
): ClusterRecord {
  const present = presentRecord(home, known);
  const record = { ...present, ...result, operations: othersThan(present, operation) };
  saveClusterRecord(home, record);
  return record;
}

function othersThan({ operations = [] }: ClusterRecord, operation: Operation): readonly SavedOperation[] {
  return operations.filter((one) => !isSameOperation(one, operation));
}

export function unfinishedOf(
  home: Home,
  { name, operations = [] }: ClusterRecord,
): readonly UnfinishedOperation[] {
  return operations.map(({ command, kind, worker }) => {
    const owner = readLock(home, name)?.owner;
    const process = worker ?? (owner?.operation === kind ? owner.process : null);
    return { kind, command, pid: process === null || stateOf(process) === 'ended' ? null : process.pid };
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
    const worker = record.operations?.find((one) => isSameOperation(one, operation))?.worker;
    if (worker !== undefined && worker.pid !== process.pid && stateOf(worker) !== 'ended') {
      throw busyError(known.name, { process: worker, operation: operation.kind });
    }
    if (state !== 'ended') {
      saveOperation(home, record, state === 'running' ? { ...operation, worker: ownIdentity() } : operation);
      return;
    }
    const { loaded, pastBeginning } = wait;
    const ended = endOperation(home, record, operation, {
      ...(loaded && { loaded: await digestsAfter(record, operation, loaded) }),
      ...(pastBeginning && { pastBeginning }),
    });
    if (pastBeginning) copyPastBeginning(home, ended);
    if (operationOf(ended, 'move') === undefined) remove(home.moveJournalFile(known.name));
  });
}
