/** What the members of etcd report about themselves, asked regularly and on demand. */

import { METHODS, type MemberStatus } from '../../../contracts/etcd/messages.js';
import type { EtcdMemberReport, Health } from '../../../contracts/report/etcd-report.js';
import type { EtcdAccess } from '../client/access.js';
import type { EtcdClient } from '../client/etcd-client.js';
import type { GrowthCompactor } from './growth-compactor.js';
import { type Alarm, alarmsIn, listAlarms } from './member-alarms.js';
import { reportsOf, type Survey } from './member-reports.js';
import { ANSWER_MS_MAX, MemberStatuses } from './member-status.js';
import { SeldomRead } from './seldom-read.js';

/** How often the alarms and an unknown quota are read. A tool that asks gets newer alarms. */
const ROUTINE_AGE_MS_MAX = 30_000;
const ASKED_AGE_MS_MAX = 1000;
/** No status waits long for the quota, so a member gets as much time as if it were far away. */
const QUOTA_ROUND_TRIP_MS = 1000;
/** A quota changes only when its member restarts, which the connection normally shows. */
const QUOTA_AGE_MS_MAX = 600_000;

export class Members {
  /** In the order of their names. Empty until a member has answered. */
  reports: readonly EtcdMemberReport[] = [];
  /** Whether members may be missing from the reports only because the gateway has just started. */
  isConnecting = true;
  private known: Survey = { members: [], isProxied: false, statuses: new Map() };
  private asking: Promise<void> | null = null;
  private readonly alarms: SeldomRead<readonly Alarm[]>;
  /** By endpoint. */
  private readonly quotas = new Map<string, { generation: number | undefined; bytes: SeldomRead<number> }>();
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

  get isProxied(): boolean {
    return this.known.isProxied;
  }

  /** Whether a proxy stands for most voters, so that the gateway cannot see which of them are up. */
  get areHidden(): boolean {
    const voters = this.known.members.filter(({ isLearner }) => !isLearner);
    const urls = voters.flatMap(({ clientUrls }) => clientUrls);
    const isOwn = (url: string): boolean => this.isKnown(url) && urls.indexOf(url) === urls.lastIndexOf(url);
    const hidden = voters.filter(({ clientUrls }) => !clientUrls.some(isOwn));
    return this.isProxied || (voters.length > 1 && 2 * hidden.length >= voters.length);
  }

  /** Whether etcd has served a call in a later term than any member has reported. */
  get isOutdated(): boolean {
    const servedTerm = this.client.decidedHeader?.raftTerm ?? 0;
    const answering = this.reports.filter(({ reachable }) => reachable);
    return answering.length > 0 && answering.every(({ term }) => term < servedTerm);
  }

  /** Brings the health of the members up to date. */
  async checkHealth(isRoutine: boolean): Promise<void> {
    await this.client.health.checkAll(isRoutine);
    // A check that waited for an election proves a quorum, but not for the lost leader that the members named before.
    if (!isRoutine && (this.isLeaderSilent || this.isOutdated)) await this.ask(false);
    this.report();
  }

  /** Asks every member, unless that is under way. */
  ask(isRoutine = true): Promise<void> {
    this.asking ??= this.survey(isRoutine);
    return this.asking;
  }

  /** Adds what the statuses lack to the reports: the quotas and, for some users, the alarms. */
  async askStorage(isRoutine: boolean): Promise<void> {
    const reads = this.reports
      .filter(({ reachable }) => reachable)
      .map(({ endpoint }) => this.quotaAt(endpoint))
      .map((quota) => quota.refresh(quota.value === null ? ROUTINE_AGE_MS_MAX : QUOTA_AGE_MS_MAX));
    if (this.statuses.isDenied)
      reads.push(this.alarms.refresh(isRoutine ? ROUTINE_AGE_MS_MAX : ASKED_AGE_MS_MAX));
    await Promise.all(reads.map((read) => read.then(() => this.report())));
  }

  /** Null if etcd has no member of this name. */
  idOf(name: string): bigint | null {
    return this.known.members.find((member) => member.name === name)?.id ?? null;
  }

