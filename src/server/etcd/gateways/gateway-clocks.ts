/**
 * The clocks of the other gateways. Each entry has a _stamp_, which says how far its gateway's clock is from the base (see
 * `clock-lease.ts`). That stays true while time passes, so it does not matter how old the entry is. A gateway writes
 * it again only if the distance changes, and idle gateways create no revisions.
 */

import type { KeyValue } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { type Offset, ownOffset } from '../members/clock-skew.js';
import type { ClockLease } from './clock-lease.js';
import { type Address, around, isFar, type Voter } from './clock-verdict.js';
import { type ClockStamp, decodeEntry, stampIn } from './gateway-entry.js';

/** etcd reports the base in whole seconds, so a smaller change is noise. */
const CHANGE_MS_MIN = 1500;

interface Peer extends Address {
  readonly stamp: ClockStamp;
  readonly createRevision: number;
}

export class GatewayClocks {
  /** Whether etcd has answered a read of the entries, if only with a refusal. */
  isListed = false;
  /** By the key of the entry. */
  private peers: ReadonlyMap<string, Peer> = new Map();
  private createRevision = Number.POSITIVE_INFINITY;
  private writtenAheadMs: number | undefined;

  constructor(
    private readonly host: Pick<Host, 'nowMs' | 'wallMs'>,
    private readonly base: Pick<ClockLease, 'offsetMs'>,
    private readonly changed: () => void,
  ) {}

  /** Whether the entry should be written again. */
  get isStampDue(): boolean {
    const { aheadMs, writtenAheadMs = Number.POSITIVE_INFINITY } = this;
    return aheadMs !== undefined && Math.abs(aheadMs - writtenAheadMs) > CHANGE_MS_MIN;
  }

  /** Whether it has the oldest entry among the gateways that may share its time. */
  get isSenior(): boolean {
    const own = ownOffset(this.host);
    return ![...this.peers.values()].some(
      ({ createRevision, stamp }) =>
        createRevision < this.createRevision && !isFar(this.offsetOf(stamp) ?? own, own),
    );
  }

  /** Whether another gateway has read a base. */
  get knowBase(): boolean {
    return [...this.peers.values()].some(({ stamp }) => stamp.aheadMs !== undefined);
  }

  /** The gateways whose clocks can be compared. */
  get voters(): readonly Voter[] {
    return [...this.peers.values()].flatMap(({ host, port, stamp }) => {
      const offset = this.offsetOf(stamp);
      return offset === null ? [] : { host, port, offset };
    });
  }

  stamp(): ClockStamp {
    if (this.isStampDue) this.writtenAheadMs = this.aheadMs;
    return { aheadMs: this.writtenAheadMs };
  }

  /** Takes all entries. Call it with none if etcd refuses to show them. */
  adopt(entries: readonly KeyValue[], ownKey: string): void {
    const peers = new Map<string, Peer>();
    this.createRevision =
      entries.find(({ key }) => key === ownKey)?.createRevision ?? Number.POSITIVE_INFINITY;
    for (const { createRevision, key, lease, value } of entries) {
      const report = key === ownKey || lease === 0n ? null : decodeEntry(value);
      if (report === null) continue;
      peers.set(key, { host: report.host, port: report.port, stamp: stampIn(value), createRevision });
    }
    this.peers = peers;
    this.isListed = true;
    this.changed();
  }

  private get aheadMs(): number | undefined {
    const { base, host } = this;
    return base.offsetMs === null ? undefined : Math.round(ownOffset(host).minMs - base.offsetMs);
  }

  private offsetOf({ aheadMs }: ClockStamp): Offset | null {
    const { offsetMs } = this.base;
    return offsetMs === null || aheadMs === undefined ? null : around(offsetMs + aheadMs);
  }
}
