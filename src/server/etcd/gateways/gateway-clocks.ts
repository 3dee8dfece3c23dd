/**
 * Compares this gateway's clock with those of the others. Each write of an entry has a _stamp_ with the time of its gateway. If a read
 * finds a stamp that was stored after the read before it, that time was taken between the two.
 *
 * Each write is a revision of etcd, so gateways renew their stamps only when one _asks_: by a new round in its stamp.
 *
 * A gateway asks when it finds a stamp that it cannot date, after a step of its clock, and when it has drifted from
 * etcd's time. So a start or a step costs one revision for each gateway. Idle gateways create none, unless etcd shows
 * no time.
 */

import type { KeyValue } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { type ClockSkew, gapMs, type Offset, ownOffset } from '../members/clock-skew.js';
import { type Address, isFar, mayBeOutvoted, type Voter } from './clock-vote.js';
import { type ClockStamp, decodeEntry, stampIn } from './gateway-entry.js';

/** For the way from a gateway's clock into etcd. */
const STORING_MS = 1000;
/** With the tolerance of the vote, a stamp that took this long still makes no clock seem wrong. */
const STORING_MS_MAX = 3000;
/** A comparison that is less exact is repeated. */
const WIDTH_MS_MAX = 8000;
const STEP_MS_MIN = 1000;
/** By then, each gateway has read the entries, and has answered. */
const ANSWERS_MS = 5000;
/** A clock may drift without a step. Usually the time of etcd shows that. */
const UNWITNESSED_MS = 3_600_000;
/** etcd works well with clocks that are somewhat wrong, so a smaller difference from it is no evidence against a gateway. */
const PRESUMED_MS_MIN = 300_000;

interface Peer {
  readonly address: Address;
  /** Null for a release that has none. */
  readonly stamp: ClockStamp | null;
  readonly createRevision: number;
  /** Null until it has been compared. */
  readonly offset: Offset | null;
  /** Whether it was there when this gateway began. */
  readonly isEarlier: boolean;
}

export class GatewayClocks {
  /** Whether etcd has answered a read of the entries, if only with a refusal. */
  isListed = false;
  /** By the key of the entry. */
  private peers: ReadonlyMap<string, Peer> = new Map();
  private createRevision = Number.POSITIVE_INFINITY;
  private lastRead: { readonly revision: number; readonly sentMs: number } | null = null;
  private asked: { round: number; atMs: number; own: Offset; etcd: Offset | null } | null = null;
  private mustAsk = false;
  private mustAnswer = false;
  /** Whether its last stamp has said that it differs from etcd. */
  private hasDiffered = false;
  /** Since when its reads have succeeded, and whether the others have had the time to answer its first question. */
  private readsSinceMs: number | null = null;
  private hasAwaited = false;

  constructor(
    private readonly host: Pick<Host, 'nowMs' | 'wallMs'>,
    private readonly skew: Pick<ClockSkew, 'etcd'>,
    private readonly changed: () => void,
  ) {}

  /** Whether the entry should be written again. */
  get isStampDue(): boolean {
    if (this.asked !== null && this.differs !== this.hasDiffered) return true;
    return (
      [...this.peers.values()].some(({ stamp }) => stamp !== null) && (this.mustAnswer || this.hasQuestion)
    );
  }

  /** Whether answers to its last question may still come. */
  get isAsking(): boolean {
    return this.asked !== null && this.host.nowMs() - this.asked.atMs < ANSWERS_MS;
  }

  /** Whether it has the oldest entry among the gateways that have stamps and may share its time. */
  get isSenior(): boolean {
    const own = ownOffset(this.host);
    return ![...this.peers.values()].some(
      ({ createRevision, offset, stamp }) =>
        stamp !== null && createRevision < this.createRevision && !isFar(offset ?? own, own),
    );
  }

  /**
   * The other gateways. Those of an earlier release, and those that have yet to answer this one's first question, are presumed to have the
   * time of etcd if that is very different. A newcomer has no vote until it is compared, and neither has a former process at `ownAddress`.
   */
  voters(ownAddress: Address): readonly (Voter & { readonly isPresumed: boolean })[] {
    const [own, { etcd }] = [ownOffset(this.host), this.skew];
    const presumed = etcd !== null && gapMs(etcd, own) > PRESUMED_MS_MIN ? etcd : own;
    return [...this.peers.values()]
      .filter(
        ({ address, isEarlier, offset, stamp }) =>
          offset !== null || (!isSame(address, ownAddress) && (stamp === null || isEarlier)),
      )
      .map(({ address, offset }) => ({
        ...address,
        offset: offset ?? presumed,
        isPresumed: offset === null,
      }));
  }

