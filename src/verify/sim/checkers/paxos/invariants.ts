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
  private observed = new Observed();
  private checkers = checkersOf(this.observed);
  /** Checks the first process after a recovery. */
  private checkSurvivor: ((core: Core) => void) | null = null;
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
    this.checkSurvivor?.(core);
    this.checkSurvivor = null;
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

  /** The survivor must have what each intact node has accepted, as if it were that node after a restart. The other rules start afresh. */
  recovering(intact: readonly SimulatedReplica[]): boolean {
    const cores = intact.flatMap((replica) => (replica instanceof PaxosReplica ? replica.core : []));
    const ids = [...this.known].flatMap(([id, core]) => (cores.includes(core) ? id : []));
    const acceptances = this.checkers[paxosInvariants.indexOf(acknowledgedIsDurable)];
    this.checkSurvivor = (core) => {
      for (const id of ids) acceptances?.started?.(id, core);
    };
    const isWhole = [...this.known.values()].every((core) => core.isQuorum(ids));
    this.observed = new Observed();
    this.checkers = checkersOf(this.observed);
    return isWhole && this.known.size === cores[0]?.members.length;
  }
}

function checkersOf(observed: Observed): readonly PaxosChecker[] {
  return paxosInvariants.map((invariant) => invariant.checker(observed));
}
