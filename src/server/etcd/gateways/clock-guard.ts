/**
 * Takes a gateway out of service while its clock is wrong, because it would find live keys expired, or give new ones a wrong time. It
 * judges again after each step of the clock, without a call, so no command runs at a time that the others are known to contradict.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { noMajority, withObstacle, wrongClock } from '../error-replies.js';
import { ExpiryClock } from '../expiry/expiry-clock.js';
import { ClockSkew, middleMs, ownOffset } from '../members/clock-skew.js';
import { isFar, outvoting } from './clock-vote.js';
import { addressOf, GatewayClocks } from './gateway-clocks.js';
import type { GatewayIdentity } from './gateway-entry.js';

const RETRY_MS = 20;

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
  /** Whether gateways that it has compared have outvoted it, and it has not served since. */
  private wasOutvoted = false;

  constructor(
    private readonly client: Pick<
      EtcdClient,
      'call' | 'certificates' | 'endpoint' | 'endpoints' | 'isRejected' | 'revision' | 'transport'
    >,
    private readonly host: Pick<Host, 'after' | 'nowMs' | 'timeouts' | 'wallMs'>,
    private readonly settings: GuardSettings,
    /** Called after a step of the clock. */
    stepped: () => void,
  ) {
    const changed = (): void => {
      // A step that has not been noticed yet must meet the former judgement.
      this.clock.nowMs();
      this.judge();
    };
    this.skew = new ClockSkew(client, host, changed);
    this.peers = new GatewayClocks(host, this.skew, changed);
    this.clock = new ExpiryClock(client, host, () => {
      stepped();
      this.skew.measureSoon();
      this.judge();
    });
  }

  /** Whether it refuses commands, and may learn better at any moment. */
  get awaitsAnswers(): boolean {
    return this.refusal !== null && this.peers.isAsking;
  }

  /** Whether a request has to wait for the first judgement. One that cannot reach etcd anyway should get the reason for that. */
  mustWait(): boolean {
    if (this.hasJudged) return false;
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
    this.clock.tick();
    this.skew.measureIfDue();
  }

  private judge(): void {
    const { peers, skew } = this;
    const { identity } = this.settings;
    const own = { address: identity ? addressOf(identity) : '', offset: ownOffset(this.host) };
    const contradiction = skew.etcd !== null && isFar(skew.etcd, own.offset) ? skew.etcd : null;
    // If etcd has this gateway's time, the entries cannot change the first judgement.
    this.hasJudged ||=
      skew.isMeasured && (contradiction === null || peers.isListed || identity === undefined);
    if (!this.hasJudged) return;
    const voters = peers.voters(own.address);
    const rival = outvoting(own, voters, skew.etcd);
    // The clock has not become right just because the others are being restarted.
    const isAlone = voters.every(({ offset }) => isFar(offset, own.offset));
    const right = rival?.offset ?? (this.wasOutvoted && isAlone ? contradiction : null);
    this.wasOutvoted = right !== null && (this.wasOutvoted || rival?.isPresumed === false);
    this.refusal = right && wrongClock(middleMs(own.offset) - middleMs(right));
    this.clock.trust(right === null);
  }
}
