/**
 * Keeps the files of a cluster in step with its members. Each function changes the newest record: since the caller read its own,
 * nodes may have started, and their runs must not be forgotten (see `data-folders.ts`).
 */

import type { MemberRole } from '../../api/backend.js';
import type { MemberChange } from '../../api/operation.js';
import { writeNodeConfiguration } from '../processes/node-files.js';
import {
  type ClusterRecord,
  foundersOf,
  idsOf,
  type MemberAddress,
  nodeDataFolder,
  requireClusterRecord,
  type SavedOperation,
  withVotes,
} from '../registry/cluster-record.js';
import { passOnFaults } from '../registry/fault-files.js';
import type { Home } from '../registry/home.js';
import { withOperation } from '../registry/operations.js';
import { saveClusterRecord, setAside } from '../registry/registry.js';

/** Registers new members with the change that adds them, before they start, so that `down` and `doctor` find them. */
export function registerMembers(
  home: Home,
  known: ClusterRecord,
  added: readonly MemberAddress[],
  change: MemberChange,
): ClusterRecord {
  const record = requireClusterRecord(home, known.name);
  const joining = added.map(({ id }) => id);
  // A node that was given up in a recovery may have had the name, without the survivor knowing it.
  for (const id of joining) setNodeAside(home, record, id);
  // A cluster that can grow has recovered, whichever command started its node.
  const operations = (record.operations ?? []).filter(({ kind }) => kind !== 'recover');
  const role: MemberRole = change.isOfProxy ? 'proxy' : 'learner';
  const saved = saveMembers(home, {
    ...withOperation({ ...record, operations }, { ...change, joining }),
    founders: foundersOf(record),
    members: [...record.members, ...added.map((member) => ({ ...member, role }))],
  });
  passOnFaults(home, record.name, idsOf(record), joining);
  return saved;
}

/** Records that nodes are members now, and whether they vote. */
export function registerVoters(
  home: Home,
  known: ClusterRecord,
  ids: readonly string[],
  isVoting: boolean,
): ClusterRecord {
  const record = requireClusterRecord(home, known.name);
  return saveMembers(home, {
    ...withVotes(record, ids, isVoting),
    operations: withoutJoining(record, ids, ['node add']),
  });
}

/** Removes nodes that are no members any more, with their data. Their processes must have ended. */
export function forgetMembers(home: Home, known: ClusterRecord, ids: readonly string[]): ClusterRecord {
  const record = requireClusterRecord(home, known.name);
  const stays = ({ id }: { readonly id: string }): boolean => !ids.includes(id);
  const runs = Object.entries(record.runs ?? {}).filter(([id]) => stays({ id }));
  const left = saveMembers(home, {
    ...record,
    founders: foundersOf(record),
    members: record.members.filter(stays),
    operations: withoutJoining(record, ids, ['node add', 'node replace']),
    runs: Object.fromEntries(runs),
  });
  for (const id of ids) {
    home.machine.remove(nodeDataFolder(home, record, id));
    home.machine.remove(home.nodeFolder(record.name, id));
  }
  return left;
}

/** Returns where the data of the node is now; null if it has none. */
export function setNodeAside(home: Home, record: ClusterRecord, id: string): string | null {
  const place = setAside(home, record.name, nodeDataFolder(home, record, id), id);
  home.machine.remove(home.nodeFolder(record.name, id));
  return place;
}

/** A change ends with its last new node, unless replicas still have to move to them. */
function withoutJoining(
  { operations = [] }: ClusterRecord,
  ids: readonly string[],
  kinds: readonly MemberChange['kind'][],
): readonly SavedOperation[] {
  return operations.flatMap((one): readonly SavedOperation[] => {
    if (!('joining' in one) || !kinds.includes(one.kind)) return [one];
    if (one.kind === 'node add' && one.nodes.length > 0) return [one];
    const joining = one.joining.filter((id) => !ids.includes(id));
    return joining.length === 0 ? [] : [{ ...one, joining }];
  });
}

/** The change that an earlier command left unfinished. */
export function earlierChange(
  { operations = [] }: ClusterRecord,
  matches: (change: MemberChange) => boolean,
): MemberChange | undefined {
  return operations.find((one): one is MemberChange => 'joining' in one && matches(one));
}

/** Each node's own file lists the members, too: the record can be restored from it. */
function saveMembers(home: Home, record: ClusterRecord): ClusterRecord {
  saveClusterRecord(home, record);
  for (const { id } of record.members) writeNodeConfiguration(home, record, id);
  return record;
}