  /**
   * Whether gateways that have yet to answer its first question could outvote this one. If it has the time of etcd, so have all that do not
   * say otherwise. A gateway that was killed never answers, so this ends after a few seconds in any case.
   */
  mayStillOutvote(own: Voter): boolean {
    if (this.hasAwaited) return false;
    const { etcd } = this.skew;
    const hasEtcdTime = etcd !== null && !this.differs;
    const voters: Voter[] = [];
    const silent: Address[] = [];
    for (const { address, isEarlier, offset, stamp } of this.peers.values()) {
      if (offset !== null) voters.push({ ...address, offset });
      else if (isSame(address, own) || !(isEarlier || stamp === null)) continue;
      else if (stamp === null || (hasEtcdTime && !stamp.differs))
        voters.push({ ...address, offset: own.offset });
      else silent.push(address);
    }
    return mayBeOutvoted(own, voters, silent, etcd);
  }

  /** Call `stored` when the write of the entry has ended. */
  stamp(): { readonly stamp: ClockStamp; readonly stored: (isDone: boolean) => void } {
    const { host, skew } = this;
    const atMs = host.nowMs();
    const asks = this.mustAsk || this.hasQuestion;
    if (this.asked === null || asks)
      this.asked = {
        round: (this.asked?.round ?? 0) + Number(asks),
        atMs,
        own: ownOffset(host),
        etcd: skew.etcd,
      };
    this.mustAsk = false;
    this.mustAnswer = false;
    const { differs } = this;
    this.hasDiffered = differs;
    return {
      stamp: { timeMs: Math.floor(host.wallMs()), round: this.asked.round, ...(differs && { differs }) },
      stored: (isDone) => {
        this.mustAnswer ||= !isDone || host.nowMs() - atMs > STORING_MS_MAX;
      },
    };
  }

  /** Takes all entries, as a read that was sent at `sentMs` has found them. */
  adopt(entries: readonly KeyValue[], ownKey: string, revision: number, sentMs: number): void {
    const peers = new Map<string, Peer>();
    this.createRevision = Number.POSITIVE_INFINITY;
    for (const entry of entries) {
      if (entry.key === ownKey) this.createRevision = entry.createRevision;
      const peer = entry.key === ownKey || entry.lease === 0n ? null : this.peerOf(entry);
      if (peer !== null) peers.set(entry.key, peer);
    }
    this.peers = peers;
    this.readsSinceMs ??= this.host.nowMs();
    this.hasAwaited ||= sentMs - this.readsSinceMs >= ANSWERS_MS;
    this.lastRead = { revision, sentMs };
    this.isListed = true;
    this.changed();
  }

  /** Call it when etcd refuses to show the entries. No answer can be read then. */
  noteRefused(): void {
    this.hasAwaited = true;
    this.isListed = true;
    this.changed();
  }

  /** Call it when a read gets no answer. etcd has probably not served the others either, so their time begins again. */
  noteUnanswered(): void {
    this.readsSinceMs = null;
  }

  /** Whether this gateway's clock is far from that of etcd. */
  private get differs(): boolean {
    return this.skew.etcd !== null && isFar(this.skew.etcd, ownOffset(this.host));
  }

  private get hasQuestion(): boolean {
    const { asked, host, skew } = this;
    if (asked === null) return false;
    if (this.mustAsk || gapMs(asked.own, ownOffset(host)) > STEP_MS_MIN) return true;
    asked.etcd ??= skew.etcd;
    if (asked.etcd === null || skew.etcd === null) return host.nowMs() - asked.atMs > UNWITNESSED_MS;
    return isFar(asked.etcd, skew.etcd);
  }

  private peerOf({ createRevision, key, modRevision, value }: KeyValue): Peer | null {
    const report = decodeEntry(value);
    if (report === null) return null;
    const { lastRead } = this;
    const [former, stamp] = [this.peers.get(key), stampIn(value)];
    let offset = former?.offset ?? null;
    if (stamp !== null && (stamp.timeMs !== former?.stamp?.timeMs || stamp.round !== former.stamp.round)) {
      this.mustAnswer ||= stamp.round !== (former?.stamp?.round ?? 0);
      // A restore of etcd brings back old stamps, with their old revisions.
      const isFresh = lastRead !== null && modRevision > lastRead.revision;
      if (isFresh)
        offset = {
          minMs: stamp.timeMs - this.host.nowMs(),
          maxMs: stamp.timeMs + STORING_MS - lastRead.sentMs,
        };
      this.mustAsk ||= !isFresh || this.host.nowMs() - lastRead.sentMs > WIDTH_MS_MAX;
    }
    const isEarlier = former?.isEarlier ?? lastRead === null;
    return { address: { host: report.host, port: report.port }, stamp, createRevision, offset, isEarlier };
  }
}

function isSame(one: Address, other: Address): boolean {
  return one.host === other.host && one.port === other.port;
}
