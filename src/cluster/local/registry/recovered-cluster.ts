/**
 * Makes a cluster of its own from the data of one node. The new record is saved first, in one step, so an interruption
 * leaves either the old cluster or one that is completed when its node starts.
 */

import { randomBytes, randomUUID } from 'node:crypto';
import { join, relative } from 'node:path';
import { SURVIVOR_FILE } from '../../../contracts/configuration/configuration.js';
import { operationOf } from '../../api/operation.js';
import { recoverCommand } from '../../api/operation-commands.js';
import { type ClusterRecord, foundersOf, nodeDataFolder } from './cluster-record.js';
import { adoptDataFolder, checkDataFolders } from './data-folders.js';
import type { Home } from './home.js';
import { withOperation } from './operations.js';
import { saveClusterRecord } from './registry.js';
import { writeWhole } from './write-whole.js';

/**
 * A cluster with `survivor` as its only member. Its new ID and secret keep the former members out for good, should one of
 * them ever start again.
 */
export function recoveredFrom(
  record: ClusterRecord,
  survivor: string,
  lost: { readonly others: readonly string[]; readonly intact: readonly string[] },
): ClusterRecord {
  const runs = Object.entries(record.runs ?? {}).filter(([id]) => id === survivor);
  return {
    ...record,
    clusterId: randomUUID(),
    clusterSecret: randomBytes(32).toString('hex'),
    founders: foundersOf(record),
    members: record.members
      .filter(({ id }) => id === survivor)
      .map((member) => ({ ...member, role: 'voter' })),
    runs: Object.fromEntries(runs),
    operations: [
      ...(record.operations ?? []).filter((one) => !('joining' in one) && one.kind !== 'recover'),
      { kind: 'recover', command: recoverCommand(record, survivor), ...lost, isPrepared: false },
    ],
  };
}

/** Does what is left to do before the node of a recovered cluster starts for the first time. */
export function completeRecovery(home: Home, record: ClusterRecord): ClusterRecord {
  const recovery = operationOf(record, 'recover');
  if (recovery === undefined || recovery.isPrepared) return record;
  for (const { id } of record.members) {
    checkDataFolders(home, record, [id]);
    const folder = nodeDataFolder(home, record, id);
    const others = recovery.intact.map(
      (other) => `${relative(folder, nodeDataFolder(home, record, other))}\n`,
    );
    writeWhole(home, join(folder, SURVIVOR_FILE), others.join(''));
    // A partition of the former cluster would cut off every new node.
    home.machine.remove(home.nodeFaultsFolder(record.name, id));
    adoptDataFolder(home, record, id);
  }
  const prepared = withOperation(record, { ...recovery, isPrepared: true });
  saveClusterRecord(home, prepared);
  return prepared;
}
