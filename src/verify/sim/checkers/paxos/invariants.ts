/** All invariants of Paxos that hold after every step, and the class that checks them. */
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { ReplicaMessage } from '../../../../server/replica/contract/replica-message.js';
import { PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';
import type { SimulatedReplica } from '../../world/replicas.js';
import type { EngineChecker } from '../engine-checker.js';
import { acknowledgedIsDurable } from './acknowledged-is-durable.js';
import { chosenByAMajority } from './chosen-by-a-majority.js';
import { chosenStaysChosen } from './chosen-stays-chosen.js';
import type { Core, PaxosChecker, PaxosInvariant } from './invariant.js';
import { Observed } from './observed.js';
import { oneValuePerBallot } from './one-value-per-ballot.js';
import { promisesNeverGoBack } from './promises-never-go-back.js';

export const paxosInvariants: readonly PaxosInvariant[] = [
  oneValuePerBallot,
  promisesNeverGoBack,
  acknowledgedIsDurable,
  chosenByAMajority,
  chosenStaysChosen,
];

export class PaxosInvariants implements EngineChecker {
  private readonly observed = new Observed();
  private readonly checkers: readonly PaxosChecker[] = paxosInvariants.map((invariant) =>
    invariant.checker(this.observed),
  );
  /** The cores that have already taken a step. */
  private readonly known = new Map<NodeId, Core>();
  private chosen = 0;

  get committedCount(): number {
    return this.chosen;
  }

  stepped(node: NodeId, replica: SimulatedReplica): void {
    if (!(replica instanceof PaxosReplica)) return;
    const { core } = replica;
    const isNew = this.known.get(node) !== core;
    this.known.set(node, core);
    this.observed.stepped(node, core);
    for (const checker of this.checkers) {
      if (isNew) checker.started?.(node, core);
      checker.stepped?.(node, core);
    }
  }

  sent(message: ReplicaMessage, replica: SimulatedReplica): void {
    if (message.type !== 'paxos' || !(replica instanceof PaxosReplica)) return;
    const sent = message.message;
    // A proposal must be recorded before others are compared with it.
    this.observed.sent(sent, replica.core);
    for (const checker of this.checkers) checker.sent?.(sent, replica.core);
    // Every other node receives the same message, so it is counted for only one of them.
    const firstOther = replica.core.nodes.find((node) => node !== sent.from);
    if (sent.type === 'chosen' && sent.to === firstOther) this.chosen += sent.registers.length;
  }

  forget(node: NodeId): void {
    this.known.delete(node);
  }

  damaged(node: NodeId): void {
    for (const checker of this.checkers) checker.damaged?.(node);
  }
}
