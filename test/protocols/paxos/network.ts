/** Several nodes with the links between them, in one thread and without a clock. Tests trigger every step. */
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import { type MemberChange, NO_CHANGE } from '../../../src/protocols/consensus/member-change.js';
import type { Change, ChangeOutcome, Outcome } from '../../../src/protocols/paxos/effects.js';
import type { PaxosMessage } from '../../../src/protocols/paxos/messages.js';
import type { PaxosOptions } from '../../../src/protocols/paxos/options.js';
import { DEFAULTS, type MakeCore, TestNode } from './test-node.js';

/** Longer than it takes if some nodes are down. */
const CHANGE_TICKS_MAX = 150;

export class Network {
  readonly nodes = new Map<string, TestNode>();
  /** Messages in flight, oldest first. */
  queue: PaxosMessage[] = [];
  /** All messages sent, including lost ones. */
  readonly sent: PaxosMessage[] = [];
  /** Messages for which this returns true are lost. */
  loses: (message: PaxosMessage) => boolean = () => false;
  /** Messages for which this returns true stay in flight. */
  delays: (message: PaxosMessage) => boolean = () => false;
  private requests = 0;

  /** The nodes of the first configuration. */
  private readonly founders: readonly string[];

  constructor(
    size = 3,
    private readonly options: Partial<PaxosOptions> = {},
    private readonly makeCore?: MakeCore,
  ) {
    this.founders = Array.from({ length: size }, (_, place) => `n${place + 1}`);
    for (const id of this.founders) this.launch(id);
  }

  /** Starts a node with an empty disk. It is no member unless it is a founder. */
  launch(id: string): TestNode {
    const configuration = newConfiguration(this.founders);
    const node = new TestNode({ ...DEFAULTS, id, configuration, ...this.options }, this.makeCore);
    this.nodes.set(id, node);
    return node;
  }

  get all(): TestNode[] {
    return [...this.nodes.values()];
  }

  node(id: string): TestNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`no node ${id}`);
    return node;
  }

  /** Starts a request. Its outcome is available once its messages have been delivered. */
  start(id: string, key: string, change: Change<string>): number {
    this.requests += 1;
    this.node(id).request(this.requests, key, change);
    this.collect();
    return this.requests;
  }

  /** Starts a change of the members. */
  startChange(id: string, change: Partial<MemberChange>): number {
    this.requests += 1;
    this.node(id).core.changeMembers(this.requests, { ...NO_CHANGE, ...change });
    this.collect();
    return this.requests;
  }

  /** Changes the members until nothing is left to do, and returns the outcome. */
  change(id: string, change: Partial<MemberChange>): ChangeOutcome | undefined {
    const request = this.startChange(id, change);
    this.settle();
    for (let tick = 0; tick < CHANGE_TICKS_MAX && !this.node(id).changeOutcomes.has(request); tick += 1)
      this.ticks(1);
    return this.node(id).changeOutcomes.get(request);
  }

  /** What a node has accepted; null is a tombstone. */
  state(id: string, key: string): string | null | undefined {
    return this.node(id).state(key);
  }

  outcome(id: string, request: number): Outcome<string> | undefined {
    return this.node(id).outcomes.get(request);
  }

  /** Runs a request until nothing is left to do, and returns its outcome. */
  run(id: string, key: string, change: Change<string>): Outcome<string> | undefined {
    const request = this.start(id, key, change);
    this.settle();
    return this.outcome(id, request);
  }

  /** Carries out the effects of all nodes, and queues their messages unless they are lost. */
  collect(): boolean {
    let moved = false;
    for (const node of this.all) {
      if (!node.isUp || !node.core.hasEffects()) continue;
      moved = true;
      node.turn();
      for (const message of node.sent.splice(0)) {
        this.sent.push(message);
        if (!this.loses(message)) this.queue.push(message);
      }
    }
    return moved;
  }

  /** Delivers all messages in order and completes all writes, until nothing is left to do. */
  settle(): void {
    for (let round = 0; round < 10_000; round += 1) {
      let moved = this.collect();
      for (const node of this.all) while (node.isUp && node.write()) moved = true;
      moved = this.deliverAll() || moved;
      if (!moved) return;
    }
    throw new Error('the network never settles');
  }

  ticks(count: number): void {
    for (let tick = 0; tick < count; tick += 1) {
      for (const node of this.all) if (node.isUp) node.core.tick();
      this.settle();
    }
  }

  /** Runs the next step of a node's recovery that is up to its replica. Returns false if none is due. */
  recover(node: TestNode): boolean {
    const others = this.all.filter((other) => other !== node && node.core.nodes.includes(other.options.id));
    return node.isUp && node.recoverFrom(others);
  }

  /** Completes all recoveries that can be completed. */
  recoverAll(): void {
    this.ticks(3 * DEFAULTS.resendTicks);
    while (this.all.some((node) => this.recover(node))) this.settle();
  }

  /** Returns the messages of a type sent since the last call, including lost ones. */
  takeSent<Type extends PaxosMessage['type']>(type: Type): Extract<PaxosMessage, { readonly type: Type }>[] {
    const ofType = this.sent.filter(
      (message): message is Extract<PaxosMessage, { readonly type: Type }> => message.type === type,
    );
    this.sent.length = 0;
    return ofType;
  }

  private deliverAll(): boolean {
    const due = this.queue.filter((message) => !this.delays(message));
    this.queue = this.queue.filter((message) => this.delays(message));
    for (const message of due) {
      const node = this.nodes.get(message.to);
      if (node?.isUp) node.core.step(message);
    }
    return due.length > 0;
  }
}

/** Changes for tests. Their replies contain the previous state. */
export const set =
  (value: string): Change<string> =>
  (state) => ({ state: value, reply: `was ${state}` });

export const read: Change<string> = (state) => ({ state, reply: `${state}` });

export const remove: Change<string> = (state) => ({ state: null, reply: `removed ${state}` });

export const increment: Change<string> = (state) => {
  const next = `${Number(state ?? 0) + 1}`;
  return { state: next, reply: next };
};

export const compareAndSet =
  (expected: string, value: string): Change<string> =>
  (state) =>
    state === expected ? { state: value, reply: 'yes' } : { state, reply: 'no' };
