/**
 * Checks that a cluster with the adaptive heartbeat gets a leader by itself: soon after each fault has healed, a majority follows one
 * node, even if no request wakes any of them.
 */

import { isQuorum } from '../../../protocols/consensus/quorum.js';
import type { Plan, PlannedFault } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { EventQueue } from '../world/event-queue.js';
import { leaderAmong } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';

/** The time allowed after the idle interval and the lease, in steps of one round trip and one longest election timeout. */
const STEPS_MAX = 12;
const LOOK_AGAIN_MS = 50;

export class LeaderReturns {
  private faults = 0;
  private healedMs = 0;
  /** Null while a fault lasts, and once there has been a leader after it. */
  private deadlineMs: number | null = null;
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
    return this.deadlineMs !== null;
  }

  faultChanged(phase: 'begins' | 'ends', { amount, name }: PlannedFault): void {
    const { nowMs } = this.queue;
    this.faults += phase === 'begins' ? 1 : -1;
    // An operation that has begun on a slow disk stays slow, and a vote may have to wait for it.
    this.healedMs = Math.max(this.healedMs, nowMs + (name === 'slow-disk' ? amount : 0));
    this.deadlineMs = this.faults === 0 ? this.healedMs + this.allowedMs : null;
  }

  private look(): void {
    this.queue.after(LOOK_AGAIN_MS, () => this.look());
    if (this.deadlineMs === null) return;
    if (this.hasLeader || this.needsOperator) this.deadlineMs = null;
    else if (this.queue.nowMs > this.deadlineMs) {
      const message = `no majority followed a leader within ${Math.round(this.allowedMs)} ms after a fault had healed`;
      this.violated(new ViolationError('a leader returns', message));
    }
  }

  private get hasLeader(): boolean {
    const leader = leaderAmong(this.nodes)?.raft?.core;
    if (leader === undefined) return false;
    const cores = this.nodes.flatMap(({ raft }) => raft?.core ?? []);
    const followers = cores.filter((core) => core.term === leader.term && core.leader === leader.id);
    return isQuorum(leader.configuration, (voter) => followers.some(({ id }) => id === voter));
  }

  /** A node that has stopped or lost data may keep the others from electing. The final checks start it, or accept the loss. */
  private get needsOperator(): boolean {
    return this.nodes.some(
      ({ isDeployed, isRunning, raft }) => isDeployed && (!isRunning || raft?.core.lost),
    );
  }
}
