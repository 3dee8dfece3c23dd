/**
 * Real replicas on the simulator's time and disks, driven by a caller instead of a plan. Scenarios and tests extend it, and decide how a
 * replica is opened and what becomes of a message.
 */
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import { newConfiguration } from '../../../protocols/consensus/configuration.js';
import { invariant } from '../../../protocols/consensus/invariant.js';
import type { Configuration, NodeId } from '../../../protocols/consensus/types.js';
import type { Host } from '../../../server/replica/contract/host.js';
import type { ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { ViolationError } from '../violation.js';
import type { NodeClock } from './clock.js';
import { EventQueue } from './event-queue.js';
import { RandomStreams } from './random-streams.js';
import type { Sabotage, SimulatedReplica } from './replicas.js';
import { type ProcessChange, SimulatedNode } from './simulated-node.js';

/** More links than any chain of promises has between two operations of a disk. */
const PROMISE_LINKS = 32;
const WAIT_MS_MAX = 60_000;

export abstract class ScriptedCluster {
  /** None of them runs before it is deployed. */
  readonly nodes: readonly SimulatedNode[];
  protected readonly founders: Configuration;
  protected readonly queue = new EventQueue();
  private hasPromises = false;

  /** The first `founderCount` of the nodes are the voters at the start. */
  constructor(
    ids: readonly NodeId[],
    founderCount: number,
    sabotage: Sabotage = {},
    private readonly seed = 1,
  ) {
    this.founders = newConfiguration(ids.slice(0, founderCount));
    this.nodes = ids.map((id) => this.createNode(id, sabotage));
  }

  node(id: NodeId): SimulatedNode {
    const node = this.nodes.find((each) => each.id === id);
    invariant(node !== undefined, () => `there is no node ${id}`);
    return node;
  }

  /** Runs what the nodes have planned until `isDone` returns true. */
  async until(isDone: () => boolean): Promise<void> {
    const deadlineMs = this.queue.nowMs + WAIT_MS_MAX;
    for (;;) {
      for (let links = this.hasPromises ? PROMISE_LINKS : 1; links > 0; links -= 1) await null;
      this.hasPromises = false;
      if (isDone()) return;
      if (this.queue.isEmpty || this.queue.nowMs > deadlineMs)
        throw new Error('no answer within a minute of virtual time');
      this.queue.runNext();
    }
  }

  async pass(durationMs: number): Promise<void> {
    let isOver = false;
    this.queue.after(durationMs, () => {
      isOver = true;
    });
    await this.until(() => isOver);
  }

  protected abstract open(id: NodeId, host: Host, clock: NodeClock): Promise<SimulatedReplica>;

  /** Returns false if there is no connection. */
  protected abstract transmit(from: NodeId, to: NodeId, message: ReplicaMessage): boolean;

  protected recorded(_node: NodeId, _event: ReplicaEvent): void {}

  protected stepped(_node: SimulatedNode): void {}

  protected changed(_node: SimulatedNode, _change: ProcessChange): void {}

  protected violated(_node: NodeId, error: ViolationError): void {
    throw error;
  }

  private createNode(id: NodeId, sabotage: Sabotage): SimulatedNode {
    const continuePromises = (): void => {
      this.hasPromises = true;
    };
    return new SimulatedNode(
      id,
      this.founders,
      (host, clock) => {
        continuePromises();
        return this.open(id, host, clock);
      },
      {
        queue: this.queue,
        random: new RandomStreams({ seed: this.seed, sharesStreams: true }, id),
        recoversFrom: [],
        diskAnswered: continuePromises,
        send: (from, to, message) => this.transmit(from, to, message),
        record: (node, event) => this.recorded(node, event),
        stepped: (node) => this.stepped(node),
        changed: (node, change) => this.changed(node, change),
        violated: (error) => this.violated(id, error),
      },
      sabotage,
    );
  }
}
