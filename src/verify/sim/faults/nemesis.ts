/** Injects the faults of a plan: begins each one when it is due, and ends it later. */

import { UserError } from '../../../base/errors/user-error.js';
import { normalSelector, resolveSelector, type SelectorContext } from '../../../cluster/api/selectors.js';
import { planStep, type StepPlan } from '../../../contracts/faults/plan-fault.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { shardIds } from '../../../contracts/shards/slots.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import { votersOf } from '../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { PlannedFault } from '../plan.js';
import type { EventQueue } from '../world/event-queue.js';
import type { Network } from '../world/network.js';
import type { RandomStreams } from '../world/random-streams.js';
import { leaderAmong, newestLogOf, replicaOf } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { Operator } from './operator.js';
import { beginRules, EXECUTORS, type Executor, type FaultContext } from './simulated-executor.js';
import { executorOf } from './variants.js';

/**
 * A fault that targets a new leader strikes at once or within this time: before, while or after followers
 * learn of the election.
 */
const AFTER_ELECTION_MS_MAX = 30;
/** The events of a shard that are steps of a move. */
const MOVE_STEPS: readonly ReplicaEvent['type'][] = [
  'configurationChanged',
  'configurationCommitted',
  'snapshotInstalled',
  'recoveryEnded',
  'transferStarted',
];
/** A fault strikes within one of these times after such a step. The longest reaches the deletion of a replica, which waits for a tick. */
const AFTER_MOVE_STEP_MS: readonly number[] = [0, 5, 30, 250];
/** A node that a fault has ended starts this long after the fault. */
const RESTART_MS = 1;
const POLL_MS = 1;

export interface NemesisPorts extends Pick<FaultContext, 'engine' | 'proxy' | 'recoveryBegins'> {
  readonly nodes: readonly SimulatedNode[];
  /** Whether a power failure strikes all nodes, whichever the plan names. */
  readonly sharesPower: boolean;
  readonly network: Network;
  readonly operator: Operator;
  readonly queue: EventQueue;
  readonly random: RandomStreams;
  /** All faults end by this time. */
  readonly durationMs: number;
  notify(phase: 'begins' | 'ends', fault: PlannedFault, struck: readonly NodeId[]): void;
}

export class Nemesis {
  /** A fault is being prepared. Virtual time must stand still until this resolves. */
  planning: Promise<void> | null = null;
  /** The planned faults that have begun, with at least one node of the cluster to strike. */
  readonly struck = new Set<PlannedFault>();
  private readonly awaitingElection: PlannedFault[] = [];
  /** With the number of steps that each still lets pass. */
  private readonly awaitingMove = new Map<PlannedFault, number>();
  private readonly schedule: readonly PlannedFault[];
  /** Each ends the rules in one slot. */
  private readonly slots = new Map<string, () => void>();

  constructor(
    faults: readonly PlannedFault[],
    private readonly ports: NemesisPorts,
  ) {
    this.schedule = faults.filter(({ words }) => words !== undefined);
    for (const fault of faults)
      if (fault.words === undefined) ports.queue.after(fault.atMs, () => this.due(fault));
    if (this.schedule.length > 0) ports.queue.after(0, () => this.startSchedule());
  }

  /** Must be called for each event of a node. */
  recorded(node: SimulatedNode, event: ReplicaEvent): void {
    if (event.type === 'roleChanged' && event.to === 'leader') this.elected(node);
    else if (event.shard !== undefined && MOVE_STEPS.includes(event.type)) this.moved(node);
  }

  private moved(node: SimulatedNode): void {
    for (const [fault, left] of this.awaitingMove) {
      this.awaitingMove.set(fault, left - 1);
      if (left > 0) continue;
      this.awaitingMove.delete(fault);
      const random = this.ports.random.of(`${fault.name} at ${fault.atMs}`);
      this.ports.queue.after(random.between(0, random.pick(AFTER_MOVE_STEP_MS)), () =>
        this.strike(fault, [node]),
      );
    }
  }

  private elected(node: SimulatedNode): void {
    const { queue } = this.ports;
    for (const fault of this.awaitingElection.splice(0)) {
      const random = this.ports.random.of(`${fault.name} at ${fault.atMs}`);
      const delayMs = random.chance(0.5) ? 0 : random.between(0, AFTER_ELECTION_MS_MAX);
      queue.after(delayMs, () => this.strike(fault, [node]));
    }
  }

  /** A real cluster is ready when its schedule starts. If the first step was due before that, all are late alike. */
  private startSchedule(): void {
    const { engine, nodes, proxy, queue } = this.ports;
    const isJoining = nodes.some((node) => node.id === proxy && !node.hasJoined);
    const isStarting = nodes.some(({ isDeployed, replica }) => isDeployed && replica === null);
    const isElecting = nodes[0]?.groups.some((shard) => leaderAmong(nodes, shard) === undefined);
    if (isJoining || (ENGINES[engine].hasLeader ? isElecting : isStarting)) {
      queue.after(POLL_MS, () => this.startSchedule());
      return;
    }
    const lateMs = Math.max(0, queue.nowMs - (this.schedule[0]?.atMs ?? 0));
    for (const fault of this.schedule) {
      queue.at(Math.max(queue.nowMs, fault.atMs + lateMs), () => this.standStill(() => this.takeStep(fault)));
    }
  }

