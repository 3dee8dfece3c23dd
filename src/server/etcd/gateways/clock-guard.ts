/**
 * Collects the evidence for `clock-verdict.ts`, and acts on the verdict. A gateway that the others outvote refuses all commands on keys, because it
 * would give new keys a wrong time. No lock depends on that, since writes follow `expiry/expiry-verdict.ts`, and `LOCK` uses no clock but etcd's.
 */

import type { ErrorReply } from '../../../base/resp/reply.js';
import type { Host } from '../../replica/contract/host.js';
import { hasTimedOut } from '../../replica/contract/timeouts.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { noMajority, skewText, wrongClock } from '../error-replies.js';
import { ExpiryClock } from '../expiry/expiry-clock.js';
import { ClockSkew, middleMs, type Offset, ownOffset } from '../members/clock-skew.js';
import { ClockLease } from './clock-lease.js';
import {
  type Address,
  around,
  HOUR_MS,
  isAmbiguous,
  isBehind,
  isFar,
  judgeClocks,
  type Voter,
} from './clock-verdict.js';
import { GatewayClocks } from './gateway-clocks.js';

const RETRY_MS = 20;
/** After etcd has started its leases again, a gateway that is running has carried the base over by then. */
const CARRYING_MS = 2000;
/** After a step or an outage, the others have corrected their entries by then, or have lost them. */
const ANSWERS_MS = 13_000;

interface GuardSettings {
  readonly access: { readonly prefix: string };
  readonly identity?: Address;
  readonly requestTimeoutMs: number;
  readonly hasOneClock?: boolean;
}

export class ClockGuard {
  readonly clock: ExpiryClock;
  readonly peers: GatewayClocks;
  /** What commands get; null unless the clock is wrong. */
  refusal: ErrorReply | null = null;
  hasJudged = false;
  private readonly skew: ClockSkew;
  private dissenter: Voter | undefined;
  readonly base: ClockLease;
  /** When the gateway has started, or its clock has last stepped. */
  private steppedMs: number;
  /** Since when the others have been outvoting it. */
  private outvotedMs: number | null = null;
  private missedBaseMs: number | null = null;
  /** Whether etcd's clock has agreed with the base, so that it can have left the base only by a step. */
  private wasEtcdLevel = false;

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
    this.base = new ClockLease(client, host, settings, {
      awaitsCarriers: () => this.awaitsCarriers(),
      choose: (isNew) => this.chooseBase(isNew),
      changed,
    });
    this.peers = new GatewayClocks(host, this.base, changed);
    const noteStep = (): void => {
      stepped();
      this.steppedMs = host.nowMs();
      this.skew.measureSoon();
      this.base.readSoon();
      this.judge();
    };
    this.clock = new ExpiryClock(client, host, noteStep, settings.hasOneClock);
  }

  /** The clock of etcd; null if it shows none. */
  get etcd(): Offset | null {
    return this.settings.hasOneClock ? ownOffset(this.host) : this.skew.etcd;
  }

  /** Whether an entry may just be outdated, as after a sleep of the machine or a restore. It is then worth reading them more often. */
  get awaitsAnswers(): boolean {
    return this.outvotedMs !== null && this.host.nowMs() - this.outvotedMs < ANSWERS_MS;
  }

  get warnings(): readonly string[] {
    const { dissenter, etcd, host, refusal } = this;
    if (refusal !== null) return [`The gateway refuses commands: ${refusal.message}.`];
    const [own, other] = [ownOffset(host), dissenter?.offset ?? etcd];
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

  /** Whether a base that is missing or behind may be about to be replaced by a gateway that has known it. */
  private awaitsCarriers(): boolean {
    this.missedBaseMs ??= this.host.nowMs();
    return this.peers.knowBase && this.host.nowMs() - this.missedBaseMs < CARRYING_MS;
  }

  /** The offset that the base should have; null if another gateway should create it. `isNew`: its lease has to be created anyway. */
  private chooseBase(isNew: boolean): number | null {
    const { base, etcd, host, peers } = this;
    const own = ownOffset(host);
    const isRight = etcd !== null && !isFar(etcd, own);
    if (base.offsetMs === null) {
      if (isRight || !peers.knowBase) return own.minMs;
      // By this gateway's clock, the entries of the others would seem to confirm it.
      return this.awaitsCarriers() ? null : middleMs(etcd ?? own);
    }
    const former = around(base.offsetMs);
    // If the two agree, the own clock is more exact than a reading.
    if (!isFar(former, own)) return isNew ? own.minMs : base.offsetMs;
    // A slow clock that serves alone must leave its trace, because its keys outlast it.
    const isSlow = isBehind(own, former) && (isRight || !isAmbiguous(former, own));
    const leavesTrace = isSlow && this.refusal === null && !peers.knowBase;
    if (isSlow) this.wasEtcdLevel = false;
    const hasSlept = isRight && this.wasEtcdLevel;
    // A base that was set by a wrong clock would otherwise stay wrong for good.
    const isOutdated = isNew && host.nowMs() - this.steppedMs > HOUR_MS;
    return leavesTrace || (!this.dissenter && (hasSlept || isOutdated)) ? own.minMs : base.offsetMs;
  }

  private judge(): void {
    const { base, clock, etcd, host, peers, settings } = this;
    const { isMeasured } = this.skew;
    const own = { host: '', port: 0, ...settings.identity, offset: ownOffset(host) };
    // Without a majority, the entries cannot be read. The time of etcd must then do for the reads that need none.
    const mustTrustEtcd = etcd !== null && !isFar(etcd, own.offset) && this.client.health.quorum === 'lost';
    this.hasJudged ||= isMeasured && (base.isSettled || settings.identity === undefined || mustTrustEtcd);
    if (peers.isListed && isMeasured) base.readIfDue();
    if (!this.hasJudged) return;
    const offset = base.offsetMs === null ? null : around(base.offsetMs);
    if (etcd !== null && offset !== null && !isFar(offset, etcd)) this.wasEtcdLevel = true;
    const wasWrong = this.refusal !== null;
    const verdict = judgeClocks(
      settings.hasOneClock
        ? { own, others: [], etcd, base: null, wasWrong }
        : { own, others: peers.voters, etcd, base: offset, wasWrong },
    );
    const { dissenter, right } = verdict;
    this.dissenter = dissenter;
    this.outvotedMs = right && (this.outvotedMs ?? host.nowMs());
    // Just after the base was moved, some entries still refer to the former one. So a clock that a reference confirms gets a moment.
    const references = etcd === null ? [offset] : [etcd, ...(clock.isTrusted ? [] : [offset])];
    const isConfirmed = references.every((one) => one !== null && !isFar(one, own.offset));
    const isWrong = right !== null && !(isConfirmed && host.nowMs() - Number(this.outvotedMs) < CARRYING_MS);
    this.refusal = isWrong ? wrongClock(middleMs(own.offset) - middleMs(right)) : null;
    clock.trust(!isWrong, verdict);
  }
}
