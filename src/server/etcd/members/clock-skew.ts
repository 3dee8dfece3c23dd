/**
 * Reads the wall clock of etcd, which is a witness if gateways disagree. The time comes from the header `Date` of an
 * HTTP answer, so a port that serves only gRPC shows none.
 */

import type { Host } from '../../replica/contract/host.js';
import type { EtcdClient } from '../client/etcd-client.js';

const INTERVAL_MS = 30_000;
/** HTTP gives the time in whole seconds. */
const RESOLUTION_MS = 1000;
/** Commands wait for the first reading, so members that take longer are left out. */
const PATIENCE_MS = 500;

/** Bounds for another wall clock minus this gateway's monotonic clock. They still hold after a step of this gateway's wall clock. */
export interface Offset {
  readonly minMs: number;
  readonly maxMs: number;
}

/** By how much two clocks certainly differ. */
export function gapMs(one: Offset, other: Offset): number {
  return Math.max(0, one.minMs - other.maxMs, other.minMs - one.maxMs);
}

export function middleMs({ maxMs, minMs }: Offset): number {
  return (minMs + maxMs) / 2;
}

export function ownOffset(host: Pick<Host, 'nowMs' | 'wallMs'>): Offset {
  const [beforeMs, wallMs, afterMs] = [host.nowMs(), host.wallMs(), host.nowMs()];
  return { minMs: wallMs - afterMs, maxMs: wallMs - beforeMs };
}

export class ClockSkew {
  /** The median of the members, since one of them may share a wrong clock with this gateway. Null until one has shown its time. */
  etcd: Offset | null = null;
  /** Whether the members have had their chance to show it. */
  isMeasured = false;
  private dueMs = 0;

  constructor(
    private readonly client: Pick<EtcdClient, 'endpoint' | 'endpoints' | 'transport'>,
    private readonly host: Pick<Host, 'after' | 'nowMs' | 'wallMs'>,
    private readonly measured: () => void,
  ) {}

  /** Call it after a step of the clock. The machine may have slept, and then its monotonic clock is what has changed. */
  measureSoon(): void {
    this.dueMs = 0;
  }

  measureIfDue(): void {
    const { client, host } = this;
    const sentMs = host.nowMs();
    if (sentMs < this.dueMs || client.endpoint === null) return;
    this.dueMs = sentMs + INTERVAL_MS;
    const { all, unrelated } = client.endpoints;
    const urls = all
      .filter(({ connection, origin }) => origin !== 'advertised' && !unrelated.includes(connection.endpoint))
      .map(({ connection }) => connection.endpoint);
    const offsets: Offset[] = [];
    let left = urls.length;
    const conclude = (): void => {
      left = 0;
      this.etcd = medianOf(offsets, ownOffset(host)) ?? this.etcd;
      this.isMeasured = true;
      this.measured();
    };
    const cancel = host.after(PATIENCE_MS, conclude);
    for (const url of urls)
      void client.transport.readTimeMs(url).then((timeMs) => {
        if (timeMs !== null)
          offsets.push({ minMs: timeMs - host.nowMs(), maxMs: timeMs + RESOLUTION_MS - sentMs });
        left -= 1;
        if (left > 0) return;
        cancel();
        conclude();
      });
  }
}

/** Of two in the middle, the one that is nearer to `own`. */
function medianOf(offsets: readonly Offset[], own: Offset): Offset | undefined {
  const middle = (offsets.length - 1) / 2;
  return offsets
    .toSorted((one, other) => middleMs(one) - middleMs(other))
    .slice(Math.floor(middle), Math.ceil(middle) + 1)
    .sort((one, other) => gapMs(one, own) - gapMs(other, own))[0];
}
