/**
 * The ticks of all groups of a node, from one timer. With the adaptive heartbeat, the node sleeps until the earliest tick that has work for
 * any of them, and only the groups with work then take a turn. The others get their quiet ticks before their next input, as in `ticker.ts`.
 *
 * Idle leaders send their heartbeats together, in a _round_ at a fixed interval. So each peer is woken once, however many groups it follows.
 */
import type { Host } from '../../contract/host.js';
import { type Ticked, Ticker } from '../../shared/ticker.js';
import type { GroupTicks, TickedGroup } from '../raft/raft-parts.js';

/** The work of a node that belongs to none of its groups. */
export interface TickHooks {
  /** Runs at each tick that the node does not sleep over, before the groups get theirs. */
  beforeTick(): void;
  afterTick(): void;
}

interface Member {
  readonly group: TickedGroup;
  /** The last tick that the group has got, and the next one that has work for it. */
  passed: number;
  due: number;
}

export class SharedTicks implements Ticked {
  private readonly ticker: Ticker;
  private readonly members = new Set<Member>();
  /** The ticks from one round to the next. Without the adaptive heartbeat it is 1, and the node never sleeps. */
  private readonly roundTicks: number;
  /** The number of the last tick. */
  private now = 0;
  /** The tick that `awaitTick` has asked for, or that of the next round. */
  private awaited: number;
  /** The tick until which the node sleeps. */
  private planned = 1;

  constructor(
    host: Pick<Host, 'alarm' | 'every' | 'nowMs'>,
    private readonly tickMs: number,
    idleHeartbeatMs: number | undefined,
    private readonly hooks: TickHooks,
  ) {
    const sleeps = idleHeartbeatMs !== undefined && host.alarm !== undefined;
    this.roundTicks = sleeps ? Math.ceil(idleHeartbeatMs / tickMs) : 1;
    this.awaited = this.nextRound;
    this.ticker = new Ticker(sleeps ? host : { ...host, alarm: undefined }, tickMs, this, idleHeartbeatMs);
  }

  start(): void {
    this.ticker.start();
  }

  stop(): void {
    this.ticker.stop();
  }

  ticksOf(group: TickedGroup): GroupTicks {
    const member: Member = { group, passed: 0, due: 0 };
    return {
      start: () => {
        this.ticker.catchUp();
        member.passed = this.now;
        this.members.add(member);
        this.setDue(member, this.now + 1);
      },
      stop: () => void this.members.delete(member),
      catchUp: () => this.catchUp(member),
      plan: () => this.planFor(member),
    };
  }

  /** The node has work of its own at the next tick, or after `quietMs`. */
  awaitTick(quietMs = 0): void {
    if (this.awaited === this.now + 1) return;
    this.ticker.catchUp();
    this.awaited = Math.min(this.awaited, this.now + Math.max(1, Math.ceil(quietMs / this.tickMs)));
    if (this.awaited < this.planned) this.ticker.plan();
  }

  /** Call this at the end of each turn of the node. */
  plan(): void {
    this.ticker.catchUp();
    this.ticker.plan();
  }

  quietTicks(): number {
    this.planned = this.nextDue;
    return this.planned - this.now - 1;
  }

  passQuietly(ticks: number): void {
    this.now += ticks;
  }

  /** After a stall, every group looks at the clock, because the ticks have not counted that time. */
  tickDue(wasStalled: boolean): void {
    const hasWork = wasStalled || this.nextDue === this.now + 1;
    this.now += 1;
    this.planned = this.now + 1;
    if (!hasWork) {
      this.ticker.plan();
      return;
    }
    const isRound = this.roundTicks > 1 && this.now % this.roundTicks === 0;
    this.awaited = this.nextRound;
    this.hooks.beforeTick();
    for (const member of this.members) {
      const renewsSilence = isRound && member.group.isResting;
      if (!(wasStalled || renewsSilence || member.due === this.now)) continue;
      this.passUntil(member, this.now - 1);
      member.passed = this.now;
      member.due = this.now + 1;
      if (renewsSilence) member.group.heartbeatIsDue();
      member.group.tickDue(wasStalled);
    }
    this.hooks.afterTick();
  }

  private get nextRound(): number {
    return this.now - (this.now % this.roundTicks) + this.roundTicks;
  }

  private get nextDue(): number {
    let due = this.awaited;
    for (const member of this.members) due = Math.min(due, member.due);
    return due;
  }

  private catchUp(member: Member): void {
    this.ticker.catchUp();
    if (member.passed < this.now && this.members.has(member)) this.passUntil(member, this.now);
  }

  private passUntil(member: Member, tick: number): void {
    const ticks = tick - member.passed;
    member.passed = tick;
    if (ticks > 0) member.group.passQuietly(ticks);
  }

  /** A group without any deadline still looks at the wall clock in each round, since that may have jumped. */
  private planFor(member: Member): void {
    if (this.roundTicks === 1) return;
    this.catchUp(member);
    const quietTicks = member.group.quietTicks();
    this.setDue(member, quietTicks > 2 * this.roundTicks ? this.nextRound : this.now + quietTicks + 1);
  }

  private setDue(member: Member, due: number): void {
    member.due = due;
    if (due < this.planned) this.ticker.plan();
  }
}
