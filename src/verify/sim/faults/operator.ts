/**
 * The operator of a simulated cluster, who changes its members step by step. Asks a node that seems to lead, and tries
 * again after errors and crashes, until the goal is reached or it is time to give up.
 */

import type { Random } from '../../../base/random/random.js';
import { OK } from '../../../base/resp/reply.js';
import { smallestZone, type ZoneMembers } from '../../../contracts/zones/zones.js';
import { enterChange, type MemberChange } from '../../../protocols/consensus/member-change.js';
import { isQuorum, membersOf } from '../../../protocols/consensus/quorum.js';
import type { Configuration, NodeId } from '../../../protocols/consensus/types.js';
import { ViolationError } from '../violation.js';
import type { ClientObserver } from '../workload/clients.js';
import type { EventQueue } from '../world/event-queue.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import { addressOf, commandOf, type MembershipGoal, nextChange } from './membership-goal.js';
import { hasSpareVoter } from './survival.js';

const NAME = 'operator';
const LATENCY_MS_MAX = 0.5;
const PAUSE_MS_MAX = 200;
/** After this time without an answer, the node has probably crashed. */
const PATIENCE_MS = 1_000;
/** How long a removed node may keep running. */
const FORMER_MS_MAX = 4_000;
/** The founders have read their disks by then. */
const STARTED_MS = 100;
const WEIGHTS: readonly number[] = [0.5, 1, 1, 3];

export interface OperatorPorts {
  readonly nodes: readonly SimulatedNode[];
  readonly queue: EventQueue;
  readonly random: Random;
  /** No change begins after this time. */
  readonly durationMs: number;
  readonly observer: ClientObserver;
  /** It stays a learner, whatever the goal. */
  readonly proxy: NodeId | undefined;
  zonesOf(members: readonly NodeId[]): ZoneMembers;
}

export class Operator {
  /** The nodes that were members, or have been chosen to join. */
  private readonly used = new Set<SimulatedNode>();
  private readonly removed = new Set<SimulatedNode>();
  private wanted: readonly SimulatedNode[] | null = null;
  private giveUp = (): void => {};

  constructor(private readonly ports: OperatorPorts) {}

  /** As `up` does under `keep-connections`. */
  addProxy(): void {
    const { durationMs, queue } = this.ports;
    queue.after(STARTED_MS, () => {
      queue.at(Math.max(durationMs, queue.nowMs), this.pursue({ voters: [], leaving: 'kept' }));
    });
  }

  /** Whether the removal of the node was confirmed. It may still be running. */
  hasRemoved(node: SimulatedNode): boolean {
    return this.removed.has(node);
  }

  zonesOf(nodes: readonly SimulatedNode[]): ZoneMembers {
    return this.ports.zonesOf(nodes.map(({ id }) => id));
  }

  /** Undefined for the proxy, and without zones. */
  private zoneOf(id: NodeId): string | undefined {
    return [...this.ports.zonesOf([id])].find(([, nodes]) => nodes.length > 0)?.[0];
  }

  /** Removes members and adds spare nodes, on top of earlier calls. Returns the new nodes. */
  exchange(leaving: readonly SimulatedNode[], joiningCount: number): readonly SimulatedNode[] {
    const { durationMs, proxy, queue } = this.ports;
    const nodes = this.ports.nodes.filter(({ id }) => id !== proxy);
    const members = this.wanted ?? nodes.filter(({ isDeployed }) => isDeployed);
    for (const node of members) this.used.add(node);
    const spares = new Set(nodes.filter((node) => !this.used.has(node)));
    const joining = Array.from({ length: joiningCount }, (_, at) => leaving[at]).flatMap((former) => {
      // As in a real cluster, a node takes the zone of the one that it replaces, or else the smallest one.
      const zone = former === undefined ? smallestZone(this.zonesOf(members)) : this.zoneOf(former.id);
      const spare = [...spares].find(({ id }) => this.zoneOf(id) === zone);
      return spare !== undefined && spares.delete(spare) ? spare : [];
    });
    const wanted = [...members.filter((node) => !leaving.includes(node)), ...joining];
    if (wanted.length === 0 || queue.nowMs + LATENCY_MS_MAX >= durationMs) return [];
    this.wanted = wanted;
    this.giveUp();
    this.giveUp = this.pursue({ voters: wanted.map(({ id }) => id), leaving: 'removed and stopped' });
    queue.at(durationMs, this.giveUp);
    return joining;
  }

