/** Finds what would keep large collections and queues from working on a healthy etcd, and what cannot be checked. */

import { attempt } from '../../../base/errors/user-error.js';
import { OPERATIONS_ADVISED } from '../../../contracts/etcd/messages.js';
import { longScriptsIn } from '../../../contracts/liveness/script-files.js';
import { describeUnknownStorage } from '../../../contracts/report/etcd-storage.js';
import { type Advice, clusterOption } from '../../api/clusters.js';
import { PREFIX_REQUIREMENT } from '../../api/upgrade.js';
import { type ClusterRecord, readableRecords } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { askGateway, connectedGateways } from './etcd-gateways.js';
import { otherVersionsOf } from './other-versions.js';

const PROBE_MS_MAX = 5000;
const STORAGE_MS_MAX = 1000;

/** For the named cluster, or for all. One that cannot be examined gets no advice, because `doctor` has a finding for it. */
export async function findEtcdAdvice(home: Home, name?: string): Promise<readonly Advice[]> {
  const records = (attempt(() => readableRecords(home)) ?? []).filter(
    (record) => record.engine === 'etcd' && (name === undefined || record.name === name),
  );
  return (await Promise.all(records.map((record) => adviceFor(home, record).catch(() => [])))).flat();
}

async function adviceFor(home: Home, record: ClusterRecord): Promise<readonly Advice[]> {
  const { attached, name: cluster } = record;
  if (longScriptsIn(home.clusterFolder(cluster)).length > 0) return [];
  const [gateway] = await connectedGateways(home, record);
  // A gateway of an earlier release knows neither answer.
  if (gateway === undefined || otherVersionsOf(record, [gateway.report]).length > 0) return [];
  const advice: Advice[] = [];
  const requirement = attached === undefined ? 'Run' : `${PREFIX_REQUIREMENT}\nOnce they do, run`;
  const remedy = `${requirement}: conclave upgrade${clusterOption(record)}`;
  if (gateway.report.collections === 'whole') {
    const message = `"${cluster}" stores each collection as one value, which limits its size and speed. An upgrade stores large ones in parts.\n${remedy}`;
    advice.push({ kind: 'whole collections', cluster, message });
  } else if (gateway.report.collections === 'parts' && !gateway.report.expiringFields) {
    const message = `"${cluster}" reports Redis 7.0 until an upgrade allows hash fields that expire.\n${remedy}`;
    advice.push({ kind: 'no expiring fields', cluster, message });
  }
  if (
    attached !== undefined &&
    Number(await askGateway(home, record, gateway, 'PROBE', PROBE_MS_MAX).catch(() => OPERATIONS_ADVISED)) <
      OPERATIONS_ADVISED
  ) {
    const message = `the etcd of "${cluster}" allows too few keys in one transaction for queue libraries such as BullMQ.\nIf you use one, start every member with --max-txn-ops ${OPERATIONS_ADVISED}.`;
    advice.push({ kind: 'short transactions', cluster, message });
  }
  const unknown = attached === undefined ? [] : await findUnknownStorage(home, record);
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
    const [gateway] = await connectedGateways(home, record);
    const unknown = describeUnknownStorage(gateway?.report.etcdMembers ?? []);
    return unknown.length === 0 || deadline.isOver ? unknown : undefined;
  });
}
