/**
 * The turns that all groups of a node take together. Each group believes that it has the host to itself, but there is one timer,
 * one budget of time, and at the end of a turn one write to each peer and one to the disk.
 */

import type { ShardId } from '../../../../contracts/shards/slots.js';
import { isAboutNode } from '../../../../contracts/trace/events.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftMessage } from '../../../../protocols/raft/messages.js';
import type { Host } from '../../contract/host.js';
import type { GroupMessage, ReplicaMessage } from '../../contract/replica-message.js';
import { GroupBatcher } from '../../shared/batcher.js';
import { APPLY_MS, type NodeShares } from '../raft/raft-parts.js';
import type { PulseHooks } from './pulses.js';
import type { ShardedSettings } from './sharded-settings.js';
import { SharedTicks } from './shared-ticks.js';

/** Work that is left after this waits for the next turn. */
const TURN_MS = 25;
/** Every group makes some progress in each turn. */
const APPLY_MS_MIN = 0.2;

export interface TurnHooks extends PulseHooks {
  /**
   * Runs in the turn of each tick that has work for the node or a group, before the ticks of the groups. A shard is active if it
   * has taken a turn or asked for a tick since the last one. All are if the metadata group has, since that may change their placement.
   */
  tick(active: ReadonlySet<ShardId> | 'all'): void;
  /** Runs after the work of the groups in a turn, for each shard that has had some. */
  worked(shard: ShardId): void;
}

export class SharedTurns {
  readonly ticks: SharedTicks;
  private due: (() => void)[] = [];
  private readonly opening: (() => void)[] = [];
  private readonly closing: (() => void)[] = [];
  private readonly soonDue: (() => void)[] = [];
  private readonly batcher: GroupBatcher;
  /** Writes may have become due since the last turn began. */
  private hasBatch = false;
  private isScheduled = false;
  private beganMs = 0;
  private active: Set<ShardId> | 'all' = 'all';
  private readonly worked = new Set<ShardId>();
  private readonly heartbeats = new Map<NodeId, RaftMessage[]>();

  constructor(
    private readonly host: Host,
    groupSettings: ShardedSettings,
    /** The delay of `soon`. */
    private readonly soonMs: number,
    private readonly hooks: TurnHooks,
  ) {
    const wake = (): void => {
      this.hasBatch = true;
      this.wake();
    };
    this.batcher = new GroupBatcher(host, wake, false);
    this.ticks = new SharedTicks(host, groupSettings, {
      ...hooks,
      beforeTick: () => this.defer(() => this.tick()),
      afterTick: () => this.runSoonDue(),
    });
  }

  /** The host of one group. `shard` is null for the metadata group. */
  hostOf(shard: ShardId | null): Host {
    const { host } = this;
    const logAt = (level: keyof Host['log']) => (fields: object, message: string) =>
      host.log[level]({ ...fields, shard }, `shard ${shard}: ${message}`);
    return {
      ...host,
      ...(shard !== null && { log: { info: logAt('info'), warn: logAt('warn'), error: logAt('error') } }),
      steps: shard === null ? host.steps : host.steps.about(shard),
      defer: (action) => this.defer(action),
      soon: undefined,
      send: (to, message) => this.send(to, message, shard),
      // A group flushes at the end of each of its turns.
      flush: () => this.noteWork(shard),
      // What is the same for all groups is reported once, by the metadata group.
      record: (event) => {
        if (shard === null) host.record(event);
        else if (!isAboutNode(event)) host.record({ ...event, shard });
      },
    };
  }

  sharesOf(memory: Pick<NodeShares, 'otherDataBytes' | 'receipts'>): NodeShares {
    return {
      ...memory,
      applyMs: () => Math.max(this.beganMs + APPLY_MS - this.host.nowMs(), APPLY_MS_MIN),
      batcher: this.batcher,
      aheadOfTick: (action) => this.soon(action),
      ticksOf: (group) => this.ticks.ticksOf(group),
    };
  }

