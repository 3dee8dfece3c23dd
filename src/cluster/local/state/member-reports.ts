/** Presents the members of an attached etcd cluster as its nodes, from the report of the gateway to it. */
import type { ObservedEtcd } from '../../../contracts/report/node-report.js';

type Member = ObservedEtcd['etcdMembers'][number];

export interface MemberView<Report> {
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /** Whether the gateway has no address for it, as behind a tunnel to another member. */
  readonly isHidden?: boolean;
  /** Left out until the gateway has listed the members. */
  readonly health?: Member['health'];
  /** Null if the member does not answer the gateway. */
  readonly report: Report | null;
}

/** One for each member. Before any has answered, one for each known endpoint. */
export function membersBehind<Report extends ObservedEtcd>(
  gateway: Report | null,
  endpoints: readonly string[],
): readonly MemberView<Report>[] {
  const members = gateway?.etcdMembers ?? [];
  if (gateway === null || members.length === 0) {
    return endpoints.map((endpoint) => ({ ...placeOf(endpoint), id: new URL(endpoint).host, report: null }));
  }
  return members.map((member) => ({
    ...placeOf(member.endpoint),
    id: nameOf(member),
    health: member.health,
    isHidden:
      ![...endpoints, ...gateway.learned].includes(member.endpoint) ||
      gateway.unrelated.includes(member.endpoint),
    report: member.reachable ? reportOf(member, gateway) : null,
  }));
}

/** As if the gateway preferred this member. */
function reportOf<Report extends ObservedEtcd>(member: Member, gateway: Report): Report {
  const { alarms, dbSizeBytes, endpoint, isLearner, leader, raftAppliedIndex, raftIndex, term, version } =
    member;
  const id = nameOf(member);
  return {
    ...gateway,
    isOfMember: true,
    id,
    role: isLearner ? 'learner' : leader === id ? 'leader' : 'follower',
    term,
    leader,
    commitIndex: raftIndex,
    lastApplied: raftAppliedIndex,
    lastLogIndex: raftIndex,
    voters: gateway.etcdMembers.filter((one) => !one.isLearner).map(nameOf),
    learners: gateway.etcdMembers.filter((one) => one.isLearner).map(nameOf),
    recovering: null,
    endpoint,
    dbSizeBytes,
    version,
    alarms,
    peers: [],
  };
}

/** A member that has never started has no name yet. */
function nameOf({ id, name }: Member): string {
  return name || id;
}

function placeOf(endpoint: string): Pick<MemberView<unknown>, 'host' | 'port'> {
  if (!URL.canParse(endpoint)) return { host: '', port: 0 };
  const { hostname, port, protocol } = new URL(endpoint);
  return { host: hostname, port: Number(port || (protocol === 'https:' ? 443 : 80)) };
}
