/**
 * The ticks of all groups of a node, from one timer. With the adaptive heartbeat, the node sleeps until the earliest tick that has work for
 * any of them, and only the groups with work then take a turn. The others get their quiet ticks before their next input, as in `ticker.ts`.
 *
 * Idle leaders send their heartbeats together, in a _round_ at a fixed interval. So each peer is woken once, however many groups it follows.
 * Between two rounds, an idle node only exchanges `pulses.ts`.
 */
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { Host } from '../../contract/host.js';
import { type Ticked, Ticker } from '../../shared/ticker.js';
import type { GroupTicks, TickedGroup } from '../raft/raft-parts.js';
import { type PulseHooks, Pulses, pulsesPerRound } from './pulses.js';
import type { ShardedSettings } from './sharded-settings.js';

/** The work of a node that belongs to none of its groups. */
export interface TickHooks extends PulseHooks {
  /** Runs at each tick that has work for the node or a group, before the groups get theirs. */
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
  private readonly tickMs: number;
  /** Null without the adaptive heartbeat. The node then never sleeps. */
  private readonly pulses: Pulses | null = null;
  private readonly members = new Set<Member>();
  /** The ticks from one round to the next. */
  private readonly roundTicks: number = 1;
  /** The number of the last tick. */
  private now = 0;
  /** The tick that `awaitTick` has asked for, or that of the next round. */
  private awaited: number;
  /** The tick until which the node sleeps. */
  private planned = 1;
  /** How far the wall clock was ahead of the monotonic one at the last tick. */
  private wallOffsetMs = 0;

  /** The settings are those of the groups. */
  constructor(
    private readonly host: Pick<Host, 'alarm' | 'every' | 'nowMs' | 'wallMs'>,
    { idleHeartbeatMs, sharding, tickMs }: ShardedSettings,
    private readonly hooks: TickHooks,
  ) {
    this.tickMs = tickMs;
    if (idleHeartbeatMs === undefined) this.ticker = new Ticker({ ...host, alarm: undefined }, tickMs, this);
    else {
      this.roundTicks = Math.round(idleHeartbeatMs / tickMs);
      this.pulses = new Pulses(this.roundTicks / pulsesPerRound(sharding.shards), hooks);
      this.ticker = new Ticker(host, tickMs, this, idleHeartbeatMs);
    }
    this.awaited = this.nextRound;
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

  /** Call this for each message. A peer that was silent may have missed routing updates, which a tick repeats. */
  heardFrom(peer: NodeId): void {
    if (this.pulses === null) return;
    this.ticker.catchUp();
    if (this.pulses.heardFrom(peer, this.now)) this.awaitTick();
  }

  /** Call this at the end of each turn of the node. */
  plan(): void {
    this.ticker.catchUp();
    this.ticker.plan();
  }

  quietTicks(): number {
    this.planned = Math.min(this.nextDue, this.pulses?.nextDue(this.now) ?? Number.POSITIVE_INFINITY);
    return this.planned - this.now - 1;
  }

  passQuietly(ticks: number): void {
    this.now += ticks;
  }

  /** After a stall or a step of the wall clock, every group looks at the time, since its deadlines may have come sooner. */
  tickDue(wasStalled: boolean): void {
    const isForAll = this.pulses === null || this.hasWallClockStepped() || wasStalled;
    const hasWork = isForAll || this.nextDue === this.now + 1;
    this.now += 1;
    this.planned = this.now + 1;
    if (hasWork) this.tickGroups(isForAll);
    this.pulses?.tick(this.now);
    if (!hasWork) this.ticker.plan();
  }

  private tickGroups(isForAll: boolean): void {
    const isRound = this.now % this.roundTicks === 0;
    this.awaited = this.nextRound;
    this.hooks.beforeTick();
    for (const member of this.members) {
      const renewsSilence = isRound && member.group.isResting;
      if (!(isForAll || renewsSilence || member.due === this.now)) continue;
      this.passUntil(member, this.now - 1);
      member.passed = this.now;
      member.due = this.now + 1;
      if (renewsSilence) member.group.heartbeatIsDue();
      member.group.tickDue(false);
    }
    this.hooks.afterTick();
  }

  private hasWallClockStepped(): boolean {
    const before = this.wallOffsetMs;
    this.wallOffsetMs = this.host.wallMs() - this.host.nowMs();
    return Math.abs(this.wallOffsetMs - before) > this.tickMs;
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

  private planFor(member: Member): void {
    if (this.pulses === null) return;
    this.catchUp(member);
    this.setDue(member, this.now + member.group.quietTicks() + 1);
  }

  private setDue(member: Member, due: number): void {
    member.due = due;
    if (due < this.planned) this.ticker.plan();
  }
}
