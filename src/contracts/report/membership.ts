/** Who the members of a cluster are, according to the reports of its nodes. */

import type { Configuration } from '../../protocols/consensus/types.js';
import { isProxyName } from '../members/proxy-name.js';
import type { EtcdStatus } from './etcd-report.js';
import type { ObservedEtcd, ObservedPaxos, ObservedRaft } from './node-report.js';
import type { PaxosStatus } from './paxos-report.js';
import type { ProcessReport } from './process-report.js';
import type { RaftStatus } from './raft-report.js';

export type Observed = ObservedRaft | ObservedPaxos | ObservedEtcd;
export type EngineStatus = RaftStatus | PaxosStatus | EtcdStatus;

/** Groups of voters that each need a majority: one, or two while the voters change (dissertation, section 4.3). */
export type Electorates = readonly [readonly string[], ...(readonly string[])[]];

export function electoratesOf({ voters, votersOutgoing }: Observed): Electorates {
  return votersOutgoing.length === 0 ? [voters] : [voters, votersOutgoing];
}

/** With and without a vote. */
export function membersOf(report: Observed): readonly string[] {
  const others = report.engine === 'paxos' ? report.nodes : report.learners;
  return [...new Set([...electoratesOf(report).flat(), ...others])];
}

/** Whether a member is a proxy. A node that votes is none, whatever its name. */
export function isProxyIn(
  { voters, votersOutgoing }: Pick<Configuration, 'voters' | 'votersOutgoing'>,
  id: string,
): boolean {
  return isProxyName(id) && !voters.includes(id) && !votersOutgoing.includes(id);
}

/** The members as users see them. */
export function withoutProxy(configuration: Configuration): Configuration {
  const isShown = (id: string): boolean => !isProxyIn(configuration, id);
  return {
    ...configuration,
    learners: configuration.learners.filter(isShown),
    removed: configuration.removed.filter(isShown),
    addresses: configuration.addresses.filter(({ id }) => isShown(id)),
  };
}

/** A status or a whole report as users see it. */
export function statusWithoutProxy<
  Status extends EngineStatus & Partial<Pick<ProcessReport, 'members' | 'peers'>>,
>(status: Status): Status {
  const isShown = (id: string): boolean => !isProxyIn(status, id);
  const hasShownId = ({ id }: { readonly id: string }): boolean => isShown(id);
  return {
    ...status,
    ...(status.engine === 'paxos'
      ? { nodes: status.nodes.filter(isShown) }
      : { learners: status.learners.filter(isShown) }),
    ...(status.engine === 'raft' && {
      followers: status.followers.filter(hasShownId),
      snapshotsSent: status.snapshotsSent.filter(({ to }) => isShown(to)),
    }),
    ...(status.peers && { peers: status.peers.filter(hasShownId) }),
    ...(status.members && { members: status.members.filter(hasShownId) }),
  };
}

/**
 * The report that knows the members best; null if no member answers. Other nodes may have missed a change. A node that never
 * became a member knows only those that founded the cluster.
 */
export function bestInformed<Report extends Observed>(reports: readonly Report[]): Report | null {
  return reports
    .filter((report) => membersOf(report).includes(report.id))
    .reduce<Report | null>((best, one) => (best === null || isNewer(one, best) ? one : best), null);
}

/** Every change of the members is an entry of the log (Raft and etcd), or counted (Paxos). */
function isNewer(one: Observed, other: Observed): boolean {
  if (one.engine === 'paxos') {
    return other.engine === 'paxos' && one.configurationVersion > other.configurationVersion;
  }
  if (other.engine === 'paxos') return false;
  if (one.engine === 'etcd' || other.engine === 'etcd') return one.commitIndex > other.commitIndex;
  return one.lastLogTerm === other.lastLogTerm
    ? one.lastLogIndex > other.lastLogIndex
    : one.lastLogTerm > other.lastLogTerm;
}
