/** Follows whether etcd serves this gateway: for the log, and to name the real reason why a write has waited too long. */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { interrupted, noMajority, tooBusy } from '../error-replies.js';

/** An ordinary election is shorter. This also bounds the warnings about a quorum that comes and goes. */
const UNREPORTED_MS = 2000;
const REMINDER_MS = 60_000;

export class Outages {
  /** When the present outage was noticed; null if there is none. */
  private beganMs: number | null = null;
  private warnedMs: number | null = null;
  /** When there last was an outage, an election, or a change of the member that gets the calls. */
  private disturbedMs = Number.NEGATIVE_INFINITY;
  private term: number | undefined;
  private endpoint: string | null = null;

  constructor(
    private readonly client: Pick<
      EtcdClient,
      'decidedHeader' | 'decidedMs' | 'endpoint' | 'health' | 'isRejected'
    >,
    private readonly host: Pick<Host, 'log' | 'nowMs'>,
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
  }

  /** The error for a write that has waited since `startedMs`, and was never sent. */
  explainWait(startedMs: number): ErrorReply {
    const waitedMs = this.host.nowMs() - startedMs;
    if (this.beganMs !== null || this.client.decidedMs <= startedMs) return noMajority(waitedMs);
    return this.disturbedMs > startedMs ? interrupted(waitedMs) : tooBusy(waitedMs);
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
