/**
 * Proves that a time within a value has passed: that of a hash's field, or the idle time of a stream's pending entry. Such a time has no
 * lease, and any gateway may have stored it. So a write may rely on it only once the clocks of all those gateways have reached it.
 *
 * Before a gateway stores such times, it leaves a _record_ of its clock: a key with a wall time, and a lease that lasts until its clock
 * has reached that time. The rest of the lease then proves how far that clock has got, also after the gateway has stopped. As with keys
 * (`expiry/lease-deadlines.ts`), rounding and elections only make a clock seem slower, so they delay a write and never let one through.
 */

import { METHODS } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { hasFieldTimes } from '../../store/commands/hashes/field-times.js';
import { Encoding } from '../../store/keyspace/key-record.js';
import type { SingleRecord } from '../../store/keyspace/single-record.js';
import { DENIED, isMomentary } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { isDueBetween } from '../expiry/due-between.js';
import { STEP_MS_MIN } from '../expiry/expiry-clock.js';
import { provenRestMs } from '../expiry/lease-deadlines.js';
import type { ClockGuard } from '../gateways/clock-guard.js';
import { CLOCKS_NAME, type KeyNames, namesAfter } from '../keys/key-names.js';
import { gatewayLease, ttlSecondsFor } from '../keys/lease-ids.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';
import { TO_BE_DECIDED, type Trial } from '../trial.js';

/** A record covers at least this much time after a write. It lasts longer by the time after which it is replaced. */
const COVERED_MS = 120_000;
const RENEWAL_MS = 60_000;
/** A gateway also leaves a record when a field is about to be due, and no revision of the hash shows that. */
const LISTING_MS_MAX = 10_000;

interface FieldClockParts {
  readonly client: Pick<EtcdClient, 'ask' | 'revision'>;
  readonly pages: RangePages;
  readonly names: KeyNames;
  readonly guard: Pick<ClockGuard, 'base' | 'clock'>;
  readonly host: Pick<Host, 'nowMs' | 'randomBytes'>;
  readonly timeoutMs: number;
  /** Called when writes may have their record. */
  readonly wake: () => void;
}

interface OtherClock {
  /** That clock is at least this far ahead of this gateway's monotonic one. */
  readonly offsetMs: number;
  /** The record says nothing about later times. */
  readonly endMs: number;
}

