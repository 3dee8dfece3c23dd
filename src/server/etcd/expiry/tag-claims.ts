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
/** Beyond this, the spans that were used least recently are forgotten. Their claims stay in etcd, so they get other tags if they are used again. */
const SPANS_MAX = 20_000;
const REVOKED_MAX = 1_000_000;
const CLAIMED_TAGS = TAGS - OPEN_TAGS;

interface Span {
  /** Null if other processes have all tags. */
  tag: number | null;
  /** Those that wait for the claim; null once it is decided. */
  waiting: (() => void)[] | null;
  /** The milliseconds within the span whose leases have been revoked. */
  readonly revoked: Set<number>;
}

export class TagClaims {
  /** By their ends. The one that was used last comes last. */
  private readonly spans = new Map<number, Span>();
  private revokedCount = 0;

  constructor(
    private readonly client: Pick<EtcdClient, 'call'>,
    private readonly host: Pick<Host, 'random'>,
    private readonly timeoutMs: number,
  ) {}

  /** Reports an id for keys that expire in `leftMs`, or null if there is none. */
  obtain(expiresAtMs: number, leftMs: number, done: (lease: bigint | null) => void): void {
    const [endMs, offsetMs] = [endOf(expiresAtMs), expiresAtMs % SPAN_MS];
    const known = this.spans.get(endMs);
    // The ids at the beginning of a span are the claims of the one before it.
    if (offsetMs === 0) {
      done(null);
      return;
    }
    const span = known ?? { tag: null, waiting: [], revoked: new Set<number>() };
    this.spans.delete(endMs);
    this.spans.set(endMs, span);
    this.makeRoom();
    const report = (): void =>
      done(span.tag === null || span.revoked.has(offsetMs) ? null : taggedLease(expiresAtMs, span.tag));
    if (span.waiting === null) report();
    else span.waiting.push(report);
    if (known !== undefined) return;
    const first = Math.floor(this.host.random() * CLAIMED_TAGS);
    const tags = Array.from({ length: CLAIMED_TAGS }, (_, at) => OPEN_TAGS + ((first + at) % CLAIMED_TAGS));
    this.claim(span, endMs, ttlSecondsFor(leftMs + endMs - expiresAtMs), tags);
  }

  noteRevoked(expiresAtMs: number): void {
    const span = this.spans.get(endOf(expiresAtMs));
    if (span === undefined) return;
    span.revoked.add(expiresAtMs % SPAN_MS);
    this.revokedCount += 1;
  }

  private makeRoom(): void {
    if (this.spans.size <= SPANS_MAX && this.revokedCount <= REVOKED_MAX) return;
    const [endMs, { revoked }] = this.spans.entries().next().value as [number, Span];
    this.spans.delete(endMs);
    this.revokedCount -= revoked.size;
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
