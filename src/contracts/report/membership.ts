/** Who the members of a cluster are, according to the reports of its nodes. */
import type { ObservedEtcd, ObservedPaxos, ObservedRaft } from './node-report.js';

export type Observed = ObservedRaft | ObservedPaxos | ObservedEtcd;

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