  /** A group has left the node. */
  groupDropped(shard: ShardId): void {
    this.batcher.forget();
    this.awaitTick(shard);
  }

  /** The node has work for the shard at the next tick, or after `quietMs`. */
  awaitTick(shard: ShardId, quietMs?: number): void {
    if (this.active !== 'all') this.active.add(shard);
    this.ticks.awaitTick(quietMs);
  }

  defer(action: () => void): void {
    this.due.push(action);
    this.wake();
  }

  /** Runs `action` once, before the groups take their next turn. */
  beforeTurn(action: () => void): void {
    this.opening.push(action);
    this.wake();
  }

  /** Runs `action` once, at the end of the present turn or of the next one. It must not send messages. */
  afterTurn(action: () => void): void {
    this.closing.push(action);
    this.wake();
  }

  /** Like `Host.send`, for a message about a shard that does not come from its core. Ticks repeat it if no answer comes. */
  sendAbout(shard: ShardId, to: NodeId, message: GroupMessage): boolean {
    this.wake();
    this.awaitTick(shard);
    return this.host.send(to, { type: 'shard', shard, message });
  }

  /** Makes sure that a turn follows, which sends what was queued. */
  wake(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    if (this.host.soon === undefined) this.host.defer(this.run);
    else this.host.soon(this.run);
  }

  private noteWork(shard: ShardId | null): void {
    if (shard === null) this.active = 'all';
    else {
      this.worked.add(shard);
      if (this.active !== 'all') this.active.add(shard);
    }
  }

  private tick(): void {
    const { active } = this;
    this.active = new Set();
    this.hooks.tick(active);
  }

  /** Under load it is left to the tick, because the next batch usually comes before that and does the same for free. */
  private soon(action: () => void): void {
    if (this.soonDue.push(action) > 1) return;
    if (this.batcher.isLoaded) this.ticks.awaitTick();
    else this.host.after(this.soonMs, () => this.runSoonDue());
  }

  private runSoonDue(): void {
    for (const action of this.soonDue.splice(0)) action();
  }

  private send(to: NodeId, message: ReplicaMessage, shard: ShardId | null): boolean {
    if (message.type !== 'raft') {
      return shard === null
        ? this.host.send(to, message)
        : this.sendAbout(shard, to, message as GroupMessage);
    }
    if (!isBundled(message.message)) return this.host.send(to, message);
    const bundle = this.heartbeats.get(to);
    if (bundle === undefined) this.heartbeats.set(to, [message.message]);
    else bundle.push(message.message);
    return true;
  }

  /** What a group defers during a turn belongs to the next one. */
  private readonly run = (): void => {
    for (const action of this.opening.splice(0)) action();
    this.hasBatch = false;
    this.batcher.release();
    const { due, host } = this;
    this.due = [];
    this.beganMs = host.nowMs();
    let done = 0;
    for (const action of due) {
      action();
      done += 1;
      if (host.nowMs() - this.beganMs >= TURN_MS) break;
    }
    if (done < due.length) this.due = [...due.slice(done), ...this.due];
    for (const shard of this.worked) this.hooks.worked(shard);
    this.worked.clear();
    this.sendHeartbeats();
    // The peers write to their disks while this node writes to its own.
    host.flush();
    for (const action of this.closing.splice(0)) action();
    this.isScheduled = false;
    this.ticks.plan();
    if (this.hasBatch || this.opening.length + this.due.length + this.closing.length > 0) this.wake();
  };

  private sendHeartbeats(): void {
    for (const [to, messages] of this.heartbeats) {
      const [message] = messages;
      const isSingle = message !== undefined && messages.length === 1;
      this.host.send(to, isSingle ? { type: 'raft', message } : { type: 'heartbeats', messages });
    }
    this.heartbeats.clear();
  }
}

function isBundled(message: RaftMessage): boolean {
  return message.type === 'appendEntries'
    ? message.entries.length === 0
    : message.type === 'appendEntriesResponse';
}
