/** Injects the faults of a plan: begins each one when it is due, and ends it later. */

import type { Random } from '../../base/random/random.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import type { EventQueue } from './event-queue.js';
import { faultKinds } from './faults/fault-kinds.js';
import type { PlannedFault } from './faults/planned-fault.js';
import type { Network } from './network.js';
import type { Operator } from './operator.js';
import type { SimulatedNode } from './simulated-node.js';

/**
 * A fault that targets a new leader strikes at once or within this time: before, while or after followers
 * learn of the election.
 */
const AFTER_ELECTION_MS_MAX = 30;

export interface NemesisPorts {
  readonly nodes: readonly SimulatedNode[];
  readonly network: Network;
  readonly operator: Operator;
  readonly queue: EventQueue;
  readonly random: Random;
  /** All faults end by this time. */
  readonly durationMs: number;
  notify(phase: 'begins' | 'ends', fault: PlannedFault, struck: readonly NodeId[]): void;
}

export class Nemesis {
  private readonly awaitingElection: PlannedFault[] = [];

  constructor(
    faults: readonly PlannedFault[],
    private readonly ports: NemesisPorts,
  ) {
    for (const fault of faults) ports.queue.after(fault.atMs, () => this.due(fault));
  }

  /** Must be called when `node` has become the leader. */
  elected(node: SimulatedNode): void {
    const { queue, random } = this.ports;
    for (const fault of this.awaitingElection.splice(0)) {
      const delayMs = random.chance(0.5) ? 0 : random.between(0, AFTER_ELECTION_MS_MAX);
      queue.after(delayMs, () => this.strike(fault, [node]));
    }
  }

  private due(fault: PlannedFault): void {
    if (fault.target === 'new leader') this.awaitingElection.push(fault);
    else this.strike(fault, this.struckBy(fault.target));
  }

  private struckBy(target: 'leader' | readonly NodeId[]): readonly SimulatedNode[] {
    const { nodes } = this.ports;
    if (target !== 'leader') return nodes.filter((node) => target.includes(node.id));
    const leaders = nodes.filter((node) => node.raft?.core.role === 'leader');
    return leaders.sort((a, b) => (b.raft?.core.term ?? 0) - (a.raft?.core.term ?? 0)).slice(0, 1);
  }

  private strike(planned: PlannedFault, struck: readonly SimulatedNode[]): void {
    const { nodes, network, operator, queue, random, durationMs, notify } = this.ports;
    const kind = faultKinds.get(planned.name);
    const atMs = queue.nowMs;
    const untilMs = Math.min(durationMs, atMs + planned.untilMs - planned.atMs);
    if (kind === undefined || struck.length === 0 || atMs >= durationMs) return;
    const fault = { ...planned, atMs, untilMs };
    const names = struck.map((node) => node.id);
    notify('begins', fault, names);
    const end = kind.begin({ struck, all: nodes, network, operator, random }, fault.amount);
    queue.after(untilMs - atMs, () => {
      notify('ends', fault, names);
      end();
    });
  }
}
