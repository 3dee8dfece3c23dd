/** Follows whether etcd serves this gateway: for the log, to let requests outlast a long election, and to name the real reason why a write has waited too long. */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { interrupted, noMajority, tooBusy } from '../error-replies.js';
import type { Members } from './members.js';

/** An ordinary election is shorter. This also bounds the warnings about a quorum that comes and goes. */
const UNREPORTED_MS = 2000;
const REMINDER_MS = 60_000;
/**
 * The part of an election that does not count. By its start, all members have been asked anew. It ends after two rounds, each of which takes
 * up to two election timeouts.
 */
const ELECTION = { fromMs: 1000, untilTimeouts: 4 };
/** The default of etcd. */
const ELECTION_TIMEOUT_MS_MIN = 1000;
/** An etcd that is only busy answers some call within this time. */
const SILENCE_MS_MAX = 1000;

export class Outages {
  /** When the present outage was noticed; null if there is none. */
  private beganMs: number | null = null;
  private warnedMs: number | null = null;
  /** When there last was an outage, an election, or a change of the member that gets the calls. */
  private disturbedMs = Number.NEGATIVE_INFINITY;
  /** When a quorum was last confirmed, and when `tick` was last called. */
  private confirmedMs = Number.NEGATIVE_INFINITY;
  private tickedMs = 0;
  private term: number | undefined;
  private endpoint: string | null = null;

  constructor(
    private readonly client: Pick<
      EtcdClient,
      'decidedHeader' | 'decidedMs' | 'endpoint' | 'health' | 'isRejected'
    >,
    private readonly members: Pick<Members, 'areHidden' | 'reports'>,
    private readonly host: Pick<Host, 'log' | 'nowMs' | 'timeouts'>,
    private readonly electionTimeoutMs: number = ELECTION_TIMEOUT_MS_MIN,
  ) {}

  /** The error for a write that cannot even wait; null if there is no outage. */
  get refusal(): ErrorReply | null {
    return this.beganMs === null ? null : noMajority(this.host.nowMs() - this.beganMs);
  }

  /** Call it regularly. */
  tick(): void {
    const { decidedHeader, endpoint, health } = this.client;
    const { quorum } = health;
    const nowMs = this.host.nowMs();
    const term = decidedHeader?.raftTerm ?? this.term;
    if (this.beganMs !== null || term !== this.term || endpoint !== this.endpoint) this.disturbedMs = nowMs;
    this.term = term;
    this.endpoint = endpoint;
    if (quorum === 'confirmed') this.end(nowMs);
    else if (quorum === 'lost' || endpoint === null) this.continue(nowMs);
    if (quorum === 'confirmed') this.confirmedMs = nowMs;
    else if (this.isElecting(nowMs - this.confirmedMs)) this.host.timeouts?.noteWork('etcd', this.tickedMs);
    this.tickedMs = nowMs;
  }

  /** The error for a write that has waited since `startedMs`, and was never sent. */
  explainWait(startedMs: number): ErrorReply {
    const { decidedMs, health } = this.client;
    const nowMs = this.host.nowMs();
    const waitedMs = nowMs - startedMs;
    // Members that hang count as failing only once their checks have timed out, which may be later than this.
    const isSilent = health.quorum !== 'confirmed' && nowMs - decidedMs > SILENCE_MS_MAX;
    if (this.beganMs !== null || isSilent || decidedMs <= startedMs) return noMajority(waitedMs);
    return this.disturbedMs > startedMs ? interrupted(waitedMs) : tooBusy(waitedMs);
  }

  /** A majority that answers but does not serve is probably electing a leader. Behind a proxy, any outage may be an election. */
  private isElecting(lastedMs: number): boolean {
    const untilMs = ELECTION.untilTimeouts * Math.max(ELECTION_TIMEOUT_MS_MIN, this.electionTimeoutMs);
    if (lastedMs < ELECTION.fromMs || lastedMs > untilMs) return false;
    const voters = this.members.reports.filter(({ isLearner }) => !isLearner);
    return this.members.areHidden || 2 * voters.filter(({ reachable }) => reachable).length > voters.length;
  }

  private continue(nowMs: number): void {
    this.beganMs ??= nowMs;
    const dueMs = this.warnedMs === null ? this.beganMs + UNREPORTED_MS : this.warnedMs + REMINDER_MS;
    // A rejected login has its own warning, and etcd may be well.
    if (nowMs < dueMs || this.client.isRejected) return;
    this.warnedMs = nowMs;
    this.host.log.warn(
      { seconds: secondsOf(nowMs - this.beganMs) },
      this.endpoint === null
        ? 'no quorum: the gateway reaches no member of etcd'
        : 'no quorum: no member of etcd that the gateway reaches has a majority',
    );
  }

  private end(nowMs: number): void {
    if (this.beganMs !== null && this.warnedMs !== null)
      this.host.log.info({ seconds: secondsOf(nowMs - this.beganMs) }, 'etcd has a quorum again');
    this.beganMs = null;
    this.warnedMs = null;
  }
}

function secondsOf(durationMs: number): number {
  return Math.round(durationMs / 1000);
}
