/** Saves operations of several steps in the record of their cluster. The caller holds the operation lock to change them. */
import { isSameOperation, type Operation, type UnfinishedOperation } from '../../operation.js';
import { readLock } from '../processes/operation-lock.js';
import { stateOf } from '../processes/process-identity.js';
import type { ClusterRecord, SavedOperation } from './cluster-record.js';
import type { Home } from './home.js';
import { presentRecord } from './present-record.js';
import { saveClusterRecord } from './registry.js';

export { operationOf } from '../../operation.js';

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

/** The operation is complete, or completely undone. */
export function endOperation(home: Home, known: ClusterRecord, operation: Operation): ClusterRecord {
  const present = presentRecord(home, known);
  const record = { ...present, operations: othersThan(present, operation) };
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
