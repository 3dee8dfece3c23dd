/** The machine of a run with connections, and its processes: nodes, the endpoint, applications and tools. */

import type { ClientHost } from '../../../base/host/client-host.js';
import type { Scheduler } from '../../../base/host/scheduler.js';
import { ANY_DELAY, Timeouts } from '../../../base/progress/timeouts.js';
import type { Owners } from '../../../door/admission/owner-check.js';
import type { MemberAddress, NodeId } from '../../../protocols/consensus/types.js';
import { type ConnectionPlan, nodeZonesOf, type Plan } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { ClientPorts } from '../workload/clients.js';
import { NodeClock } from '../world/clock.js';
import type { ProcessTurns } from '../world/node-process.js';
import { after } from '../world/simulated-host.js';
import type { Loopback } from './links/loopback.js';
import type { LinkOwner, SimulatedLink } from './links/simulated-link.js';

export const CLUSTER_ID = 'simulated';
export const ENDPOINT_PORT = 7400;
const PEER_PORT = 7500;
/** The delay of `defer`. */
const TURN_MS = 0.02;

/** Only the user 0 gets in. Nothing is signed, so conclave's own programs are looked up too. */
export const OWNERS: Owners = {
  users: new Set([0]),
  userAt: async (link) => (link as SimulatedLink).otherUser,
  isProof: () => false,
};

export interface Machine extends ClientPorts {
  readonly plan: Plan;
  readonly connections: ConnectionPlan;
  readonly loopback: Loopback;
  /** The files of `contracts/liveness/generations.ts`. */
  readonly generations: Map<NodeId, number>;
  /** The processes that are no nodes, until they end. */
  readonly programs: Set<Program>;
  readonly allowManyListeners: ClientHost['allowManyListeners'];
}

export function addressesOf(plan: Plan): readonly MemberAddress[] {
  const zones = nodeZonesOf(plan);
  return plan.nodes.map((id, at) => ({
    id,
    ...(zones && { zone: zones[id] }),
    host: '127.0.0.1',
    clientPort: ENDPOINT_PORT + 1 + at,
    peerPort: PEER_PORT + 1 + at,
  }));
}

/** Those of the nodes that are part of the cluster at present. */
export function deployedAddressesOf({ nodes, plan }: Machine): readonly MemberAddress[] {
  return addressesOf(plan).filter((_, at) => nodes[at]?.isDeployed);
}

/** A process as the shipped code and its links see it. */
export class SimulatedProcess implements LinkOwner {
  readonly links = new Set<SimulatedLink>();
  readonly scheduler: Scheduler;
  user = 0;

  constructor(
    readonly turns: ProcessTurns,
    clock: NodeClock,
    timeouts: Timeouts,
  ) {
    this.scheduler = {
      timeouts,
      nowMs: clock.nowMs,
      wallMs: clock.wallMs,
      after: (delayMs, action) => after(turns.plan, Math.max(1, delayMs), action),
      defer: (action) => turns.plan(TURN_MS, action),
      soon: (action) => this.soon(action),
    };
  }

  plan(delayMs: number, action: () => void): void {
    this.turns.plan(Math.max(0, delayMs), action);
  }

  /** The simulation lets all promises settle before its next event. */
  soon(action: () => void): void {
    void Promise.resolve().then(() => this.turns.run(action));
  }

  /** The system does this once the process has ended. */
  closeLinks(): void {
    for (const link of this.links) link.destroy();
  }
}

/** A process that is no node. It sees when the nodes are starved, as the endpoint and the tools do. */
export class Program {
  readonly process: SimulatedProcess;
  readonly host: ClientHost;
  readonly clock: NodeClock;
  /** When it last stopped computing. */
  computedMs = 0;
  private isOver = false;
  /** What has become due while the program computes; null while it does not. */
  private backlog: (() => void)[] | null = null;

  constructor(
    private readonly machine: Machine,
    private readonly name: string,
  ) {
    const { loopback, nodes, queue } = machine;
    const random = machine.random.of(`program ${name}`);
    const run = (action: () => void): void => this.run(action);
    const plan: ProcessTurns['plan'] = (delayMs, action) => queue.after(delayMs, () => run(action));
    this.clock = new NodeClock(() => queue.nowMs);
    const timeouts = new Timeouts({
      nowMs: this.clock.nowMs,
      after: (delayMs, action) => after(plan, delayMs, action),
      names: () => nodes.map(({ id }) => id),
      look: (node) => (nodes.some(({ id, isStarved }) => id === node && isStarved) ? 'starvation' : null),
    });
    machine.programs.add(this);
    this.process = new SimulatedProcess({ plan, run }, this.clock, timeouts);
    this.host = {
      ...this.process.scheduler,
      connect: (target) => loopback.connect(this.process, target),
      awaitingReply: ANY_DELAY,
      pid: 0,
      hostname: () => name,
      randomBytes: (length) => Buffer.from(Array.from({ length }, () => random.integer(0, 255))),
      allowManyListeners: machine.allowManyListeners,
    };
  }

  /** Keeps the program busy, so that it reads nothing. Then `next` runs before all that has become due. */
  compute(durationMs: number, next: () => void): void {
    const backlog = [next];
    this.backlog = backlog;
    this.machine.queue.after(durationMs, () => {
      this.backlog = null;
      this.computedMs = this.machine.queue.nowMs;
      for (const action of backlog) this.process.plan(0, action);
    });
  }

  end(): void {
    this.isOver = true;
    this.machine.programs.delete(this);
    this.process.closeLinks();
  }

  /** Reports an error of the shipped code. */
  readonly failed = (error: unknown): void => {
    const message = `${this.name} failed with an internal error: ${String(error)}`;
    this.machine.violated(
      error instanceof ViolationError ? error : new ViolationError('no internal errors', message),
    );
  };

  private run(action: () => void): void {
    if (this.isOver) return;
    try {
      if (this.backlog === null) action();
      else this.backlog.push(action);
    } catch (error) {
      this.failed(error);
    }
  }
}
