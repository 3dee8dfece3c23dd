/**
 * Hides the keys that have expired by the wall clock, and says which of them need a verdict (`expiry-verdict.ts`). etcd keeps an expired
 * key until its lease ends, so a step back would revive it: such keys stay expired, and are deleted if a client has seen them expire.
 */

import { LEASE, METHODS, MOD_REVISION } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { isDue } from '../../store/keyspace/key-record.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { expiringAt, type HeldKey, type States } from '../keys/held-key.js';
import { expiryOf, MARGIN_SECONDS } from '../keys/lease-ids.js';
import { type ExpiryVerdict, judgeExpiry } from './expiry-verdict.js';
import { LeaseDeadlines, type Version } from './lease-deadlines.js';

/** Smaller differences between the two clocks are noise. */
export const STEP_MS_MIN = 50;
/** etcd has normally deleted a key that expired this long ago. */
const LINGER_MS = 5000;
const SEEN_MAX = 20_000;
const DELETION_MS_MAX = 2000;

type NamedVersion = readonly [name: string, version: Version];

/** What the comparison of clocks has shown. Both times are offsets from the monotonic clock. */
export interface OtherClocks {
  /** The slowest clock that clearly contradicts this one. It is infinite if none is behind. */
  readonly contradictingMs: number;
  /** A time that every clock has certainly passed. */
  readonly passedMs: number;
}

const UNCOMPARED: OtherClocks = {
  contradictingMs: Number.POSITIVE_INFINITY,
  passedMs: Number.NEGATIVE_INFINITY,
};

export class ExpiryClock {
  readonly deadlines: LeaseDeadlines;
  /** Those that a command has met. etcd removes the others without telling a gateway. */
  expiredKeys = 0;
  /** False until the clock has been judged, and while it is wrong. See `gateways/clock-guard.ts`. */
  isTrusted = false;
  /** The wall clock minus the monotonic clock: now, and when it was last trusted. */
  private offsetMs: number;
  private trustedOffsetMs: number | null = null;
  private others = UNCOMPARED;
  private lastStepBack = { fromMs: 0, revision: 0 };
  /** Keys that commands have found expired, the oldest first. */
  private readonly seen = new Map<string, Version>();
  private revived: NamedVersion[] = [];
  private isDeleting = false;

  constructor(
    private readonly client: Pick<EtcdClient, 'call' | 'revision'>,
    private readonly host: Pick<Host, 'nowMs' | 'wallMs'>,
    /** Called after a step in either direction. */
    private readonly stepped: () => void,
    /** Whether all gateways read this very clock, so that it needs no proof. */
    readonly isShared = false,
  ) {
    this.deadlines = new LeaseDeadlines(host, client);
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
    const { isTrusted: wasTrusted, others } = this;
    if (Math.abs(stepMs) > STEP_MS_MIN) this.stepped();
    if (!this.isTrusted) return Math.floor(beforeMs + (this.trustedOffsetMs ?? this.offsetMs));
    this.trustedOffsetMs = this.offsetMs;
    if (wasTrusted && stepMs < -STEP_MS_MIN) {
      const fromMs = Math.min(beforeMs + others.contradictingMs, wallMs - stepMs);
      this.lastStepBack = { fromMs, revision: this.client.revision };
      this.revived = [...this.seen].filter(([, { lease }]) => !isDue(expiryOf(lease), wallMs));
    }
    return Math.floor(wallMs);
  }

  /** The time that no clock is known to be before. */
  get agreedMs(): number {
    return Math.max(
      0,
      Math.floor(Math.min(this.host.wallMs(), this.host.nowMs() + this.others.contradictingMs)),
    );
  }

  get passedMs(): number {
    return this.host.nowMs() + this.others.passedMs;
  }

  /** What has expired only by a wrong clock is alive for all others, so it is forgotten and not deleted. */
  trust(isTrusted: boolean, others: OtherClocks = UNCOMPARED): void {
    this.others = others;
    if (isTrusted) this.trustedOffsetMs = this.offsetMs;
    if (!isTrusted || !this.isTrusted) {
      this.seen.clear();
      this.revived = [];
      this.lastStepBack = { fromMs: 0, revision: 0 };
    }
    this.isTrusted = isTrusted;
  }

  /** Once true for a version of a key, it stays true, unless the expiry is disputed. */
  hasExpired(name: string, version: Version, nowMs: number): boolean {
    const expiresAtMs = expiryOf(version.lease);
    if (expiresAtMs === null) return false;
    if (this.hasSeen(name, version)) return true;
    const [{ fromMs, revision }, { modRevision }] = [this.lastStepBack, version];
    const wasDue = modRevision <= revision && expiresAtMs < fromMs && expiresAtMs > fromMs - LINGER_MS;
    if (!wasDue && !isDue(expiresAtMs, nowMs)) return false;
    if (wasDue || isDue(expiresAtMs, this.agreedMs)) this.noteExpired(name, version);
    return true;
  }

  /** Whether a key that `hasExpired` needs a verdict before a command may act on that. */
  isUnproven(name: string, version: Version, isWrite: boolean): boolean {
    if (this.isShared || this.deadlines.leftMs(version) <= 0) return false;
    return isWrite || !this.hasSeen(name, version);
  }

  /** Those of the keys that a command at `nowMs` has found expired, and that need a verdict. */
  unprovenIn(looked: States, nowMs: number, isWrite: boolean): Version[] {
    const unproven: Version[] = [];
    for (const [name, held] of looked) {
      if (held.lease === 0n || expiryOf(held.lease) === null) continue;
      if (isDue(held.record?.expiresAtMs ?? null, nowMs) && this.isUnproven(name, held, isWrite))
        unproven.push(held);
    }
    return unproven;
  }

  /** Call it once the deadlines have etcd's answer on the lease of this version. */
  judge(version: Version, grantedSeconds: number, isWrite: boolean): ExpiryVerdict {
    const expiresAtMs = expiryOf(version.lease);
    return judgeExpiry({
      isWrite,
      leftMs: this.isShared ? Number(expiresAtMs) - this.nowMs() : this.deadlines.leftMs(version),
      lifeSeconds: grantedSeconds - MARGIN_SECONDS,
      doClocksAgree: isDue(expiresAtMs, this.agreedMs),
      haveAllClocksPassed: isDue(expiresAtMs, this.passedMs),
    });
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
    const [key, version] = next;
    if (this.isUnproven(key, version, true)) return;
    const { lease, modRevision } = version;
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

  private noteExpired(name: string, { lease, modRevision }: Version): void {
    // It must not keep the value alive.
    const version = { lease, modRevision };
    this.expiredKeys += 1;
    // The clock may have stepped back already.
    if (!isDue(expiryOf(version.lease), this.host.wallMs())) this.revived.push([name, version]);
    this.seen.delete(name);
    this.seen.set(name, version);
    if (this.seen.size <= SEEN_MAX) return;
    for (const oldest of [...this.seen.keys()].slice(0, SEEN_MAX / 2)) this.seen.delete(oldest);
  }

  private hasSeen(name: string, { lease, modRevision }: Version): boolean {
    const seen = this.seen.get(name);
    return seen?.modRevision === modRevision && seen.lease === lease;
  }
}
