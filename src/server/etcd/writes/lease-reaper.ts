/**
 * Ends the leases that have outlived their time. etcd starts all leases again at each election, so a key that lives longer than the
 * time between two elections would never be deleted. Like any write, this needs the verdict of `expiry/expiry-verdict.ts`.
 *
 * - Each gateway deletes the keys whose deadlines it knows, as soon as they are due. Writes at other gateways wait for that.
 * - One gateway of the prefix also lists all leases after its start and after each restart, and asks about each when it is due.
 *
 * A revocation has no condition, and may arrive late. So it is sent only once every clock has passed the time in the id, which then no gateway grants again.
 *
 * An id alone does not show that a lease is conclave's, because the id of another program may have the same mark. So a lease is revoked only
 * if no member issues such ids, and either its keys are those of this prefix, or the time in its id lies within its present run.
 *
 * About one member in 11,000 issues ids with one of conclave's marks. etcd's gRPC proxy hides the members, so behind it
 * only the keys and the time of a lease are evidence.
 */

import { ErrorReply } from '../../../base/resp/reply.js';
import { LEASE, LESS, METHODS, type Method, MOD_REVISION } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { FieldSchedule } from '../../store/keyspace/field-schedule.js';
import { type CallFailure, isPermissionDenied } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { type LeaseTimes, UNTIMED_SECONDS_MIN } from '../expiry/lease-deadlines.js';
import type { OpenLeases } from '../expiry/open-leases.js';
import type { ClockGuard } from '../gateways/clock-guard.js';
import type { KeyNames } from '../keys/key-names.js';
import { expiryOf, mayBeIssuedBy } from '../keys/lease-ids.js';
import type { Members } from '../members/members.js';
import { type DueLease, findDueLeases } from '../reads/due-leases.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';

const TIMED_MAX = 100_000;
const RETRY_MS = 500;
/** After a start, an election or a failure, etcd has better things to do. */
const CALM_MS = 5000;
/** A lease that was new at the search has got its keys by then, even if the clock of its creator is far behind. */
const FILLING_MS = 10_000;
/** The pause after a search, for each lease or key that it has read. */
const PAUSE_MS_PER_ITEM = 0.5;
/** etcd reports the time that a lease has left in whole seconds, rounded down. */
const ROUNDING_MS = 1000;
const LEASES_AT_ONCE = 32;
const ANSWER_MS_MAX = 10_000;

interface ReaperParts {
  readonly client: Pick<EtcdClient, 'ask' | 'call' | 'endpoint' | 'revision'>;
  readonly pages: RangePages;
  readonly names: KeyNames;
  readonly host: Pick<Host, 'defer' | 'nowMs'>;
  readonly guard: Pick<ClockGuard, 'base' | 'clock' | 'etcd' | 'peers'>;
  readonly members: Pick<Members, 'reports'>;
  readonly openLeases: Pick<OpenLeases, 'areNeeded' | 'pledgeOf'>;
}

export class LeaseReaper {
  /** The earliest last. */
  private due: DueLease[] = [];
  /** The last search has left out the leases from this time on. */
  private untilMs = Number.POSITIVE_INFINITY;
  /** The leases that are known to be conclave's and to be prolonged, by when to ask about them on the monotonic clock. */
  private readonly timed = new FieldSchedule();
  /** It changes whenever etcd may have started its leases again. */
  private epoch = '';
  /** When leases may first have been started again since the last search; null if they have not. */
  private restartedMs: number | null;
  /** That of etcd at the last search from the beginning. */
  private searchedRevision = 0;
  private nextSearchMs = 0;
  private restsUntilMs = 0;
  private isBusy = false;

  constructor(private readonly parts: ReaperParts) {
    this.restartedMs = parts.host.nowMs();
  }