  private readonly standStill = (work: () => Promise<void>): void => {
    this.planning = work().then(() => {
      this.planning = null;
    });
  };

  private due(fault: PlannedFault): void {
    const { nodes } = this.ports;
    const { target } = fault;
    // The time picks the group, so that a plan without the other faults strikes the same one.
    const groups = nodes[0]?.groups ?? [];
    const leader = leaderAmong(nodes, groups[Math.floor(fault.atMs) % groups.length]);
    if (target === 'new leader') this.awaitingElection.push(fault);
    else if (target === 'moving replica') this.awaitingMove.set(fault, fault.amount);
    else
      this.strike(
        fault,
        nodes.filter((node) => (target === 'leader' ? node === leader : target.includes(node.id))),
      );
  }

  private strike(fault: PlannedFault, struck: readonly SimulatedNode[]): void {
    const execute = executorOf(fault.name);
    const isInTime = this.ports.queue.nowMs < this.ports.durationMs;
    if (isInTime && struck.some(({ isDeployed }) => isDeployed)) this.struck.add(fault);
    if (execute !== undefined && struck.length > 0) this.begin(fault, struck, execute);
  }

  /** As on a real cluster, a step that is not possible is reported and skipped. */
  private async takeStep(fault: PlannedFault): Promise<void> {
    const { engine, nodes, notify, operator, proxy, queue, random } = this.ports;
    const deployed = nodes.filter(({ isDeployed }) => isDeployed);
    const members = deployed.map(({ id }) => id);
    const voters = members.filter((id) => id !== proxy);
    const running = nodes
      .filter(({ id, isPaused, replica }) => replica !== null && !isPaused && id !== proxy)
      .map(({ id }) => id);
    const leader = leaderAmong(nodes.filter(({ isPaused }) => !isPaused))?.id ?? null;
    const cluster = {
      cluster: '',
      engine,
      members,
      voters,
      proxy,
      leader,
      shards: this.shards,
      random: random.of('selectors').next,
    };
    const resolve = async (typed: string): Promise<readonly string[]> => {
      const selector = normalSelector(typed, members, proxy, operator.zonesOf(deployed));
      const eligible = selector === 'random' && running.length > 0 ? running : voters;
      return resolveSelector(selector, { ...cluster, eligible });
    };
    const step = await planStep(fault.words ?? [], { members, proxy, resolve }).catch((error: unknown) => {
      if (!(error instanceof UserError)) throw error;
      notify('begins', { ...fault, untilMs: queue.nowMs, refusal: error.message }, []);
    });
    if (step !== undefined) this.beginStep(fault, step);
  }

  /** For selectors. */
  private get shards(): SelectorContext['shards'] {
    const { nodes } = this.ports;
    const running = nodes.filter(({ isPaused }) => !isPaused);
    return shardIds(nodes[0]?.sharding?.shards ?? 0).map((shard) => {
      const newest = newestLogOf(
        nodes.flatMap(({ lastReplica }) => replicaOf(lastReplica, shard)?.core ?? []),
      );
      const replicas = newest === undefined ? [] : votersOf(newest.configuration);
      return { leader: leaderAmong(running, shard)?.id ?? null, replicas };
    });
  }

  private beginStep(fault: PlannedFault, step: StepPlan): void {
    const { nodes, queue } = this.ports;
    if ('action' in step) {
      const struck = nodes.filter(({ id }) => step.nodes.includes(id));
      this.begin({ ...fault, amount: step.delayMs ?? 0 }, struck, EXECUTORS[step.action]);
      return;
    }
    const struck = nodes.filter(({ id }) => (step.parts.get(id) ?? []).length > 0);
    this.slots.get(step.slot)?.();
    this.slots.set(
      step.slot,
      this.begin(fault, struck, (context) => beginRules(context, step.parts)),
    );
    if (step.kind.process !== 'ends') return;
    for (const node of struck) queue.after(fault.untilMs - fault.atMs + RESTART_MS, () => node.start());
  }

  /** Returns a function that ends the fault before its time. */
  private begin(planned: PlannedFault, named: readonly SimulatedNode[], execute: Executor): () => void {
    const { queue, durationMs, nodes, notify, sharesPower } = this.ports;
    const struck = sharesPower && planned.name === 'power-loss' ? nodes : named;
    const atMs = queue.nowMs;
    const untilMs = Math.min(durationMs, atMs + planned.untilMs - planned.atMs);
    if (atMs >= durationMs) return () => {};
    const fault = { ...planned, atMs, untilMs };
    const names = struck.map((node) => node.id);
    notify('begins', fault, names);
    const undo = execute(
      {
        ...this.ports,
        struck,
        lengthMs: untilMs - atMs,
        heal: () => this.heal(),
        standStill: this.standStill,
      },
      fault.amount,
    );
    let isOver = false;
    const end = (): void => {
      if (isOver) return;
      isOver = true;
      notify('ends', fault, names);
      undo();
    };
    queue.after(untilMs - queue.nowMs, end);
    return end;
  }

  private heal(): void {
    for (const end of this.slots.values()) end();
  }
}
