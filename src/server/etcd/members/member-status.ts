/**
 * The status of single members of etcd. Some versions (3.6 at first, and 3.5 from 3.5.28, see etcd #21663) give it only to users with
 * the role root. For others it is put together from what every user may see: the term of the member, and its metrics.
 */

import { type Header, METHODS, type MemberStatus } from '../../../contracts/etcd/messages.js';
import { Backoff } from '../client/backoff.js';
import { isAboutLearner } from '../client/call-kinds.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { staleReadOf } from '../client/identify.js';
import type { MemberMetrics } from '../client/member-metrics.js';
import type { Transport } from '../client/transport.js';

/** Shorter than the tools wait for the status of a gateway, so that a member which hangs does not make it look dead. */
export const ANSWER_MS_MAX = 300;
/** Metrics are long, and a production cluster has better things to do than to write them all the time. */
const ROUTINE_AGE_MS_MAX = 60_000;
const ASKED_AGE_MS_MAX = 300;

interface KnownMetrics {
  readonly readMs: number;
  readonly term: number;
  readonly memberId: bigint;
  /** Paces further reads in this term while the metrics show no leader. */
  readonly backoff: Backoff;
  /** Null if the member does not show them. */
  readonly metrics: MemberMetrics | null;
}

export class MemberStatuses {
  /** Whether the last member that answered has refused its status, which holds the alarms. */
  isDenied = false;
  /** By endpoint. */
  private readonly known = new Map<string, KnownMetrics>();
  /** A term has at most one leader, and only the leader itself says so in its metrics. */
  private leader = { term: 0, id: 0n };

  constructor(
    private readonly client: Pick<EtcdClient, 'askAt' | 'checkedKey' | 'decidedHeader' | 'roundTripMsTo'>,
    private readonly transport: Pick<Transport, 'readMetrics'>,
    private readonly nowMs: () => number,
  ) {}

  /** Null if the member does not answer. Unless a tool asks, metrics are seldom read again within a term. */
  async ask(endpoint: string, isRoutine = false): Promise<MemberStatus | null> {
    const answer = await this.client.askAt(endpoint, METHODS.status, {}, ANSWER_MS_MAX);
    if ('type' in answer)
      return answer.type === 'refused' && answer.reply.code === 'NOPERM'
        ? this.compose(endpoint, isRoutine)
        : null;
    this.isDenied = false;
    return answer;
  }

  /** The leader of a term, as far as metrics have shown it; otherwise 0. */
  leaderIn(term: number): bigint {
    return this.leader.term === term ? this.leader.id : 0n;
  }

  private async compose(endpoint: string, isRoutine: boolean): Promise<MemberStatus | null> {
    const header = await this.headerOf(endpoint);
    if (header === null) return null;
    this.isDenied = true;
    const { raftTerm: term } = header;
    const found = await this.metricsOf(endpoint, header, isRoutine);
    const id = found?.memberId ?? header.memberId;
    if (found?.isLeader) this.leader = { term, id };
    const metrics = id === header.memberId || header.memberId === 0n ? found : null;
    return {
      header,
      raftTerm: term,
      leader: found?.hasLeader ? this.leaderIn(term) : 0n,
      raftIndex: metrics?.committed ?? 0,
      raftAppliedIndex: metrics?.applied ?? 0,
      dbSizeBytes: metrics?.dbSizeBytes ?? 0,
      usedBytes: 0,
      version: metrics?.version ?? '',
      isLearner: metrics?.isLearner ?? false,
      errors: [],
    };
  }

  private async metricsOf(
    endpoint: string,
    { memberId, raftTerm: term }: Header,
    isRoutine: boolean,
  ): Promise<MemberMetrics | null> {
    const known = this.known.get(endpoint);
    const nowMs = this.nowMs();
    const isCurrent = known?.term === term && known.memberId === memberId;
    if (isCurrent && nowMs < dueMsOf(known, isRoutine)) return known.metrics;
    const backoff = isCurrent ? known.backoff : new Backoff(ASKED_AGE_MS_MAX, ROUTINE_AGE_MS_MAX);
    backoff.pause(nowMs);
    const metrics = await this.transport.readMetrics(endpoint, this.client.roundTripMsTo(endpoint));
    // The leader of another term may not have led in this one.
    if ((await this.headerOf(endpoint))?.raftTerm !== term) return null;
    this.known.set(endpoint, { readMs: nowMs, term, memberId, backoff, metrics });
    return metrics;
  }

  /** Null if the member does not answer. */
  private async headerOf(endpoint: string): Promise<Header | null> {
    const { client } = this;
    const { decidedHeader } = client;
    const list = await client.askAt(endpoint, METHODS.memberList, {}, ANSWER_MS_MAX);
    const answer =
      'type' in list && isAboutLearner(list)
        ? await client.askAt(endpoint, METHODS.range, staleReadOf(client.checkedKey), ANSWER_MS_MAX)
        : list;
    // The list of etcd's gRPC proxy has no header. The proxy stands for no single member.
    return 'type' in answer ? null : (answer.header ?? (decidedHeader && { ...decidedHeader, memberId: 0n }));
  }
}

function dueMsOf({ backoff, metrics, readMs }: KnownMetrics, isRoutine: boolean): number {
  if (!isRoutine) return readMs + ASKED_AGE_MS_MAX;
  return metrics?.hasLeader ? readMs + ROUTINE_AGE_MS_MAX : backoff.dueMs;
}
