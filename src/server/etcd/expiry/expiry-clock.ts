/**
 * Decides which keys have expired. The time is the wall clock, the only one that gateways share. etcd keeps an expired key until
 * its lease ends, so a step back would revive it: such keys stay expired, and are deleted if a client has seen them expire.
 */

import { LEASE, METHODS, MOD_REVISION } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { isDue } from '../../store/keyspace/key-record.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { expiringAt, type HeldKey } from '../keys/held-key.js';
import { expiryOf } from '../keys/lease-ids.js';

/** Smaller differences between the two clocks are noise. */
const STEP_MS_MIN = 50;
/** etcd has normally deleted a key that expired this long ago. */
const LINGER_MS = 5000;
const SEEN_MAX = 20_000;
const DELETION_MS_MAX = 2000;

type Version = Pick<HeldKey, 'lease' | 'modRevision'>;

export class ExpiryClock {
  /** Those that a command has met. etcd removes the others without telling a gateway. */
  expiredKeys = 0;
  /** False until the clock has been judged, and while it is wrong. See `gateways/clock-guard.ts`. */
  isTrusted = false;
  /** The wall clock minus the monotonic clock: now, and when it was last trusted. */
  private offsetMs: number;
  private trustedOffsetMs: number | null = null;
  private lastStepBack = { fromMs: 0, revision: 0 };
  /** Keys that commands have found expired, the oldest first. */
  private readonly seen = new Map<string, Version>();
  private revived: (readonly [name: string, version: Version])[] = [];
  private isDeleting = false;

  constructor(
    private readonly client: Pick<EtcdClient, 'call' | 'revision'>,
    private readonly host: Pick<Host, 'nowMs' | 'wallMs'>,
    /** Called after a step in either direction. */
    private readonly stepped: () => void,
  ) {
    this.offsetMs = host.wallMs() - host.nowMs();
  }

  /** Whole milliseconds since the epoch. It does not follow a step to a wrong time, so the commands that are running end rightly. */
  nowMs(): number {
    const beforeMs = this.host.nowMs();
    const wallMs = this.host.wallMs();
    // A pause of the process between the two readings would look like a step.
    if (this.host.nowMs() - beforeMs > STEP_MS_MIN) return this.nowMs();
    const stepMs = wallMs - beforeMs - this.offsetMs;
    this.offsetMs += stepMs;
    const wasTrusted = this.isTrusted;
    if (Math.abs(stepMs) > STEP_MS_MIN) this.stepped();
    if (!this.isTrusted) return Math.floor(beforeMs + (this.trustedOffsetMs ?? this.offsetMs));
    this.trustedOffsetMs = this.offsetMs;
    if (wasTrusted && stepMs < -STEP_MS_MIN) {
      this.lastStepBack = { fromMs: wallMs - stepMs, revision: this.client.revision };
      this.revived = [...this.seen].filter(([, { lease }]) => !isDue(expiryOf(lease), wallMs));
    }
    return Math.floor(wallMs);
  }

  /** What has expired only by a wrong clock is alive for all others, so it is forgotten and not deleted. */
  trust(isTrusted: boolean): void {
    if (isTrusted) this.trustedOffsetMs = this.offsetMs;
    if (!isTrusted || !this.isTrusted) {
      this.seen.clear();
      this.revived = [];
      this.lastStepBack = { fromMs: 0, revision: 0 };
    }
    this.isTrusted = isTrusted;
  }

  /** Once true for a version of a key, it stays true. */
  hasExpired(name: string, { lease, modRevision }: Version, nowMs: number): boolean {
    const expiresAtMs = expiryOf(lease);
    if (expiresAtMs === null) return false;
    const seen = this.seen.get(name);
    if (seen?.modRevision === modRevision && seen.lease === lease) return true;
    const { fromMs, revision } = this.lastStepBack;
    const wasDue = modRevision <= revision && expiresAtMs < fromMs && expiresAtMs > fromMs - LINGER_MS;
    if (!wasDue && !isDue(expiresAtMs, nowMs)) return false;
    this.expiredKeys += 1;
    this.remember(name, { lease, modRevision });
    return true;
  }

  /** The key as a command must see it. */
  view(name: string, held: HeldKey | undefined, nowMs: number): HeldKey | undefined {
    return held && this.hasExpired(name, held, nowMs) ? expiringAt(held, 0) : held;
  }

  /** Notices a step while no command arrives, and deletes what it has revived. */
  tick(): void {
    this.nowMs();
    const next = this.isDeleting || !this.isTrusted ? undefined : this.revived.pop();
    if (next === undefined) return;
    const [key, { lease, modRevision }] = next;
    const compare = [
      { target: MOD_REVISION, key, modRevision },
      { target: LEASE, key, lease },
    ];
    this.isDeleting = true;
    this.client.call(
      METHODS.transaction,
      { compare, success: [{ deleteRange: { key } }] },
      { timeoutMs: DELETION_MS_MAX },
      () => {
        this.isDeleting = false;
        this.tick();
      },
      ({ type }) => {
        this.isDeleting = false;
        if (type !== 'refused') this.revived.push(next);
      },
    );
  }

  private remember(name: string, version: Version): void {
    // The clock may have stepped back already.
    if (!isDue(expiryOf(version.lease), this.host.wallMs())) this.revived.push([name, version]);
    this.seen.delete(name);
    this.seen.set(name, version);
    if (this.seen.size <= SEEN_MAX) return;
    for (const oldest of [...this.seen.keys()].slice(0, SEEN_MAX / 2)) this.seen.delete(oldest);
  }
}
