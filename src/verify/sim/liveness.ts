/**
 * Checks liveness once all faults are over and every node runs: a write must succeed within a bound, and all
 * state machines must become equal.
 */

import { ErrorReply } from '../../base/resp/reply.js';
import { isQuorum, isVoter } from '../../protocols/consensus/quorum.js';
import type { NodeId } from '../../protocols/consensus/types.js';
import type { Clients } from './clients.js';
import type { SimulatedEngine } from './engines/engine.js';
import type { EventQueue } from './event-queue.js';
import type { SimulatedNode } from './simulated-node.js';
import { ViolationError } from './violation.js';

const LOOK_AGAIN_MS = 50;
/** Messages that were held back may arrive seconds late. */
const LATE_MESSAGES_MS = 6_000;

export class Liveness {
  private over = false;
  private written = false;
  private readonly deadlineMs: number;

  constructor(
    private readonly nodes: readonly SimulatedNode[],
    private readonly queue: EventQueue,
    private readonly clients: Clients,
    private readonly engine: SimulatedEngine,
    recoveryMs: number,
    private readonly violated: (error: ViolationError) => void,
  ) {
    this.deadlineMs = queue.nowMs + LATE_MESSAGES_MS + recoveryMs;
    this.tryWrite(0);
    this.lookAgain();
  }

  /** The cluster has recovered, or the time is up. */
  get isOver(): boolean {
    return this.over;
  }

  private tryWrite(place: number): void {
    const members = this.engine.membersAmong(this.nodes);
    const node = members[place % members.length];
    if (node === undefined || this.over) return;
    let isAnswered = false;
    this.clients.send(node, { kind: 'single', words: ['SET', 'calm', 'yes'] }, (reply) => {
      isAnswered = true;
      if (reply instanceof ErrorReply) this.tryWrite(place + 1);
      else this.written = true;
    });
    this.queue.after(this.deadlineMs / 4, () => {
      if (!isAnswered && !this.written) this.tryWrite(place + 1);
    });
  }

  private lookAgain(): void {
    this.queue.after(LOOK_AGAIN_MS, () => {
      if (this.over) return;
      // A disk operation that was in progress when the last fault ended may still fail and end its node.
      for (const node of this.nodes) node.start();
      const members = new Set([...this.engine.membersAmong(this.nodes), ...votersOfNewestLog(this.nodes)]);
      acceptHarmlessLosses([...members]);
      if (this.written && this.clients.isIdle && this.hasRecovered()) this.over = true;
      else if (this.queue.nowMs < this.deadlineMs) this.lookAgain();
      else this.tooLate();
    });
  }

  private hasRecovered(): boolean {
    try {
      return this.engine.hasRecovered(this.engine.membersAmong(this.nodes));
    } catch (error) {
      if (!(error instanceof ViolationError)) throw error;
      this.end(error);
      return false;
    }
  }

  private tooLate(): void {
    const what = this.written ? 'the nodes did not reach the same state' : 'no write succeeded';
    this.end(
      new ViolationError(
        'liveness',
        `${what} within ${Math.round(this.deadlineMs)} ms after all faults were over`,
      ),
    );
  }

  private end(error: ViolationError): void {
    this.over = true;
    this.violated(error);
  }
}

/** After all nodes have restarted, none knows which changes of the members are committed until there is a leader. */
function votersOfNewestLog(nodes: readonly SimulatedNode[]): readonly SimulatedNode[] {
  const [newest] = nodes
    .flatMap(({ raft }) => raft?.core ?? [])
    .sort((one, other) => other.lastLogTerm - one.lastLogTerm || other.lastLogIndex - one.lastLogIndex);
  return newest === undefined ? [] : nodes.filter(({ id }) => isVoter(newest.configuration, id));
}

/**
 * While one node is recovering lost data, the others need every remaining vote. If a power loss tore the logs
 * of some of them, an operator has to confirm that nothing was lost, as with `--accept-loss`.
 */
function acceptHarmlessLosses(nodes: readonly SimulatedNode[]): void {
  const lost = nodes.map(({ raft }) => raft?.core.lost ?? null);
  const hasVote = (id: NodeId): boolean => lost[nodes.findIndex((node) => node.id === id)] === null;
  const hasQuorum = nodes.every(({ raft }) => raft === null || isQuorum(raft.configuration, hasVote));
  if (hasQuorum || !lost.some((each) => each === 'tail' || each === 'disk')) return;
  nodes.forEach((node, place) => {
    if (lost[place] === 'torn' && !node.isDamaged) node.acceptLoss();
  });
}
