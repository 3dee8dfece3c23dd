/**
 * Chooses the member for a call, and sends a harmless read to members whose health no other call shows. It has no timer: the
 * calls of clients and the regular survey of the members drive it.
 */
import type { Health, QuorumState } from '../../../contracts/report/etcd-report.js';
import type { Host } from '../../replica/contract/host.js';
import type { Endpoint, Endpoints } from './endpoints.js';

/** The shortest time between two checks of a member that is not healthy. */
const PAUSE_MS_MIN = 50;
/** A member whose check takes longer no longer proves a quorum, although it has not failed yet. */
const OVERDUE_MS = 300;
/** How long a served call stands in for a check. A tool that asks gets a new one, because its user may just have killed the leader. */
const ROUTINE_AGE_MS_MAX = 500;
/** A member that serves calls is still checked this often, because the time of a call depends on its work. */
const COMPARED_MS = 900;
/** A member is slow if its checks take this many times as long as those of the fastest, and this much more. */
const SLOW_FACTOR = 2;
const SLOW_MS = 50;

interface Check {
  readonly sentMs: number;
  /** The generation of the connection that carries the check. */
  readonly generation: number;
  /** Null once the check has ended. */
  pending: Promise<void> | null;
}

export class HealthChecker {
  private readonly checks = new WeakMap<Endpoint, Check>();

  constructor(
    private readonly endpoints: Pick<Endpoints, 'all' | 'isUsable'>,
    private readonly host: Pick<Host, 'nowMs'>,
    /** Sends a linearizable read, and records its result in the health of the member. */
    private readonly read: (member: Endpoint) => Promise<void>,
  ) {}

  /** The first of the healthiest members that is not slow; null if none is connected. */
  get best(): Endpoint | null {
    const { endpoints, voters } = this;
    const all = (state: Health): readonly Endpoint[] =>
      voters.filter(({ health, refusesToken }) => health.state === state && !refusesToken);
    return (
      this.firstQuick(all('healthy')) ??
      all('unknown')[0] ??
      voters.find(({ health }) => health.state !== 'failing') ??
      voters[0] ??
      endpoints.all.find((member) => endpoints.isUsable(member)) ??
      null
    );
  }

  /**
   * One member that serves proves a quorum, however many others the gateway can see. A gateway that reaches only one
   * member cannot tell a failure of that member from a lost quorum.
   */
  get quorum(): QuorumState {
    const { voters } = this;
    if (voters.some((member) => member.health.state === 'healthy' && !this.isOverdue(member)))
      return 'confirmed';
    return voters.length > 0 && voters.every(({ health }) => health.state === 'failing') ? 'lost' : 'unknown';
  }

  /** Whether another member is connected, and is not known to fail. */
  hasAlternativeTo(member: Endpoint): boolean {
    return this.voters.some((other) => other !== member && other.health.state !== 'failing');
  }

  /** Whether a member fails or hangs while another one serves. */
  hasLeft(member: Endpoint): boolean {
    const { best } = this;
    if (best === member || best?.health.state !== 'healthy' || this.isOverdue(best)) return false;
    if (member.health.state === 'failing' || !this.endpoints.isUsable(member)) return true;
    // Where all members are slow, a check is overdue at any of them.
    return (
      this.silentMsOf(member) > OVERDUE_MS + SLOW_FACTOR * best.health.lastCheckMs && this.isOverdue(member)
    );
  }

  /** Checks the members that would be preferred to `chosen` if they were healthy. */
  checkRivalsOf(chosen: Endpoint): void {
    for (const member of this.voters) {
      if (member === chosen && chosen.health.state !== 'failing') return;
      if (member.health.state !== 'healthy') void this.checkIfDue(member, true);
    }
  }

  /** Resolves when the checks have ended. */
  async checkAll(isRoutine: boolean): Promise<void> {
    await Promise.all(this.voters.map((member) => this.checkIfDue(member, isRoutine)));
  }

  private get voters(): readonly Endpoint[] {
    return this.endpoints.all.filter((member) => !member.isLearner && this.endpoints.isUsable(member));
  }

  private firstQuick(members: readonly Endpoint[]): Endpoint | undefined {
    const delays = members.map((member) =>
      Math.max(member.health.checkMs, this.isOverdue(member) ? this.silentMsOf(member) : 0),
    );
    const limitMs = SLOW_FACTOR * Math.min(...delays) + SLOW_MS;
    return members[delays.findIndex((delayMs) => delayMs <= limitMs)];
  }

  private lastCheckOf(member: Endpoint): Check | undefined {
    const check = this.checks.get(member);
    return check?.generation === member.connection.generation ? check : undefined;
  }

  /** How long a member has served nothing although it is being checked. */
  private silentMsOf(member: Endpoint): number {
    const check = this.lastCheckOf(member);
    return check?.pending ? this.host.nowMs() - Math.max(check.sentMs, member.health.servedMs) : 0;
  }

  private isOverdue(member: Endpoint): boolean {
    return this.silentMsOf(member) > OVERDUE_MS + 2 * member.connection.roundTripMs;
  }

  private checkIfDue(member: Endpoint, isRoutine: boolean): Promise<void> | null {
    const pending = this.lastCheckOf(member)?.pending ?? null;
    const nowMs = this.host.nowMs();
    if (pending !== null || nowMs < this.dueMsOf(member, isRoutine)) return pending;
    const check: Check = {
      sentMs: nowMs,
      generation: member.connection.generation,
      pending: this.read(member).then(() => {
        check.pending = null;
        member.health.checked(this.host.nowMs() - nowMs);
      }),
    };
    this.checks.set(member, check);
    return check.pending;
  }

  private dueMsOf(member: Endpoint, isRoutine: boolean): number {
    const { retryMs, servedMs, state } = member.health;
    const checkedMs = this.lastCheckOf(member)?.sentMs ?? Number.NEGATIVE_INFINITY;
    if (state === 'healthy') {
      const dueMs = servedMs + (isRoutine ? ROUTINE_AGE_MS_MAX : 0);
      return this.hasAlternativeTo(member) ? Math.min(dueMs, checkedMs + COMPARED_MS) : dueMs;
    }
    const earliestMs = checkedMs + PAUSE_MS_MIN;
    // While no member serves, a backoff would only make the outage longer.
    const canWait = state === 'failing' && isRoutine && this.hasAlternativeTo(member);
    return canWait ? Math.max(earliestMs, retryMs) : earliestMs;
  }
}