  private async survey(isRoutine: boolean): Promise<void> {
    const { all, isConnecting } = this.client.endpoints;
    const listed = this.list();
    const asked = all.map(async ({ connection: { endpoint } }, place) => {
      const status = await this.statuses.ask(endpoint, isRoutine);
      if (status?.header && place === 0) this.compactor?.note(status.header.revision, status.usedBytes);
      return [endpoint, status] as const;
    });
    this.known = { ...(await listed), statuses: new Map(await Promise.all(asked)) };
    // A member may come back with another quota.
    for (const [endpoint, { generation }] of this.quotas)
      if (this.generationAt(endpoint) !== generation) this.quotas.delete(endpoint);
    this.report();
    this.isConnecting = isConnecting;
    this.asking = null;
  }

  private async list(): Promise<Omit<Survey, 'statuses'>> {
    const answer = await this.client.ask(
      METHODS.memberList,
      {},
      { timeoutMs: ANSWER_MS_MAX, mayBeStale: true },
    );
    if ('type' in answer) return this.known;
    // etcd's gRPC proxy lists itself, without a header.
    if (!answer.header) return { members: [], isProxied: true };
    this.client.endpoints.follow(answer.members);
    return { members: answer.members, isProxied: false };
  }

  private get isLeaderSilent(): boolean {
    const answering = this.reports.filter(({ reachable }) => reachable);
    return answering.some(({ leader }) => leader !== null && !answering.some(({ name }) => name === leader));
  }

  private quotaAt(endpoint: string): SeldomRead<number> {
    const read = async (): Promise<number | null> =>
      (await this.client.transport.readMetrics(endpoint, QUOTA_ROUND_TRIP_MS))?.quotaBytes ?? null;
    const quota = this.quotas.get(endpoint) ?? {
      generation: this.generationAt(endpoint),
      bytes: new SeldomRead(read, this.nowMs),
    };
    this.quotas.set(endpoint, quota);
    return quota.bytes;
  }

  private generationAt(endpoint: string): number | undefined {
    return this.client.endpoints.find(endpoint)?.connection.generation;
  }

  private isKnown(url: string): boolean {
    const { endpoints } = this.client;
    return (
      (endpoints.find(url)?.origin ?? 'advertised') !== 'advertised' && !endpoints.unrelated.includes(url)
    );
  }

  private healthAt(url: string): Health {
    const { endpoints } = this.client;
    const endpoint = endpoints.find(url);
    if (endpoint === undefined || !this.isKnown(url)) return 'unknown';
    if (!endpoints.isUsable(endpoint)) return 'failing';
    return endpoint.isLearner ? 'unknown' : endpoint.health.state;
  }

  /** A status that was put together from metrics may be old, or lack the leader, so the quorum corrects it. */
  private leaderIn({ leader, raftTerm }: MemberStatus): bigint {
    if (!this.statuses.isDenied) return leader;
    const { quorum } = this.client.health;
    if (quorum !== 'confirmed') return quorum === 'lost' ? 0n : leader;
    const [voter, ...others] = this.known.members.filter(({ isLearner }) => !isLearner);
    return voter !== undefined && others.length === 0 ? voter.id : this.statuses.leaderIn(raftTerm);
  }

  private report(): void {
    const alarms = this.statuses.isDenied
      ? this.alarms.value
      : [...this.known.statuses.values()].flatMap((status) => (status === null ? [] : alarmsIn(status)));
    this.reports = reportsOf(this.known, {
      before: this.reports,
      alarms,
      endpointOf: (id) =>
        this.client.endpoints.all.find(({ memberId }) => memberId === id)?.connection.endpoint,
      isKnown: (endpoint) => this.isKnown(endpoint),
      healthAt: (endpoint) => this.healthAt(endpoint),
      quotaBytesAt: (endpoint) => this.quotas.get(endpoint)?.bytes.value ?? 0,
      leaderIn: (status) => this.leaderIn(status),
    });
  }
}
