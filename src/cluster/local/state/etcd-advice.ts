/** Finds what would keep queues from working on a healthy etcd that others operate, and what cannot be checked. */

import { attempt } from '../../../base/errors/user-error.js';
import { OPERATIONS_ADVISED } from '../../../contracts/etcd/messages.js';
import { longScriptsIn } from '../../../contracts/liveness/script-files.js';
import type { EtcdReport } from '../../../contracts/report/etcd-report.js';
import { describeUnknownStorage } from '../../../contracts/report/etcd-storage.js';
import type { Advice } from '../../api/clusters.js';
import { type ClusterRecord, readableRecords } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { withConnection } from './node-probe.js';
import { observeLocalNodes, reportsOf } from './status.js';

const PROBE_MS_MAX = 5000;
const STORAGE_MS_MAX = 1000;

/** For the named cluster, or for all. One that cannot be examined gets no advice, because `doctor` has a finding for it. */
export async function findEtcdAdvice(home: Home, name?: string): Promise<readonly Advice[]> {
  const records = (attempt(() => readableRecords(home)) ?? []).filter(
    (record) => record.attached !== undefined && (name === undefined || record.name === name),
  );
  return (await Promise.all(records.map((record) => adviceFor(home, record).catch(() => [])))).flat();
}

async function adviceFor(home: Home, record: ClusterRecord): Promise<readonly Advice[]> {
  const cluster = record.name;
  if (longScriptsIn(home.clusterFolder(cluster)).length > 0) return [];
  const [member] = record.members;
  if (member === undefined || (await connectedReport(home, record)) === undefined) return [];
  const advice: Advice[] = [];
  const operationsMax = await withConnection(
    home,
    record,
    member,
    { timeoutMs: PROBE_MS_MAX },
    (connection) => connection.call(['ETCD', 'PROBE'], PROBE_MS_MAX),
  ).catch(() => OPERATIONS_ADVISED);
  if (Number(operationsMax) < OPERATIONS_ADVISED) {
    const message = `the etcd of "${cluster}" allows too few keys in one transaction for queue libraries such as BullMQ.\nIf you use one, start every member with --max-txn-ops ${OPERATIONS_ADVISED}.`;
    advice.push({ kind: 'short transactions', cluster, message });
  }
  const unknown = await findUnknownStorage(home, record);
  if (unknown.length > 0) {
    const message = [`conclave cannot tell whether the etcd of "${cluster}" has room.`, ...unknown].join(
      '\n',
    );
    advice.push({ kind: 'unknown storage', cluster, message });
  }
  return advice;
}

/** A gateway that has just started may still be reading the quotas. */
function findUnknownStorage(home: Home, record: ClusterRecord): Promise<readonly string[]> {
  return home.machine.poll({ timeoutMs: STORAGE_MS_MAX }, async (deadline) => {
    const unknown = describeUnknownStorage((await connectedReport(home, record))?.etcdMembers ?? []);
    return unknown.length === 0 || deadline.isOver ? unknown : undefined;
  });
}

/** Undefined unless the gateway answers, and is connected to etcd. */
async function connectedReport(home: Home, record: ClusterRecord): Promise<EtcdReport | undefined> {
  const [report] = reportsOf(await observeLocalNodes(home, record));
  return report?.engine === 'etcd' && report.endpoint !== null ? report : undefined;
}
