/**
 * Clients that give their writes ids, and ask another node about one that has no reply, as conclave's own client does. Each increments a
 * counter of its own, so the next reply shows a write that was done twice, or done although the client was told that it never would be.
 */
import type { Random } from '../../../base/random/random.js';
import { ErrorReply, isError, type Reply } from '../../../base/resp/reply.js';
import type { Answer } from '../../../server/replica/contract/engine.js';
import { type SingleCommand, singleCommand } from '../../../server/store/command.js';
import { outcomeIn } from '../../../server/store/receipts/receipts.js';
import type { Plan } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { ClientPorts } from './clients.js';
import { keyPrefixesOf } from './key-prefixes.js';

const PAUSE_MS_MAX = 300;
/** Some clients ask while their write is still on its way. */
const SILENCE_MS: readonly number[] = [2, 30, 500];
const INQUIRIES_MAX = 4;
/** After so many writes on average, a client ends, and a new one takes over its counter. */
const WRITES_PER_CLIENT = 4;
const SCRIPT = "return redis.call('INCR', KEYS[1])";
const MICROSECONDS_PER_MILLISECOND = 1000;

interface Counter {
  readonly name: string;
  readonly key: string;
  readonly random: Random;
  sender: number;
  /** The newest value that a reply has shown. */
  value: number;
  /** The writes of unknown outcome that no reply has accounted for. */
  unknown: number;
}

export class InquiringClients {
  private senders = 0;
  private isStopped = false;

  constructor(
    private readonly plan: Plan,
    private readonly ports: ClientPorts,
  ) {
    for (let number = 1; number <= (plan.inquirers ?? 0); number += 1) {
      const name = `i${number}`;
      const random = ports.random.of(name);
      const key = `${random.pick(keyPrefixesOf(plan))}once:${name}`;
      this.pause({ name, key, random, sender: 0, value: 0, unknown: 0 });
    }
  }

  stop(): void {
    this.isStopped = true;
  }

  private pause(counter: Counter): void {
    this.ports.queue.after(counter.random.between(1, PAUSE_MS_MAX), () => {
      if (!this.isStopped) this.write(counter);
    });
  }

  private write(counter: Counter): void {
    const { key, name, random } = counter;
    const { nodes, observer, queue } = this.ports;
    if (counter.sender === 0 || random.chance(1 / WRITES_PER_CLIENT)) {
      this.senders += 1;
      counter.sender = this.senders;
    }
    const number = Math.floor(queue.nowMs * MICROSECONDS_PER_MILLISECOND);
    const words = random.chance(0.5) ? ['INCR', key] : ['EVAL', SCRIPT, '1', key];
    const command = { ...singleCommand(words), id: { sender: counter.sender, number, firstOpen: number } };
    const end = (reply: Reply): void => {
      observer.completed(name, { kind: 'single', words }, reply);
      this.judge(counter, reply);
      this.pause(counter);
    };
    const node = random.pick(nodes);
    observer.invoked(name, node.id, { kind: 'single', words });
    this.send(node, command, random.pick(SILENCE_MS), (reply) => {
      if (reply === null || isError(reply, 'UNKNOWNOUTCOME'))
        this.inquire(counter, command, INQUIRIES_MAX, end);
      else end(reply);
    });
  }

  /** `end` gets null if the outcome stays unknown. */
  private inquire(counter: Counter, write: SingleCommand, left: number, end: Answer): void {
    const node = counter.random.pick(this.ports.nodes);
    this.send(node, { ...write, isInquiry: true }, this.plan.requestTimeoutMs, (reply) => {
      if (reply !== null && !(reply instanceof ErrorReply)) end(outcomeIn(reply));
      else if (left > 1 && !this.isStopped) this.inquire(counter, write, left - 1, end);
      else end(null);
    });
  }

  /** A paused node takes the command when it resumes. `answer` gets null after `silenceMs` without a reply. */
  private send(node: SimulatedNode, command: SingleCommand, silenceMs: number, answer: Answer): void {
    let isOver = false;
    const end = (reply: Reply): void => {
      if (isOver) return;
      isOver = true;
      answer(reply);
    };
    node.plan(0, () => node.frontEnd?.write(command, (reply) => this.ports.queue.after(0, () => end(reply))));
    this.ports.queue.after(node.replica === null ? 1 : silenceMs, () => end(null));
  }

  private judge(counter: Counter, reply: Reply): void {
    if (reply === null || isError(reply, 'UNKNOWNOUTCOME')) counter.unknown += 1;
    if (typeof reply !== 'number') return;
    const others = reply - counter.value - 1;
    if (others < 0 || others > counter.unknown) {
      const message = `${counter.key} went from ${counter.value} to ${reply} with one write, and ${counter.unknown} of unknown outcome`;
      this.ports.violated(new ViolationError('writes happen once', message));
    }
    counter.unknown -= others;
    counter.value = reply;
  }
}
