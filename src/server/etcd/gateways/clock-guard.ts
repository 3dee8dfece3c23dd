/**
 * Keeps a wrong clock from doing harm, in two ways.
 *
 * - The clock alone expires a key only if no other clock is behind. Otherwise the key's lease decides (`reads/lease-witness.ts`). That
 *   keeps a lock safe without a majority, and after the gateway that has set it is gone.
 * - A gateway that the others outvote refuses all commands on keys, because it would give new keys a wrong time. It judges again after each
 *   step of the clock, without a call, so no command runs at a time that the others are known to contradict.
 *
 * `LOCK` keeps working with a wrong clock, because etcd alone decides when those locks expire.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { noMajority, skewText, wrongClock } from '../error-replies.js';
import { ExpiryClock } from '../expiry/expiry-clock.js';
import { ClockSkew, gapMs, middleMs, type Offset, ownOffset } from '../members/clock-skew.js';
import { ClockLease } from './clock-lease.js';
import { type Address, around, isBehind, isFar, outvoting, slowestMs, type Voter } from './clock-vote.js';
import { GatewayClocks } from './gateway-clocks.js';

const RETRY_MS = 20;
/** After an election, a gateway that is running has carried the base over by then. */
const CARRYING_MS = 2000;
/** After a step or an outage, the others have corrected their entries by then, or have lost them. */
const ANSWERS_MS = 13_000;
const HOUR_MS = 3_600_000;
const LONG_AGO: Offset = { minMs: Number.NEGATIVE_INFINITY, maxMs: Number.NEGATIVE_INFINITY };

interface GuardSettings {
  readonly access: { readonly prefix: string };
  readonly identity?: Address;
  readonly requestTimeoutMs: number;
}

export class ClockGuard {
  readonly clock: ExpiryClock;
  readonly skew: ClockSkew;
  readonly peers: GatewayClocks;
  /** What commands get; null unless the clock is wrong. */
  refusal: ErrorReply | null = null;
  hasJudged = false;
  /** A gateway whose clock is far from this one's. */
  private dissenter: Voter | undefined;
  private readonly base: ClockLease;
  /** When the gateway has started, or its clock has last stepped. */
  private steppedMs: number;
  /** The slowest clock of the last hour. Keys keep the times that it has given them, even if it is gone or right by now. */
  private lag: { readonly offset: Offset; readonly seenMs: number } | null = null;
  private missedBaseMs: number | null = null;
  /** Whether gateways that it has compared have outvoted it, and it has not served since. */
  private wasOutvoted = false;

  constructor(
    private readonly client: EtcdClient,
    private readonly host: Pick<Host, 'after' | 'nowMs' | 'timeouts' | 'wallMs'>,
    private readonly settings: GuardSettings,
    /** Called after a step of the clock. */
    stepped: () => void,
  ) {
    this.steppedMs = host.nowMs();
    const changed = (): void => {
      // A step that has not been noticed yet must meet the former judgement.
      this.clock.nowMs();
      this.judge();
    };
    this.skew = new ClockSkew(client, host, changed);
    this.base = new ClockLease(client, host, settings.access.prefix, () => this.chooseBase(), changed);
    this.peers = new GatewayClocks(host, this.base, changed);
    this.clock = new ExpiryClock(client, host, () => {
      stepped();
      this.steppedMs = host.nowMs();
      this.skew.measureSoon();
      this.base.readIfDue(true);
      this.judge();
    });
  }

  /** Whether an entry that contradicts its clock may just be outdated, as after a sleep of the machine or a restore. */
  get awaitsAnswers(): boolean {
    const nowMs = this.host.nowMs();
    return this.dissenter !== undefined && nowMs - (this.base.steadyMs ?? nowMs) < ANSWERS_MS;
  }

  get warnings(): readonly string[] {
    const { dissenter, host, refusal, skew } = this;
    if (refusal !== null) return [`The gateway refuses commands: ${refusal.message}.`];
    const [own, other] = [ownOffset(host), dissenter?.offset ?? skew.etcd];
    if (other === null || !isFar(other, own)) return [];
    const name = dissenter ? `the gateway at ${dissenter.host}:${dissenter.port}` : 'etcd';
    return [
      `The clock of the gateway is about ${skewText(middleMs(own) - middleMs(other))} that of ${name}. Gateways whose clocks differ disagree on when a key expires, and may refuse commands. Synchronize the clocks, for example with NTP.`,
    ];
  }

