/**
 * Takes a gateway out of service while its clock is wrong, because it would find live keys expired, or give new ones a wrong time. It
 * judges again after each step of the clock, without a call, so no command runs at a time that the others are known to contradict.
 * After its start, commands wait for as long as the first answers of the others could still take it out.
 *
 * `LOCK` keeps working with a wrong clock, because etcd alone decides when those locks expire.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { noMajority, withObstacle, wrongClock } from '../error-replies.js';
import { ExpiryClock } from '../expiry/expiry-clock.js';
import { ClockSkew, middleMs, ownOffset } from '../members/clock-skew.js';
import { isFar, outvoting } from './clock-vote.js';
import { GatewayClocks } from './gateway-clocks.js';
import type { GatewayIdentity } from './gateway-entry.js';

const RETRY_MS = 20;
/** A write keeps the time of its arrival for half a second. If the clock is set during the comparison, no write may still have the former time. */
const AFTER_STEP_MS = 1000;

interface GuardSettings {
  readonly identity?: GatewayIdentity;
  readonly requestTimeoutMs: number;
}

export class ClockGuard {
  readonly clock: ExpiryClock;
  readonly skew: ClockSkew;
  readonly peers: GatewayClocks;
  /** What commands get; null unless the clock is wrong. */
  refusal: ErrorReply | null = null;
  private hasJudged = false;
  private hasServed = false;
  /** Whether commands wait for the first answers of the others, and for how long they do so at least. */
  private isComparing = false;
  private comparesUntilMs = Number.NEGATIVE_INFINITY;
  private tickedMs: number;
  /** Whether gateways that it has compared have outvoted it, and it has not served since. */
  private wasOutvoted = false;

  constructor(
    private readonly client: Pick<
      EtcdClient,
      'call' | 'certificates' | 'endpoint' | 'endpoints' | 'health' | 'isRejected' | 'revision' | 'transport'
    >,
    private readonly host: Pick<Host, 'after' | 'nowMs' | 'timeouts' | 'wallMs'>,
    private readonly settings: GuardSettings,
    /** Called after a step of the clock. */
    stepped: () => void,
  ) {
    this.tickedMs = host.nowMs();
    const changed = (): void => {
      // A step that has not been noticed yet must meet the former judgement.
      this.clock.nowMs();
      this.judge();
    };
    this.skew = new ClockSkew(client, host, changed);
    this.peers = new GatewayClocks(host, this.skew, changed);
    this.clock = new ExpiryClock(client, host, () => {
      stepped();
      if (this.isComparing) this.comparesUntilMs = host.nowMs() + AFTER_STEP_MS;
      this.skew.measureSoon();
      this.judge();
    });
  }

  /** Whether it holds back or refuses commands, and may learn better at any moment. */
  get awaitsAnswers(): boolean {
    return this.isComparing || (this.refusal !== null && this.peers.isAsking);
  }

  /** Whether a request has to wait for the first judgement. One that cannot reach etcd anyway should get the reason for that. */
  mustWait(): boolean {
    if (this.hasJudged) return this.isComparing;
    this.skew.measureIfDue();
    return !this.client.isRejected && this.client.endpoints.refusal === null;
  }

  /** Starts a read unless the clock is wrong. Writes wait in their own queue. */
  admit(start: () => void, refuse: (reply: ErrorReply) => void, sinceMs: number = this.host.nowMs()): void {
    const { client, host, settings } = this;
    this.clock.nowMs();
    if (this.refusal !== null) refuse(this.refusal);
    else if (!this.mustWait()) start();
    else if (hasTimedOut(host, sinceMs, settings.requestTimeoutMs))
      refuse(withObstacle(noMajority(host.nowMs() - sinceMs), client.certificates.obstacle));
    else host.after(RETRY_MS, () => this.admit(start, refuse, sinceMs));
  }

  tick(): void {
    const { client, host } = this;
    this.clock.tick();
    this.skew.measureIfDue();
    // The answers may take longer than a request has, and nothing has failed while etcd serves.
    if (this.isComparing && client.health.quorum === 'confirmed')
      host.timeouts?.noteWork('clocks', this.tickedMs);
    if (this.isComparing || !this.hasJudged) this.judge();
    this.tickedMs = host.nowMs();
  }

  private judge(): void {
    const { peers, skew } = this;
    const { identity } = this.settings;
    const own = { host: identity?.host ?? '', port: identity?.port ?? 0, offset: ownOffset(this.host) };
    const contradiction = skew.etcd !== null && isFar(skew.etcd, own.offset) ? skew.etcd : null;
    // Without a majority, the entries cannot be read. The time of etcd must then do for the reads that need none.
    const mustTrustEtcd =
      skew.etcd !== null && contradiction === null && this.client.health.quorum === 'lost';
    this.hasJudged ||= skew.isMeasured && (peers.isListed || identity === undefined || mustTrustEtcd);
    if (!this.hasJudged) return;
    const voters = peers.voters(own);
    const rival = outvoting(own, voters, skew.etcd);
    // The clock has not become right just because the others are being restarted.
    const isAlone = voters.every(({ offset }) => isFar(offset, own.offset));
    const right = rival?.offset ?? (this.wasOutvoted && isAlone ? contradiction : null);
    this.wasOutvoted = right !== null && (this.wasOutvoted || rival?.isPresumed === false);
    this.refusal = right && wrongClock(middleMs(own.offset) - middleMs(right));
    this.isComparing =
      !this.hasServed &&
      right === null &&
      (peers.mayStillOutvote(own) || this.host.nowMs() < this.comparesUntilMs);
    const serves = right === null && !this.isComparing;
    this.hasServed ||= serves && (peers.isListed || identity === undefined);
    this.clock.trust(serves);
  }
}