  tick(): void {
    const { client, guard, host, members } = this.parts;
    const nowMs = host.nowMs();
    const epoch = `${guard.base.epoch} ${client.endpoint === null}`;
    if (epoch !== this.epoch) {
      this.epoch = epoch;
      this.restartedMs ??= nowMs;
      const { clock } = guard;
      // With one clock, that clock decides. It has run while the machine slept, and the leases have not.
      const offsetMs = clock.isShared ? clock.nowMs() - nowMs : Number.NEGATIVE_INFINITY;
      for (const [id, { atMs }] of clock.deadlines.recent)
        this.plan(id, Math.min(atMs, Number(expiryOf(id)) - offsetMs));
    }
    if (this.isBusy || client.endpoint === null || members.reports.length === 0) return;
    const overdueMs = guard.clock.passedMs;
    if (this.timed.nextMs <= nowMs) this.run(this.reapTimed(nowMs));
    else if (nowMs < this.restsUntilMs || !guard.clock.isTrusted || !guard.peers.isSenior) return;
    else if ((this.due.at(-1)?.expiresAtMs ?? Number.POSITIVE_INFINITY) <= overdueMs)
      this.run(this.reap(overdueMs));
    else if (nowMs < this.nextSearchMs) return;
    else if (this.restartedMs !== null && nowMs - this.restartedMs >= CALM_MS) this.run(this.searchAnew());
    else if (this.untilMs <= overdueMs) this.run(this.search(this.untilMs));
  }

  plan(lease: bigint, atMs: number): void {
    if (this.timed.size < TIMED_MAX && Number.isFinite(atMs))
      this.timed.set(String(lease), Math.max(0, Math.ceil(atMs)));
  }

  private run(work: Promise<boolean>): void {
    this.isBusy = true;
    void work.then((isDone) => {
      this.isBusy = false;
      if (isDone) this.tick();
      else this.restsUntilMs = this.parts.host.nowMs() + CALM_MS;
    });
  }

  private async searchAnew(): Promise<boolean> {
    const { names, pages } = this.parts;
    const { restartedMs } = this;
    this.restartedMs = null;
    const range = { key: names.rangeOf(0).key, rangeEnd: '' };
    const page = await resultOf(() => pages.read(range, { consistency: 'linearizable', limit: 1 }));
    // Without a new revision, no key has got a lease since the last search.
    const revision = page instanceof ErrorReply ? 0 : page.revision;
    const isDone = (revision !== 0 && revision === this.searchedRevision) || (await this.search(0));
    if (isDone) this.searchedRevision = revision;
    else this.restartedMs = restartedMs;
    return isDone;
  }

  private async search(fromMs: number): Promise<boolean> {
    const found = await resultOf(() => findDueLeases(this.parts, fromMs));
    if (found instanceof ErrorReply) return false;
    const nowMs = this.parts.host.nowMs();
    this.due = found.leases;
    this.untilMs = found.untilMs;
    this.restsUntilMs = nowMs + FILLING_MS;
    this.nextSearchMs = nowMs + PAUSE_MS_PER_ITEM * found.readCount;
    return true;
  }

  private async reap(overdueMs: number): Promise<boolean> {
    const { due } = this;
    const count = due.slice(-LEASES_AT_ONCE).filter(({ expiresAtMs }) => expiresAtMs <= overdueMs).length;
    const leases = due.splice(-count);
    const ended = await Promise.all(leases.map(({ id }) => this.end(id, false)));
    due.push(...leases.filter((_, at) => !ended[at]));
    return !ended.includes(false);
  }

  private async reapTimed(nowMs: number): Promise<boolean> {
    const { parts, timed } = this;
    const ends: Promise<void>[] = [];
    while (timed.nextMs <= nowMs && ends.length < LEASES_AT_ONCE) {
      const id = BigInt(timed.first);
      timed.delete(timed.first);
      ends.push(
        this.end(id, true).then((isDone) =>
          isDone ? undefined : this.plan(id, parts.host.nowMs() + RETRY_MS),
        ),
      );
    }
    await Promise.all(ends);
    return true;
  }