  /** Whether a request has to wait for the first judgement. One that cannot reach etcd anyway should get the reason for that. */
  mustWait(): boolean {
    if (this.hasJudged) return false;
    this.skew.measureIfDue();
    return !this.client.isRejected && this.client.endpoints.refusal === null;
  }

  /** Starts a read unless the clock is wrong. Writes wait in their own queue. */
  admit(start: () => void, refuse: (reply: ErrorReply) => void, sinceMs: number = this.host.nowMs()): void {
    const { host, settings } = this;
    this.clock.nowMs();
    if (this.refusal !== null) refuse(this.refusal);
    else if (!this.mustWait()) start();
    else if (hasTimedOut(host, sinceMs, settings.requestTimeoutMs))
      refuse(noMajority(host.nowMs() - sinceMs));
    else host.after(RETRY_MS, () => this.admit(start, refuse, sinceMs));
  }

  tick(): void {
    this.clock.tick();
    this.skew.measureIfDue();
    if (this.hasJudged) this.base.readIfDue();
    else this.judge();
  }

  private chooseBase(): number | null {
    const { base, host, peers, skew } = this;
    const own = ownOffset(host);
    // Without the time of etcd, a base that was set by a wrong clock would otherwise dispute every expiry for good.
    const isOutdated = skew.etcd === null && !this.dissenter && host.nowMs() - this.steppedMs > HOUR_MS;
    // If the two agree, the own clock is more exact than a reading.
    if (base.offsetMs !== null)
      return isOutdated || !isFar(around(base.offsetMs), own) ? own.minMs : base.offsetMs;
    this.missedBaseMs ??= host.nowMs();
    const isRight = skew.etcd !== null && !isFar(skew.etcd, own);
    if (isRight || !peers.knowBase) return own.minMs;
    // By this gateway's clock, the entries of the others would seem to confirm it.
    return host.nowMs() - this.missedBaseMs > CARRYING_MS ? middleMs(skew.etcd ?? own) : null;
  }

  private judge(): void {
    const { base, peers, skew } = this;
    const { identity } = this.settings;
    const own = { host: identity?.host ?? '', port: identity?.port ?? 0, offset: ownOffset(this.host) };
    const contradiction = skew.etcd !== null && isFar(skew.etcd, own.offset) ? skew.etcd : null;
    // Without a majority, the entries cannot be read. The time of etcd must then do for the reads that need none.
    const mustTrustEtcd =
      skew.etcd !== null && contradiction === null && this.client.health.quorum === 'lost';
    this.hasJudged ||= skew.isMeasured && (base.isSettled || identity === undefined || mustTrustEtcd);
    if (peers.isListed && skew.isMeasured) base.readIfDue();
    if (!this.hasJudged) return;
    const voters = peers.voters(skew.etcd);
    const reference = skew.etcd ?? (base.offsetMs === null ? null : around(base.offsetMs));
    const known = voters.filter(({ evidence }) => evidence !== 'none');
    const rival = outvoting(own, known, reference);
    this.dissenter = voters.find(({ evidence, offset }) => evidence === 'base' && isFar(offset, own.offset));
    const isSlow = reference !== null && isBehind(own.offset, reference);
    // A clock has not become right just because the others are being restarted. A slow one would set locks that no other respects.
    const isAlone = voters.every(({ offset }) => isFar(offset, own.offset));
    const doubt = isSlow && this.dissenter ? reference : this.wasOutvoted ? contradiction : null;
    const right = rival?.offset ?? (isAlone ? doubt : null);
    this.wasOutvoted = right !== null && (this.wasOutvoted || rival?.evidence === 'base');
    this.refusal = right && wrongClock(middleMs(own.offset) - middleMs(right));
    const others = this.awaitsAnswers ? [] : voters.map(({ offset }) => offset);
    const slow = others.filter((offset) => isBehind(offset, own.offset));
    if (right === null && isSlow) slow.push(own.offset);
    this.noteLag(slow);
    // The base repeats, so a large distance from it may be much larger still.
    const isUndated = skew.etcd === null && reference !== null && gapMs(reference, own.offset) > HOUR_MS;
    const slowest = slowestMs(own, voters, isUndated ? LONG_AGO : reference, this.lag?.offset);
    this.clock.trust(right === null, slowest);
  }

  private noteLag(slow: readonly Offset[]): void {
    const seenMs = this.host.nowMs();
    if (this.lag !== null && seenMs - this.lag.seenMs > HOUR_MS) this.lag = null;
    for (const offset of slow)
      if (offset.minMs <= (this.lag?.offset.maxMs ?? offset.minMs)) this.lag = { offset, seenMs };
  }
}
