/** What the members of etcd report about themselves, asked regularly and on demand. */

import { METHODS, type Member, type MemberStatus } from '../../../contracts/etcd/messages.js';
import type { EtcdMemberReport } from '../../../contracts/report/etcd-report.js';
import type { EtcdClient } from '../client/etcd-client.js';
import type { GrowthCompactor } from '../growth-compactor.js';
import type { EtcdAccess } from '../settings.js';
import { type Alarm, alarmsIn, listAlarms } from './member-alarms.js';
import { ANSWER_MS_MAX, MemberStatuses } from './member-status.js';
import { SeldomRead } from './seldom-read.js';

/** How old quotas and alarms may be. A tool that asks gets newer alarms. */
const ROUTINE_AGE_MS_MAX = 30_000;
const ASKED_AGE_MS_MAX = 1000;
/** No status waits long for the quota, so a member gets as much time as if it were far away. */
const QUOTA_ROUND_TRIP_MS = 1000;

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
  private readonly alarms: SeldomRead<readonly Alarm[]>;
  /** By endpoint. */
  private readonly quotas = new Map<string, SeldomRead<number>>();
  private readonly statuses: MemberStatuses;

  constructor(
    private readonly client: EtcdClient,
    private readonly access: Pick<EtcdAccess, 'endpoints'>,
    private readonly nowMs: () => number,
    private readonly compactor: GrowthCompactor | null = null,
  ) {
    this.alarms = new SeldomRead(() => listAlarms(client), nowMs);
    this.statuses = new MemberStatuses(client, client.transport, nowMs);
  }

  /** The member at the first endpoint, which this gateway prefers. If that has been replaced, the one that it calls. */
  get preferred(): EtcdMemberReport | null {
    const at = (url: string | null | undefined): EtcdMemberReport | undefined =>
      this.reports.find(({ endpoint }) => endpoint === url);
    return at(this.access.endpoints[0]) ?? at(this.client.endpoint) ?? null;
  }

  /** Asks every member, then calls `done`. */
  ask(done: () => void): void {
    this.waiting.push(done);
    if (this.isAsking) return;
    this.isAsking = true;
    const statuses = new Map<string, MemberStatus | null>();
    const { isConnecting } = this.client.endpoints;
    let { members } = this.known;
    const endpoints = this.client.endpoints.all.map(({ connection }) => connection.endpoint);
    let left = endpoints.length + 1;
    const end = (): void => {
      left -= 1;
      if (left > 0) return;
      this.known = { members, statuses };
      // A member may come back with another quota.
      for (const endpoint of this.quotas.keys())
        if (!this.client.endpoints.find(endpoint)?.connection.isReady) this.quotas.delete(endpoint);
      this.report();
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
        // etcd's gRPC proxy lists itself, without a header.
        if (answer.header) this.client.endpoints.follow(members);
        end();
      },
      end,
    );
    for (const endpoint of endpoints) {
      this.statuses.ask(endpoint, (status) => {
        statuses.set(endpoint, status);
        if (status?.header && endpoint === endpoints[0])
          this.compactor?.note(status.header.revision, status.usedBytes);
        end();
      });
    }
  }

  /** Adds what the statuses lack to the reports: the quotas and, for some users, the alarms. */
  async askStorage(isRoutine: boolean): Promise<void> {
    const reads = this.reports
      .filter(({ reachable }) => reachable)
      .map(({ endpoint }) => this.quotaAt(endpoint).refresh(ROUTINE_AGE_MS_MAX));
    if (this.statuses.isDenied)
      reads.push(this.alarms.refresh(isRoutine ? ROUTINE_AGE_MS_MAX : ASKED_AGE_MS_MAX));
    await Promise.all(reads.map((read) => read.then(() => this.report())));
  }

  /** Null if etcd has no member of this name. */
  idOf(name: string): bigint | null {
    return this.known.members.find((member) => member.name === name)?.id ?? null;
  }

  private quotaAt(endpoint: string): SeldomRead<number> {
    const read = async (): Promise<number | null> =>
      (await this.client.transport.readMetrics(endpoint, QUOTA_ROUND_TRIP_MS))?.quotaBytes ?? null;
    const quota = this.quotas.get(endpoint) ?? new SeldomRead(read, this.nowMs);
    this.quotas.set(endpoint, quota);
    return quota;
  }

  private report(): void {
    const alarms = this.statuses.isDenied
      ? this.alarms.value
      : [...this.known.statuses.values()].flatMap((status) => (status === null ? [] : alarmsIn(status)));
    this.reports = reportsOf(this.known, this.reports, alarms, this.quotas);
  }
}

/** `before` has the last figures of members that do not answer now. */
function reportsOf(
  { members, statuses }: Answers,
  before: readonly EtcdMemberReport[],
  alarms: readonly Alarm[] | null,
  quotas: ReadonlyMap<string, SeldomRead<number>>,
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
      endpoint: found?.[0] ?? (earlier?.endpoint || member.clientUrls[0]) ?? '',
      reachable: status !== null,
      isLearner: member.isLearner,
      alarms: alarmsOf(member.id, members, alarms ?? []),
      alarmsKnown: alarms !== null,
      quotaBytes: Math.max(0, quotas.get(found?.[0] ?? '')?.value ?? 0),
    };
  });
}

/** An alarm outlasts the member that raised it, and still stops all writes. It then counts for every member. */
function alarmsOf(id: bigint, members: readonly Member[], alarms: readonly Alarm[]): readonly string[] {
  const own = alarms.filter(({ memberId }) => memberId === id || !members.some((one) => one.id === memberId));
  return [...new Set(own.map(({ name }) => name))];
}
