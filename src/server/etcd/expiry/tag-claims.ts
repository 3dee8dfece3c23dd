/**
 * Provides the ids of leases that may be revoked early. etcd cannot revoke a lease on a condition, and a proxy may deliver the call at any later
 * time, so such an id must never be granted twice.
 *
 * A gateway therefore _claims_ a tag for a span of expiry times, by creating the lease that has this tag and the end of the span. No other process
 * uses that tag within the span, and this one skips the times whose ids it has used up.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { OPEN_TAGS, TAGS, taggedLease, ttlSecondsFor } from '../keys/lease-ids.js';

const SPAN_MS = 600_000;
/** While so many are in use, the leases of further spans are left to end by themselves. */
const SPANS_MAX = 512;
const CLAIMED_TAGS = TAGS - OPEN_TAGS;

interface Span {
  /** Null if other processes have all tags. */
  tag: number | null;
  usedMs: number;
  /** Those that wait for the claim; null once it is decided. */
  waiting: (() => void)[] | null;
  /** A bit for each millisecond whose lease has been revoked. */
  revoked: Uint8Array | null;
}

export class TagClaims {
  /** By their ends. The one that was used last comes last. */
  private readonly spans = new Map<number, Span>();

  constructor(
    private readonly client: Pick<EtcdClient, 'call'>,
    private readonly host: Pick<Host, 'nowMs' | 'random'>,
    private readonly timeoutMs: number,
  ) {}

  /** Reports an id for keys that expire in `leftMs`, or null if there is none. */
  obtain(expiresAtMs: number, leftMs: number, done: (lease: bigint | null) => void): void {
    const [endMs, offsetMs] = [endOf(expiresAtMs), expiresAtMs % SPAN_MS];
    const known = this.spans.get(endMs);
    // The ids at the beginning of a span are the claims of the one before it.
    if (offsetMs === 0 || (known === undefined && !this.makeRoom())) {
      done(null);
      return;
    }
    const span = known ?? { tag: null, usedMs: 0, waiting: [], revoked: null };
    span.usedMs = this.host.nowMs();
    this.spans.delete(endMs);
    this.spans.set(endMs, span);
    const report = (): void => {
      const isRevoked = ((span.revoked?.[offsetMs >> 3] ?? 0) & (1 << (offsetMs & 7))) !== 0;
      done(span.tag === null || isRevoked ? null : taggedLease(expiresAtMs, span.tag));
    };
    if (span.waiting === null) report();
    else span.waiting.push(report);
    if (known !== undefined) return;
    const first = Math.floor(this.host.random() * CLAIMED_TAGS);
    const tags = Array.from({ length: CLAIMED_TAGS }, (_, at) => OPEN_TAGS + ((first + at) % CLAIMED_TAGS));
    this.claim(span, endMs, ttlSecondsFor(leftMs + endMs - expiresAtMs), tags);
  }

  noteRevoked(expiresAtMs: number): void {
    const [span, offsetMs] = [this.spans.get(endOf(expiresAtMs)), expiresAtMs % SPAN_MS];
    if (span === undefined) return;
    span.revoked ??= new Uint8Array(SPAN_MS / 8);
    span.revoked[offsetMs >> 3] = (span.revoked[offsetMs >> 3] ?? 0) | (1 << (offsetMs & 7));
  }

  /** The claim of a forgotten span stays in etcd, so its tag is never used again. */
  private makeRoom(): boolean {
    const [oldest] = this.spans;
    const isIdle = oldest !== undefined && this.host.nowMs() - oldest[1].usedMs > SPAN_MS;
    if (isIdle && this.spans.size === SPANS_MAX) this.spans.delete(oldest[0]);
    return this.spans.size < SPANS_MAX;
  }

  private claim(span: Span, endMs: number, ttlSeconds: number, [tag, ...others]: readonly number[]): void {
    const end = (claimed: number | null): void => {
      const { waiting } = span;
      [span.tag, span.waiting] = [claimed, null];
      for (const report of waiting ?? []) report();
    };
    const id = tag === undefined ? null : taggedLease(endMs, tag);
    if (tag === undefined || id === null) end(null);
    else
      this.client.call(
        METHODS.leaseGrant,
        { id, ttlSeconds },
        { timeoutMs: this.timeoutMs },
        () => end(tag),
        (failure) => {
          if (failure.type === 'notDone' && failure.reason === 'leaseExists')
            this.claim(span, endMs, ttlSeconds, others);
          else {
            this.spans.delete(endMs);
            end(null);
          }
        },
      );
  }
}

function endOf(expiresAtMs: number): number {
  return expiresAtMs - (expiresAtMs % SPAN_MS) + SPAN_MS;
}
