/**
 * Random runs in which messages are lost, duplicated and reordered, nodes crash and lose pending or durable
 * writes, registers are deleted and collected, and proposers compete. Every ballot must have a single value.
 */
import { expect } from 'vitest';
import type { Change } from '../../../src/protocols/paxos/effects.js';
import type { PaxosMessage } from '../../../src/protocols/paxos/messages.js';
import { checkHistory } from '../../../src/verify/check/check-history.js';
import type { Operation } from '../../../src/verify/check/history.js';
import { Generator } from '../raft/generator.js';
import { compareAndSet, increment, Network, read, remove, set } from './network.js';
import type { TestNode } from './test-node.js';

const STEPS = 1_500;

interface Started {
  readonly id: string;
  readonly request: number;
  readonly words: readonly string[];
  readonly invoked: number;
}

export class Chaos {
  protected readonly keys: readonly string[] = ['a', 'b'];
  protected readonly generator: Generator;
  protected readonly network: Network;
  protected readonly open = new Set<Started>();
  protected readonly history: Operation[] = [];
  protected readonly values = new Map<string, string>();
  protected time = 0;
  protected written = 0;
  protected seen = 0;
  protected damaged: TestNode | null = null;

  constructor(seed: number) {
    this.generator = new Generator(seed);
    const size = this.generator.pick([1, 2, 3, 3, 3, 4, 5]);
    this.network = new Network(size, {
      random: this.generator.next,
      preparesAhead: this.generator.pick([false, true, true]),
      takesTurns: this.generator.pick([false, true]),
      countersReserved: this.generator.pick([2, 10, 1000]),
      collectAfterTicks: this.generator.pick([2, 10, 10_000]),
      requestTicks: this.generator.pick([20, 100]),
      resendTicks: 3,
    });
  }

  run(): readonly Operation[] {
    for (let step = 0; step < STEPS; step += 1) {
      this.time += 1;
      this.act();
      this.network.collect();
      this.watch();
    }
    for (const { id, request, words, invoked } of this.open) this.note(id, request, words, invoked);
    return this.history;
  }

  protected act(): void {
    const { generator, network } = this;
    const node = generator.pick(network.all);
    const dice = generator.next();
    if (dice < 0.08) this.request(node.options.id);
    else if (dice < 0.25) {
      if (node.isUp) node.core.tick();
    } else if (dice < 0.45) node.write();
    else if (dice < 0.452) this.crash(node.options.id);
    else if (dice < 0.47) {
      if (!node.isUp) node.restart();
    } else if (dice < 0.472) this.damage(node);
    else if (dice < 0.5) network.recover(node);
    else this.deliver();
  }

  /** Makes a node lose its newest write, or only suspect that it did. At most one node has lost data. */
  protected damage(node: TestNode): void {
    const { network } = this;
    if (network.all.length === 1 || !node.isUp) return;
    this.crash(node.options.id);
    const isSafe = network.all.length > 2 && (this.damaged === null || !this.damaged.core.isRecovering);
    if (isSafe && this.generator.chance(0.5)) {
      node.loseLastWrite();
      this.damaged = node;
    } else node.doubt();
    node.restart();
  }

  protected deliver(): void {
    const { generator, network } = this;
    if (network.queue.length === 0) return;
    const place = generator.below(network.queue.length);
    if (network.delays(network.queue[place]!)) return;
    const [message] = generator.chance(0.03) ? [network.queue[place]] : network.queue.splice(place, 1);
    const node = network.node(message!.to);
    if (node.isUp && !generator.chance(0.05)) node.core.step(message!);
  }

  protected crash(id: string): void {
    const node = this.network.node(id);
    if (!node.isUp) return;
    node.crash();
    for (const started of [...this.open]) if (started.id === id) this.finish(started);
  }

  protected request(id: string): void {
    if (!this.network.node(id).isUp) return;
    const key = this.generator.pick(this.keys);
    const [words, change] = this.draw(key);
    const request = this.network.start(id, key, change);
    this.open.add({ id, request, words, invoked: this.time });
  }

  protected draw(key: string): [readonly string[], Change<string>] {
    this.written += 1;
    const value = `${this.written}`;
    switch (this.generator.below(5)) {
      case 0:
        return [['GET', key], read];
      case 1:
        return [['INCR', key], increment];
      case 2:
        return [['DEL', key], remove];
      case 3:
        return [['SET', key, value, 'IFEQ', '1'], compareAndSet('1', value)];
      default:
        return [['SET', key, value], set(value)];
    }
  }

  protected watch(): void {
    for (const started of [...this.open]) {
      if (this.network.outcome(started.id, started.request) !== undefined) this.finish(started);
    }
    for (; this.seen < this.network.sent.length; this.seen += 1)
      this.checkValue(this.network.sent[this.seen]!);
  }

  protected checkValue(message: PaxosMessage): void {
    if (message.type !== 'accept') return;
    const { ballot, key, value } = message;
    const name = `${key} ${ballot.counter} ${ballot.nodeId}`;
    const text = JSON.stringify(value);
    const earlier = this.values.get(name) ?? text;
    if (earlier !== text) expect.fail(`ballot ${name} has the values ${earlier} and ${text}`);
    this.values.set(name, text);
  }

  protected finish(started: Started): void {
    this.open.delete(started);
    this.note(started.id, started.request, started.words, started.invoked);
  }

  protected note(id: string, request: number, words: readonly string[], invoked: number): void {
    const outcome = this.network.outcome(id, request);
    if (outcome?.type === 'refused') return;
    const isKnown = outcome?.type === 'chosen';
    const response = isKnown ? replyOf(words, outcome.reply) : null;
    this.history.push({
      client: `c${request}`,
      command: { kind: 'single', words },
      invoked,
      completed: isKnown ? this.time : null,
      response,
    });
  }
}

/** The responses to clients must be linearizable. */
export function expectLinearizable(history: readonly Operation[]): void {
  const bounds = { stepsMax: 200_000, memoryBytesMax: 500_000_000, timeMs: 1e9, elapsedMs: () => 0 };
  expect(checkHistory(history, bounds).verdict).not.toBe('Illegal');
  expect(history.length).toBeGreaterThan(0);
}

/** Converts the reply of a change to the response of the command. */
function replyOf(words: readonly string[], reply: string): Operation['response'] {
  if (words[0] === 'GET') return reply === 'null' ? null : reply;
  if (words[0] === 'INCR') return Number(reply);
  if (words[0] === 'DEL') return reply === 'removed null' ? 0 : 1;
  if (words.length === 3) return 'OK';
  return reply === 'yes' ? 'OK' : null;
}
