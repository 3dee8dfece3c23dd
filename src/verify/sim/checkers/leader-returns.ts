/**
 * Checks that a cluster with the adaptive heartbeat gets a leader by itself: soon after each fault has healed, a majority of each group
 * follows one node, even if no request wakes any of them.
 */

import type { ShardId } from '../../../contracts/shards/slots.js';
import { isQuorum } from '../../../protocols/consensus/quorum.js';
import type { Plan, PlannedFault } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { EventQueue } from '../world/event-queue.js';
import { leaderAmong, replicaOf } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';

/** The time allowed after the idle interval and the lease, in steps of one round trip and one longest election timeout. */
const STEPS_MAX = 12;
const LOOK_AGAIN_MS = 50;

export class LeaderReturns {
  private faults = 0;
  private healedMs = 0;
  /** The groups that have had no leader since the last fault; none while a fault lasts. */
  private waiting: readonly (ShardId | null)[] = [];
  private readonly allowedMs: number;

  constructor(
    { electionTimeoutTicks, idleHeartbeatMs = 0, latency, leaseMs = 0, tickMs }: Plan,
    private readonly nodes: readonly SimulatedNode[],
    private readonly queue: EventQueue,
    private readonly violated: (error: ViolationError) => void,
  ) {
    const stepMs = 2 * (latency.maxMs + electionTimeoutTicks * tickMs);
    this.allowedMs = idleHeartbeatMs + leaseMs + STEPS_MAX * stepMs;
    this.look();
  }

  get isWaiting(): boolean {
    return this.waiting.length > 0;
  }

  faultChanged(phase: 'begins' | 'ends', { amount, name }: PlannedFault): void {
    const { nowMs } = this.queue;
    this.faults += phase === 'begins' ? 1 : -1;
    // An operation that has begun on a slow disk stays slow, and a vote may have to wait for it.
    this.healedMs = Math.max(this.healedMs, nowMs + (name === 'slow-disk' ? amount : 0));
    this.waiting = this.faults === 0 ? (this.nodes[0]?.groups ?? []) : [];
  }

  private look(): void {
    this.queue.after(LOOK_AGAIN_MS, () => this.look());
    this.waiting = this.waiting.filter((shard) => !this.hasLeader(shard) && !this.needsOperator(shard));
    const [shard] = this.waiting;
    if (shard === undefined || this.queue.nowMs <= this.healedMs + this.allowedMs) return;
    const what = `no majority${shard === null ? '' : ` of shard ${shard}`} followed a leader`;
    const message = `${what} within ${Math.round(this.allowedMs)} ms after a fault had healed`;
    this.violated(new ViolationError('a leader returns', message));
  }

  private hasLeader(shard: ShardId | null): boolean {
    const leader = replicaOf(leaderAmong(this.nodes, shard)?.replica ?? null, shard)?.core;
    if (leader === undefined) return false;
    const cores = this.nodes.flatMap(({ replica }) => replicaOf(replica, shard)?.core ?? []);
    const followers = cores.filter((core) => core.term === leader.term && core.leader === leader.id);
    return isQuorum(leader.configuration, (voter) => followers.some(({ id }) => id === voter));
  }

  /** A node that has stopped or lost data may keep the others from electing. The final checks start it, or accept the loss. */
  private needsOperator(shard: ShardId | null): boolean {
    return this.nodes.some(({ isDeployed, isRunning, replica, storage }) => {
      // A node that has lost its disk has no replica of a shard until a leader gives it one.
      const hasLost = replicaOf(replica, shard)?.core.lost || (shard !== null && storage.isDamaged);
      return isDeployed && (!isRunning || hasLost);
    });
  }
}