  /** Returns a function that gives up. Until then, the goal is checked repeatedly, because a change may be lost. */
  pursue(goal: MembershipGoal): () => void {
    const { queue, random } = this.ports;
    let isOver = false;
    const takeStep = (): void => {
      if (isOver) return;
      let isDone = false;
      const done = (): void => {
        if (!isDone) queue.after(random.between(0, PAUSE_MS_MAX), takeStep);
        isDone = true;
      };
      queue.after(PATIENCE_MS, done);
      const node = this.seemsToLead();
      node?.plan(random.between(0, LATENCY_MS_MAX), () => this.ask(node, goal, done));
    };
    takeStep();
    return () => {
      isOver = true;
    };
  }

  /** A former leader may still believe that it leads. Without any leader, all members are asked at random. */
  private seemsToLead(): SimulatedNode | undefined {
    const { nodes, random } = this.ports;
    const running = nodes.filter(({ isPaused, replica }) => replica !== null && !isPaused);
    const leaders = running.filter(({ raft }) => raft?.core.role === 'leader');
    const candidates = leaders.length > 0 ? leaders : running;
    return candidates.length === 0 ? undefined : random.pick(candidates);
  }

  /** Asks `node` for the next change on the way to the goal, if there is one. */
  private ask(node: SimulatedNode, goal: MembershipGoal, done: () => void): void {
    const { observer } = this.ports;
    const engine = node.replica?.engine;
    const change =
      engine === undefined
        ? null
        : this.withWeights(nextChange(engine.configuration, goal, this.ports.proxy), node);
    if (
      engine === undefined ||
      change === null ||
      this.needsDamaged(enterChange(engine.configuration, change))
    ) {
      done();
      return;
    }
    const command = commandOf(change);
    for (const each of this.named(change.add.map(({ id }) => id))) each.deploy();
    observer.invoked(NAME, node.id, command);
    const add = change.add.map(({ id }) => addressOf(id, this.zoneOf(id)));
    engine.changeMembers?.({ ...change, add }, (reply) => {
      observer.completed(NAME, command, reply);
      if (reply === OK) this.confirmed(change, engine.configuration, goal);
      done();
    });
  }

  private withWeights(change: MemberChange | null, { sharding }: SimulatedNode): MemberChange | null {
    if (change === null || change.add.length === 0 || sharding === undefined) return change;
    const weights = Object.fromEntries(change.add.map(({ id }) => [id, this.ports.random.pick(WEIGHTS)]));
    return { ...change, placement: { version: 0, weights } };
  }

  /**
   * Whether the members could decide nothing without a node that has lost acknowledged data. Such a node could never
   * recover, since that takes a decision of the others. The leader refuses such changes too, once it knows of the loss.
   */
  private needsDamaged(configuration: Configuration): boolean {
    const damaged = this.ports.nodes.filter(({ storage }) => storage.isDamaged).map(({ id }) => id);
    const sharding = this.ports.nodes[0]?.sharding;
    if (sharding !== undefined && damaged.length > 0 && !hasSpareVoter(configuration, sharding)) return true;
    return !isQuorum(configuration, (id) => !damaged.includes(id));
  }

  /** Throws `ViolationError` if the change is not in force. Later changes cannot undo a removal. */
  private confirmed(
    { add, remove }: MemberChange,
    configuration: Configuration,
    { leaving }: MembershipGoal,
  ): void {
    const { removed } = configuration;
    const former = [...membersOf(configuration), ...removed];
    const missing = [
      ...add.map(({ id }) => id).filter((id) => !former.includes(id)),
      ...remove.filter((id) => !removed.includes(id)),
    ];
    if (missing.length > 0) {
      const message = `the change of ${missing.join(', ')} was confirmed, but it did not happen`;
      throw new ViolationError('confirmed changes are done', message);
    }
    for (const each of this.named(remove)) {
      this.removed.add(each);
      if (leaving === 'removed and stopped') each.retire();
      else this.ports.queue.after(this.ports.random.between(0, FORMER_MS_MAX), () => each.retire());
    }
  }

  private named(ids: readonly NodeId[]): readonly SimulatedNode[] {
    return this.ports.nodes.filter(({ id }) => ids.includes(id));
  }
}
