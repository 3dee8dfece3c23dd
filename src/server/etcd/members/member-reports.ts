/** Turns the answers of one survey into a report on each member of etcd. */
import type { Member, MemberStatus } from '../../../contracts/etcd/messages.js';
import type { EtcdMemberReport, Health } from '../../../contracts/report/etcd-report.js';
import type { Alarm } from './member-alarms.js';

const NO_FIGURES = { leader: null, term: 0, raftIndex: 0, raftAppliedIndex: 0, dbSizeBytes: 0, version: '' };

export interface Survey {
  readonly members: readonly Member[];
  /** Whether etcd's gRPC proxy has answered, which does not list the members. */
  readonly isProxied: boolean;
  /** By endpoint; null if the member does not answer. */
  readonly statuses: ReadonlyMap<string, MemberStatus | null>;
}

interface ReportContext {
  /** The earlier reports, which have the last figures of members that do not answer now. */
  readonly before: readonly EtcdMemberReport[];
  /** Null if the alarms are unknown. */
  readonly alarms: readonly Alarm[] | null;
  /** Whether the user has given the endpoint, or the cluster has answered there. */
  isKnown(endpoint: string): boolean;
  /** Where the member has identified itself, which it can do without giving its status. */
  endpointOf(id: bigint): string | undefined;
  healthAt(endpoint: string): Health;
  quotaBytesAt(endpoint: string): number;
  /** The id of the leader, or 0. */
  leaderIn(status: MemberStatus): bigint;
}

/** Behind a gRPC proxy, each call may reach another member, so there is one report for each endpoint instead. */
export function reportsOf(survey: Survey, context: ReportContext): readonly EtcdMemberReport[] {
  const { isProxied, members, statuses } = survey;
  if (isProxied)
    return [...statuses].map(([endpoint, status]) => {
      const proxy = { id: 0n, name: new URL(endpoint).host, isLearner: false };
      return reportOf(proxy, endpoint, status, [], context);
    });
  return members
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
    .map((member) => {
      const found = [...statuses].find(([, status]) => status?.header?.memberId === member.id);
      return found ? reportOf(member, ...found, members, context) : silentReportOf(member, survey, context);
    });
}

function silentReportOf(
  member: Member,
  { members, statuses }: Survey,
  context: ReportContext,
): EtcdMemberReport {
  const earlier =
    context.endpointOf(member.id) ?? context.before.find(({ id }) => id === member.id.toString(16))?.endpoint;
  // A load balancer may lead to another member by now.
  const endpoint = earlier && !statuses.get(earlier) ? earlier : (member.clientUrls[0] ?? '');
  const report = reportOf(member, endpoint, null, members, context);
  if (statuses.get(endpoint)) return { ...report, health: 'unknown' };
  if (report.health !== 'unknown') return report;
  // If another member answers at the URL that it advertises, no tunnel explains the silence of this one.
  const isDirect = members.some(({ clientUrls, id }) =>
    clientUrls.some((url) => statuses.get(url)?.header?.memberId === id),
  );
  return isDirect || context.isKnown(endpoint) ? { ...report, health: 'failing' } : report;
}

function reportOf(
  member: Pick<Member, 'id' | 'isLearner' | 'name'>,
  endpoint: string,
  status: MemberStatus | null,
  members: readonly Member[],
  { alarms, before, healthAt, leaderIn, quotaBytesAt }: ReportContext,
): EtcdMemberReport {
  const id = member.id.toString(16);
  const figures = status && {
    leader: members.find((one) => one.id === leaderIn(status))?.name || null,
    term: status.raftTerm,
    raftIndex: status.raftIndex,
    raftAppliedIndex: status.raftAppliedIndex,
    dbSizeBytes: status.dbSizeBytes,
    version: status.version,
  };
  return {
    ...(figures ?? before.find((one) => one.id === id) ?? NO_FIGURES),
    id,
    name: member.name,
    endpoint,
    reachable: status !== null,
    health: healthAt(endpoint),
    isLearner: member.isLearner,
    alarms: alarmsOf(member.id, members, alarms ?? []),
    alarmsKnown: alarms !== null,
    quotaBytes: status === null ? 0 : Math.max(0, quotaBytesAt(endpoint)),
  };
}

/** An alarm outlasts the member that raised it, and still stops all writes. It then counts for every member. */
function alarmsOf(id: bigint, members: readonly Member[], alarms: readonly Alarm[]): readonly string[] {
  const own = alarms.filter(({ memberId }) => memberId === id || !members.some((one) => one.id === memberId));
  return [...new Set(own.map(({ name }) => name))];
}
