/** What the reports of etcd's members say about the room that is left. */
import type { EtcdMemberReport } from './etcd-report.js';

const WARNING_PERCENT = 80;

/** Null if the quota is unknown. etcd counts the whole file, including the pages that compaction has freed. */
export function quotaPercent({ dbSizeBytes, quotaBytes }: EtcdMemberReport): number | null {
  return quotaBytes > 0 ? Math.floor((100 * dbSizeBytes) / quotaBytes) : null;
}

/** Names only the fullest member, because the first that reaches its quota stops all writes. An alarm replaces the warning. */
export function quotaWarnings(members: readonly EtcdMemberReport[]): readonly string[] {
  if (members.some(({ alarms }) => alarms.includes('NOSPACE'))) return [];
  const percent = Math.max(...members.map((member) => quotaPercent(member) ?? 0));
  const fullest = members.find((member) => quotaPercent(member) === percent);
  if (fullest === undefined || percent < WARNING_PERCENT) return [];
  return [
    `The database of ${fullest.name} takes ${percent}% of its quota. When it is full, etcd accepts no writes. Compact and defragment etcd, or raise its --quota-backend-bytes.`,
  ];
}

/** Sentences on what the gateway cannot read of members that answer. */
export function describeUnknownStorage(members: readonly EtcdMemberReport[]): readonly string[] {
  const answering = members.filter(({ reachable }) => reachable);
  const names = answering.filter(({ quotaBytes }) => quotaBytes === 0).map(({ name }) => name);
  return [
    ...(answering.every(({ alarmsKnown }) => alarmsKnown)
      ? []
      : ['The alarms of etcd are unknown. As its user root, run: etcdctl alarm list']),
    ...(names.length === 0
      ? []
      : [`The quota of ${names.join(', ')} is unknown: the gateway could not read it from /metrics.`]),
  ];
}