  /** Resolves to false if it should be tried again. A key that was renewed has another lease, so it is never deleted. */
  private async end(id: bigint, isKnown: boolean): Promise<boolean> {
    const { client, guard, host, members, names, openLeases } = this.parts;
    const { clock } = guard;
    const expiresAtMs = Number(expiryOf(id));
    const lease = await this.call(METHODS.leaseTimeToLive, { id, keys: true }, true);
    if ('type' in lease) return isFinal(lease);
    if (lease.grantedSeconds === 0) return true;
    if (lease.ttlSeconds >= UNTIMED_SECONDS_MIN) return false;
    const own = lease.keys.filter((name) => names.placeOf(name) !== null);
    // Another program may have put keys under the prefix too, with a lease that it has got from such a member.
    const mayBeForeign = members.reports.some((member) => mayBeIssuedBy(id, BigInt(`0x${member.id}`)));
    const isOfConclave = isKnown || this.hasStartedBefore(lease, expiresAtMs);
    if (!isOfConclave && (mayBeForeign || own.length === 0)) return true;
    const version = { lease: id, modRevision: clock.deadlines.extend(id) };
    clock.deadlines.noteReading(version, lease);
    if (clock.judge(version, lease.grantedSeconds, true) !== 'expired') {
      // With one clock, the verdict follows that clock, which may have been set back.
      const leftMs = clock.deadlines.leftMs(version);
      this.plan(id, host.nowMs() + (leftMs > 0 ? leftMs : CALM_MS));
      return true;
    }
    const earlyMs = expiresAtMs - clock.passedMs;
    if (earlyMs > 0) this.plan(id, host.nowMs() + earlyMs);
    // Revoking would delete the keys of others too.
    if (earlyMs > 0 || mayBeForeign || own.length < lease.keys.length)
      return this.deleteKeys(own, id, earlyMs > 0 ? version.modRevision : client.revision);
    if (openLeases.areNeeded) {
      const pledge = { id: openLeases.pledgeOf(id) };
      const found = await this.call(METHODS.leaseTimeToLive, pledge, true);
      if (!('type' in found) && found.grantedSeconds > 0) await this.call(METHODS.leaseRevoke, pledge);
    }
    const revoked = await this.call(METHODS.leaseRevoke, { id });
    return !('type' in revoked) || isFinal(revoked);
  }

  /**
   * Whether etcd has last started the lease before that time, as it has if an election has prolonged a lease of conclave. With checkpoints, that start only seems earlier. The id of another
   * program reads as any time within a century or more. The lease may be that of another prefix, so only the clock of etcd is evidence.
   *
   * An empty lease of conclave fails this test if a further election has come since its time. It is then left to end by
   * itself.
   */
  private hasStartedBefore({ grantedSeconds, ttlSeconds }: LeaseTimes, timeMs: number): boolean {
    const { guard, host } = this.parts;
    const etcdMs = host.nowMs() + (guard.etcd?.maxMs ?? Number.POSITIVE_INFINITY);
    return etcdMs - 1000 * (grantedSeconds - ttlSeconds) + ROUNDING_MS <= timeMs;
  }

  private async deleteKeys(keys: readonly string[], lease: bigint, revision: number): Promise<boolean> {
    for (const key of keys) {
      const compare = [
        { target: LEASE, key, lease },
        { result: LESS, target: MOD_REVISION, key, modRevision: revision + 1 },
      ];
      const request = { compare, success: [{ deleteRange: { key } }] };
      const answer = await this.call(METHODS.transaction, request);
      if ('type' in answer && !isFinal(answer)) return false;
    }
    return true;
  }

  private call<Request, Answer>(
    method: Method<Request, Answer>,
    request: Request,
    mayBeStale = false,
  ): Promise<Answer | CallFailure> {
    return this.parts.client.ask(method, request, { timeoutMs: ANSWER_MS_MAX, mayBeStale });
  }
}

/** The lease has gone, or has keys that this user may not touch. */
function isFinal(failure: CallFailure): boolean {
  return isPermissionDenied(failure) || (failure.type === 'notDone' && failure.reason === 'lease');
}
