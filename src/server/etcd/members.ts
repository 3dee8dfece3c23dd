/** What the members of etcd report about themselves, asked regularly and on demand. */

import { METHODS, type Member, type MemberStatus } from '../../contracts/etcd/messages.js';
import type { EtcdMemberReport } from '../../contracts/report/etcd-report.js';
import type { EtcdClient } from './client/etcd-client.js';
import type { GrowthCompactor } from './growth-compactor.js';
import { ANSWER_MS_MAX, MemberStatuses } from './member-status.js';
import type { EtcdAccess } from './settings.js';

const UNKNOWN_MEMBER = {
  leader: null,
  term: 0,
  raftIndex: 0,
  raftAppliedIndex: 0,
  dbSizeBytes: 0,
  version: '',
};

interface Answers {
  readonly members: readonly Member[];
  /** By endpoint; null if the member does not answer. */
  readonly statuses: ReadonlyMap<string, MemberStatus | null>;
}

export class Members {
  /** In the order of their names. Empty until a member has answered. */
  reports: readonly EtcdMemberReport[] = [];
  /** Whether members may be missing from the reports only because the gateway has just started. */
  isConnecting = true;
  private known: Answers = { members: [], statuses: new Map() };
  private isAsking = false;
  private readonly waiting: (() => void)[] = [];
  private readonly endpoints: readonly string[];
  private readonly statuses: MemberStatuses;

  constructor(
    private readonly client: EtcdClient,
    { certificates, endpoints }: Pick<EtcdAccess, 'certificates' | 'endpoints'>,
    nowMs: () => number,
    private readonly compactor: GrowthCompactor | null = null,
  ) {
    this.endpoints = endpoints;
    this.statuses = new MemberStatuses(client, certificates, nowMs);
  }

  /** The member at the first endpoint, which this gateway prefers. */
  get preferred(): EtcdMemberReport | null {
    return this.reports.find(({ endpoint }) => endpoint === this.endpoints[0]) ?? null;
  }

  /** Asks every member, then calls `done`. */
  ask(done: () => void): void {
    this.waiting.push(done);
    if (this.isAsking) return;
    this.isAsking = true;
    const statuses = new Map<string, MemberStatus | null>();
    const { isConnecting } = this.client.endpoints;
    let { members } = this.known;
    let left = this.endpoints.length + 1;
    const end = (): void => {
      left -= 1;
      if (left > 0) return;
      this.known = { members, statuses };
      this.reports = reportsOf(this.known, this.reports);
      this.isConnecting = isConnecting;
      this.isAsking = false;
      for (const waiting of this.waiting.splice(0)) waiting();
    };
    const options = { timeoutMs: ANSWER_MS_MAX, mayBeStale: true };
    this.client.call(
      METHODS.memberList,
      {},
      options,
      (answer) => {
        members = answer.members;
        end();
      },
      end,
    );
    for (const endpoint of this.endpoints) {
      this.statuses.ask(endpoint, (status) => {
        statuses.set(endpoint, status);
        if (status?.header && endpoint === this.endpoints[0])
          this.compactor?.note(status.header.revision, status.usedBytes);
        end();
      });
    }
  }

  /** Null if etcd has no member of this name. */
  idOf(name: string): bigint | null {
    return this.known.members.find((member) => member.name === name)?.id ?? null;
  }
}

/** `before` has the last figures of members that do not answer now. */
function reportsOf(
  { members, statuses }: Answers,
  before: readonly EtcdMemberReport[],
): readonly EtcdMemberReport[] {
  const nameOf = (id: bigint): string | null => members.find((member) => member.id === id)?.name || null;
  const ordered = members.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  return ordered.map((member) => {
    const found = [...statuses].find(([, status]) => status?.header?.memberId === member.id);
    const id = member.id.toString(16);
    const earlier = before.find((one) => one.id === id);
    const status = found?.[1] ?? null;
    const figures =
      status === null
        ? (earlier ?? UNKNOWN_MEMBER)
        : {
            leader: nameOf(status.leader),
            term: status.raftTerm,
            raftIndex: status.raftIndex,
            raftAppliedIndex: status.raftAppliedIndex,
            dbSizeBytes: status.dbSizeBytes,
            version: status.version,
          };
    return {
      ...figures,
      id,
      name: member.name,
      endpoint: found?.[0] ?? earlier?.endpoint ?? member.clientUrls[0] ?? '',
      reachable: status !== null,
      isLearner: member.isLearner,
      alarms: alarmsOf(member.id, statuses),
    };
  });
}

/**
 * Every status lists the alarms of all members, as in `memberID:123 alarm:NOSPACE`. etcd would answer a request for the alarms
 * only after it has written an entry to its log.
 */
function alarmsOf(id: bigint, statuses: Answers['statuses']): readonly string[] {
  const errors = [...statuses.values()].flatMap((status) => status?.errors ?? []);
  const names = errors.flatMap((error) => {
    const [, member, name] = /^memberID:(\d+)\s+alarm:(\w+)/.exec(error) ?? [];
    return member === String(id) && name !== undefined ? [name] : [];
  });
  return [...new Set(names)];
}
