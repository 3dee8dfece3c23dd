/** What the gateway to an attached etcd knows beyond the reports of single members. */
import type { QuorumState } from './etcd-report.js';
import type { Observed } from './membership.js';
import type { ObservedEtcd } from './node-report.js';

type Nodes = readonly { readonly report: Observed | null }[];

/** Empty for a cluster that is not attached. */
export function memberReportsAmong(nodes: Nodes): readonly ObservedEtcd[] {
  return nodes.flatMap(({ report }) => (report?.engine === 'etcd' && report.isOfMember ? report : []));
}

/** What the gateway's calls have shown. */
export function provenQuorum(nodes: Nodes): QuorumState {
  return memberReportsAmong(nodes)[0]?.quorum ?? 'unknown';
}

export function isProxied(nodes: Nodes): boolean {
  return memberReportsAmong(nodes).some(({ proxied }) => proxied);
}

/** The members of a working etcd that the gateway has no way to, as behind a tunnel. Their silence is no sign of trouble. */
export function unknownMembers(nodes: Nodes): readonly string[] {
  const [gateway] = memberReportsAmong(nodes);
  if (gateway?.quorum !== 'confirmed') return [];
  return gateway.etcdMembers
    .filter(({ health, reachable }) => !reachable && health === 'unknown')
    .map(({ id, name }) => name || id);
}

/** Whether etcd may have a leader although no report names one. A member without a version has shown neither status nor metrics. */
export function mayHideLeader(nodes: Nodes): boolean {
  const reports = memberReportsAmong(nodes);
  const quorum = provenQuorum(nodes);
  if (quorum === 'confirmed' && reports.length < nodes.length) return true;
  return quorum !== 'lost' && reports.some(({ proxied, version }) => proxied || version === '');
}

/** Why the leader is unknown, as a clause. */
export function hiddenLeaderReason(nodes: Nodes): string {
  return isProxied(nodes)
    ? 'a gRPC proxy hides the members of etcd'
    : 'the gateway can read neither its status nor its /metrics';
}
