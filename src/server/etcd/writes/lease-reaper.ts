/**
 * Ends the leases that have outlived their time. Each new leader of etcd starts all leases again, so a key that lives longer than the
 * time between two elections would never be deleted.
 *
 * Leases end by themselves within one term. So one gateway of the prefix looks for them after its start and after each election, and
 * then calls etcd only when one of those is due.
 *
 * An id alone does not show that a lease is conclave's, because the id of another program may have the same mark. So a lease is revoked only
 * if no member issues such ids, and either its keys are those of this prefix, or the time in its id lies within its present run.
 *
 * About one member in 11,000 issues ids with one of conclave's marks. etcd's gRPC proxy hides the members, so behind it
 * only the keys and the time of a lease are evidence.
 */

import { ErrorReply } from '../../../base/resp/reply.js';
import { LEASE, METHODS, type Method } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { type CallFailure, isPermissionDenied } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import type { OpenLeases } from '../expiry/open-leases.js';
import type { ClockGuard } from '../gateways/clock-guard.js';
import type { KeyNames } from '../keys/key-names.js';
import { mayBeIssuedBy } from '../keys/lease-ids.js';
import type { Members } from '../members/members.js';
import { type DueLease, findDueLeases } from '../reads/due-leases.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';

/** By then, etcd has ended a lease that no election has prolonged. */
const OVERDUE_MS = 5000;
/** After a start, an election or a failure, etcd has better things to do. */
const CALM_MS = 5000;
/** A lease that was new at the search has got its keys by then, even if the clock of its creator is far behind. */
const FILLING_MS = 10_000;
/** The pause after a search, for each lease or key that it has read. */
const PAUSE_MS_PER_ITEM = 0.5;
/** etcd reports the time that a lease has left in whole seconds, rounded down. */
const ROUNDING_MS = 1000;
/** While the leader changes, etcd reports centuries as the time that a lease has left. */
const UNTIMED_SECONDS_MIN = 9_100_000_000;
const LEASES_AT_ONCE = 32;
const ANSWER_MS_MAX = 10_000;

interface ReaperParts {
  readonly client: Pick<EtcdClient, 'ask' | 'call' | 'decidedHeader' | 'endpoint'>;
  readonly pages: RangePages;
  readonly names: KeyNames;
  readonly host: Pick<Host, 'defer' | 'nowMs'>;
  readonly guard: Pick<ClockGuard, 'clock' | 'peers' | 'skew'>;
  readonly members: Pick<Members, 'reports'>;
  readonly openLeases: Pick<OpenLeases, 'areNeeded' | 'pledgeOf'>;
}

interface LeaseTimes {
  readonly grantedSeconds: number;
  readonly ttlSeconds: number;
}

export class LeaseReaper {
  /** The earliest last. */
  private due: DueLease[] = [];
  /** The last search has left out the leases from this time on. */
  private untilMs = Number.POSITIVE_INFINITY;
  private term = 0;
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
    const term = client.decidedHeader?.raftTerm ?? 0;
    // A restored etcd may have the same term again.
    if (term !== this.term || client.endpoint === null) this.restartedMs ??= nowMs;
    this.term = term;
    if (this.isBusy || nowMs < this.restsUntilMs || client.endpoint === null) return;
    const overdueMs = this.overdueMs();
    if (!guard.clock.isTrusted || !guard.peers.isSenior || members.reports.length === 0) return;
    if ((this.due.at(-1)?.expiresAtMs ?? Number.POSITIVE_INFINITY) <= overdueMs)
      this.run(this.reap(overdueMs));
    else if (nowMs < this.nextSearchMs) return;
    else if (this.restartedMs !== null && nowMs - this.restartedMs >= CALM_MS) this.run(this.searchAnew());
    else if (this.untilMs <= overdueMs) this.run(this.search(this.untilMs));
  }

  /** A lease of this time or earlier is overdue by this gateway's clock, and also by those of etcd and the others. */
  private overdueMs(): number {
    const { guard, host } = this.parts;
    const etcdMs = host.nowMs() + (guard.skew.etcd?.minMs ?? Number.POSITIVE_INFINITY);
    return Math.min(guard.clock.nowMs(), guard.clock.agreedMs, etcdMs) - OVERDUE_MS;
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
    const ended = await Promise.all(leases.map((lease) => this.end(lease)));
    due.push(...leases.filter((_, at) => !ended[at]));
    return !ended.includes(false);
  }

  /** Resolves to false if it should be tried again. A key that was renewed has another lease, so it is never deleted. */
  private async end({ expiresAtMs, id }: DueLease): Promise<boolean> {
    const { members, names, openLeases } = this.parts;
    const lease = await this.call(METHODS.leaseTimeToLive, { id, keys: true }, true);
    if ('type' in lease) return isFinal(lease);
    if (lease.grantedSeconds === 0) return true;
    if (lease.ttlSeconds >= UNTIMED_SECONDS_MIN) return false;
    const isProlonged = this.hasStartedBefore(lease, expiresAtMs);
    const own = lease.keys.filter((name) => names.placeOf(name) !== null);
    // Another program may have put keys under the prefix too, with a lease that it has got from such a member.
    if (members.reports.some((member) => mayBeIssuedBy(id, BigInt(`0x${member.id}`))))
      return !isProlonged || this.deleteKeys(own, id);
    // Revoking would delete the keys of others too.
    if (own.length < lease.keys.length) return this.deleteKeys(own, id);
    if (own.length === 0 && !isProlonged) return true;
    if (openLeases.areNeeded) {
      const pledge = { id: openLeases.pledgeOf(id) };
      const found = await this.call(METHODS.leaseTimeToLive, pledge, true);
      if (!('type' in found) && found.grantedSeconds > 0) await this.call(METHODS.leaseRevoke, pledge);
    }
    const revoked = await this.call(METHODS.leaseRevoke, { id });
    return !('type' in revoked) || isFinal(revoked);
  }

  /**
   * Whether etcd has last started the lease before that time, as it has if an election has prolonged a lease of conclave. The id of another
   * program reads as any time within a century or more. The lease may be that of another prefix, so only the clock of etcd is evidence.
   *
   * An empty lease of conclave fails this test if a further election has come since its time. It is then left to end by
   * itself.
   */
  private hasStartedBefore({ grantedSeconds, ttlSeconds }: LeaseTimes, timeMs: number): boolean {
    const { guard, host } = this.parts;
    const etcdMs = host.nowMs() + (guard.skew.etcd?.maxMs ?? Number.POSITIVE_INFINITY);
    return etcdMs - 1000 * (grantedSeconds - ttlSeconds) + ROUNDING_MS <= timeMs;
  }

  private async deleteKeys(keys: readonly string[], lease: bigint): Promise<boolean> {
    for (const key of keys) {
      const request = { compare: [{ target: LEASE, key, lease }], success: [{ deleteRange: { key } }] };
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