export class FieldClocks {
  private own = { lease: 0n, epoch: '', atMs: Number.NEGATIVE_INFINITY, offsetMs: 0 };
  private isRecording = false;
  private others: ReadonlyMap<bigint, OtherClock> = new Map();
  private listed = { revision: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor(private readonly parts: FieldClockParts) {}

  /** How far the slowest recorded clock may be behind this gateway's. */
  get lagMs(): number {
    const nowMs = this.parts.guard.clock.nowMs();
    const current = [...this.others.values()].filter(({ endMs }) => endMs > nowMs);
    return nowMs - Math.min(nowMs, ...current.map((other) => this.reachedMs(other)));
  }

  /** Whether the trial must wait for this gateway's record, which is then on its way. */
  awaitsRecord({ changes }: Trial): boolean {
    return !this.parts.guard.clock.isShared && changes.values().some(mayHoldTimes) && !this.keepRecord();
  }

  /** Call it regularly, with the time at which the next known field is due. */
  tick(nextFieldMs: number): void {
    const { guard, host } = this.parts;
    const { clock } = guard;
    if (clock.isShared || !clock.isTrusted) return;
    const isSpoiled = host.nowMs() - this.own.atMs < COVERED_MS + RENEWAL_MS && !this.isOwnExact;
    if (isSpoiled || nextFieldMs < clock.nowMs() + COVERED_MS) this.keepRecord();
  }

  /** Whether the trial changes something because of a time that another clock may not have reached. `read` can change that. */
  isUnproven(trial: Trial): boolean {
    const { guard, host } = this.parts;
    if (guard.clock.isShared || trial.changes.size === 0) return false;
    if (!reliesOn(trial, Math.max(0, Math.floor(guard.clock.passedMs)), trial.nowMs) && !shortensHash(trial))
      return false;
    const { atMs, revision } = this.listed;
    const isListed = trial.looked
      .values()
      .every(({ modRevision }) => modRevision !== TO_BE_DECIDED && modRevision <= revision);
    if (!isListed || host.nowMs() - atMs > LISTING_MS_MAX) return true;
    return this.others.values().some((other) => reliesOn(trial, this.reachedMs(other), other.endMs));
  }

  /** Reads the records of the others. A user who may not read them has only the gateway's own clock. */
  async read(): Promise<void> {
    const { client, host, names, pages } = this.parts;
    const atMs = host.nowMs();
    const range = namesAfter(names.withPrefix(CLOCKS_NAME));
    const page = await pages.read(range, { consistency: 'linearizable' }).catch((error: unknown) => {
      if (error !== DENIED) throw error;
      return { keyValues: [], revision: client.revision };
    });
    const records = page.keyValues.filter(
      ({ lease, value }) => lease !== this.own.lease && Number(value) > 0,
    );
    const readings = records.map(async ({ lease, value }) => {
      const endMs = Number(value);
      const times = await pages.call(METHODS.leaseTimeToLive, { id: lease });
      // A deposed leader lacks the newest leases.
      const restMs = times.grantedSeconds === 0 ? COVERED_MS + RENEWAL_MS : provenRestMs(times);
      const earlierMs = this.others.get(lease)?.offsetMs ?? Number.NEGATIVE_INFINITY;
      return [lease, { endMs, offsetMs: Math.max(earlierMs, endMs - restMs - host.nowMs()) }] as const;
    });
    this.others = new Map(await Promise.all(readings));
    this.listed = { atMs, revision: page.revision };
  }

  /** After an election, the record of a gateway that has stopped lags for good. The comparison of clocks bounds that. */
  private reachedMs({ offsetMs }: OtherClock): number {
    const { guard, host } = this.parts;
    return Math.floor(Math.max(host.nowMs() + offsetMs, guard.clock.passedMs));
  }

  /** False after a step of the clock, and once etcd may have started its leases again. */
  private get isOwnExact(): boolean {
    const { guard, host } = this.parts;
    const stepMs = guard.clock.nowMs() - host.nowMs() - this.own.offsetMs;
    return this.own.epoch === guard.base.epoch && Math.abs(stepMs) <= STEP_MS_MIN;
  }

  /** Returns whether the record is current, and otherwise replaces it. */
  private keepRecord(): boolean {
    if (this.isRecording) return false;
    if (this.parts.host.nowMs() - this.own.atMs < RENEWAL_MS && this.isOwnExact) return true;
    this.isRecording = true;
    void this.record().then((isDone) => {
      this.isRecording = false;
      if (isDone) this.parts.wake();
    });
    return false;
  }

  /**
   * Each record has its own key and lease, so a late copy of a call harms no later one. If etcd refuses it, writes go on without.
   * Resolves to false if it should be tried again.
   */
  private async record(): Promise<boolean> {
    const { client, guard, host, names, timeoutMs } = this.parts;
    const [lease, wallMs, atMs] = [gatewayLease(host), guard.clock.nowMs(), host.nowMs()];
    const own = { lease, epoch: guard.base.epoch, atMs, offsetMs: wallMs - atMs };
    const lifeMs = COVERED_MS + RENEWAL_MS;
    const put = {
      key: names.withPrefix(CLOCKS_NAME + lease.toString(16)),
      value: `${wallMs + lifeMs}`,
      lease,
    };
    const grant = await client.ask(
      METHODS.leaseGrant,
      { id: lease, ttlSeconds: ttlSecondsFor(lifeMs) },
      { timeoutMs },
    );
    const answer = 'type' in grant ? grant : await client.ask(METHODS.put, put, { timeoutMs });
    if ('type' in answer && (answer.type !== 'refused' || isMomentary(answer))) return false;
    if (!('type' in answer) && this.own.lease !== 0n)
      await client.ask(METHODS.leaseRevoke, { id: this.own.lease }, { timeoutMs });
    this.own = own;
    await resultOf(() => this.read());
    return true;
  }
}

export function mayHoldTimes(record: SingleRecord | null): boolean {
  return record !== null && (hasFieldTimes(record) || record.encoding === Encoding.Stream);
}

/** Any write of a hash removes its due fields, so it relies on all their times. */
function reliesOn({ idleAtMs, looked, nowMs }: Trial, afterMs: number, untilMs: number): boolean {
  if (afterMs < idleAtMs && idleAtMs <= untilMs) return true;
  const lastMs = Math.min(nowMs, untilMs);
  return looked
    .values()
    .some(
      (held) => held.record !== null && hasFieldTimes(held.record) && isDueBetween(held, afterMs, lastMs),
    );
}

/** Whether a hash now ends with a field that it had before. Its new lease must then allow for `lagMs`. */
function shortensHash({ changes, looked }: Trial): boolean {
  return changes.entries().some(([name, after]) => {
    const before = looked.get(name)?.record;
    if (!before || !after?.expiresAtMs || !hasFieldTimes(before)) return false;
    return after.expiresAtMs < (before.expiresAtMs ?? Number.POSITIVE_INFINITY);
  });
}
