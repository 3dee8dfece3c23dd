/** Compares the data of nodes, running or not, to find the one that loses least if it continues alone. */
import { ENGINES } from '../../../contracts/report/engines.js';
import { readOnlyNodeFileSystem } from '../../../server/wal/files/node-file-system.js';
import { readLogEnd } from '../../../server/wal/find-fault.js';
import type { LogPosition } from '../../../server/wal/log/log-checks.js';
import { kindOf } from '../registry/cluster-kind.js';
import { type ClusterRecord, nodeDataFolder, votingMembersOf } from '../registry/cluster-record.js';
import { etcdFolder } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { readEtcdCommit } from './etcd-commit.js';
import { ledReportOf, observeNodes } from './status.js';

export interface DataCopy {
  readonly id: string;
  /** Its last entry; null if that is unknown, or if the cluster has no common log. */
  readonly last: LogPosition | null;
}

/** The best copy first. Among equal ones, voters come first. */
export async function rankCopies(
  home: Home,
  record: ClusterRecord,
  ids: readonly string[],
): Promise<readonly DataCopy[]> {
  const { hasOwnData } = kindOf(record);
  const nodes = await observeNodes(home, record);
  const lastOf = async (id: string): Promise<LogPosition | null> => {
    const report = ledReportOf(nodes.find(({ member }) => member.id === id)?.report ?? null);
    if (report?.engine === 'raft') return { index: report.lastLogIndex, term: report.lastLogTerm };
    if (report !== null && report.commitIndex > 0) return { index: report.commitIndex, term: report.term };
    const folder = nodeDataFolder(home, record, id);
    return hasOwnData ? readLogEnd(readOnlyNodeFileSystem, folder) : readEtcdCommit(home, etcdFolder(folder));
  };
  const copies: DataCopy[] = [];
  for (const id of new Set([...votingMembersOf(record).filter((one) => ids.includes(one)), ...ids])) {
    // `examineData` says why a log cannot be read.
    copies.push({ id, last: kindOf(record).hasOneLog ? await lastOf(id).catch(() => null) : null });
  }
  return copies.sort((one, other) => compareCopies(record, other, one));
}

/** Positive if `one` is more up to date (Raft, section 5.4.1). etcd keeps only committed entries, whatever its term. */
export function compareCopies(
  { engine }: ClusterRecord,
  { last: one }: DataCopy,
  { last: other }: DataCopy,
): number {
  const terms = ENGINES[engine].hasOwnData ? (one?.term ?? 0) - (other?.term ?? 0) : 0;
  return terms || (one?.index ?? 0) - (other?.index ?? 0);
}
