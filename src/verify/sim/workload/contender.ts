/**
 * A client that takes locks again and again. It stalls for longer than its lease, and then goes on as if it had not. It
 * gives up on calls, which may still arrive later, and it vanishes while it holds or waits.
 */
import type { Random } from '../../../base/random/random.js';
import { ErrorReply, isError, type Reply } from '../../../base/resp/reply.js';
import type { HistoryCommand } from '../../check/history.js';
import { single } from '../../workload/operation-log.js';
import type { SimulatedNode } from '../world/simulated-node.js';
import type { LockJudge } from './lock-judge.js';

const STALL_CHANCE = 0.1;
const VANISH_CHANCE = 0.1;
const TRY_CHANCE = 0.2;
const RELEASE_CHANCE = 0.25;
const FENCE_CHANCE = 0.4;
const SWITCH_CHANCE = 0.05;
const LEADER_CHANCE = 0.6;

export interface ContenderPorts {
  readonly nodes: readonly SimulatedNode[];
  readonly random: Random;
  readonly ttlMs: number;
  readonly hasTransactions: boolean;
  nowMs(): number;
  /** Does nothing once the clients have stopped. */
  after(delayMs: number, action: () => void): void;
  /** Calls `done` once: without a reply if the client has given up. */
  call(
    client: string,
    node: SimulatedNode,
    command: HistoryCommand,
    patienceMs: number,
    done: (reply?: Reply) => void,
  ): void;
}

export class Contender {
  private attempts = 0;
  private node: SimulatedNode | null = null;

  constructor(
    private readonly name: string,
    private readonly judge: LockJudge,
    private readonly ports: ContenderPorts,
  ) {}

  readonly begin = (): void =>
    this.pause(() => {
      this.attempts += 1;
      this.judge.begin(this.owner);
      this.acquire();
    });

  private get owner(): string {
    return `${this.name}.${this.attempts}`;
  }

  private acquire(): void {
    const { judge, owner, ports } = this;
    const waits = !ports.random.chance(TRY_CHANCE);
    const options = waits ? ['WAIT', String(Math.floor(ports.ttlMs / 3))] : [];
    this.call(
      single('LOCK', 'ACQUIRE', judge.name, owner, String(ports.ttlMs), ...options),
      (reply, sentMs) => {
        if (typeof reply === 'number') {
          judge.granted(owner, reply, sentMs);
          this.hold(reply);
          return;
        }
        if (reply === null && waits) judge.queued(owner, sentMs);
        if (ports.random.chance(VANISH_CHANCE)) this.leave();
        else this.pause(() => this.acquire());
      },
    );
  }

  private hold(token: number): void {
    const { random } = this.ports;
    this.pause(() => {
      if (random.chance(RELEASE_CHANCE)) this.leave();
      else if (random.chance(FENCE_CHANCE)) this.fence(token);
      else this.renew(token);
    });
  }

  private renew(token: number): void {
    const { judge, owner } = this;
    this.call(single('LOCK', 'RENEW', judge.name, owner), (reply, sentMs) => {
      if (typeof reply === 'number') judge.granted(owner, reply, sentMs);
      this.goOn(token, reply);
    });
  }

  /** The counter behind the fence shows the order of the writes. */
  private fence(token: number): void {
    const { judge, owner } = this;
    const fence = ['FENCE', judge.name, String(token)];
    const command: HistoryCommand = this.ports.hasTransactions
      ? { kind: 'transaction', commands: [fence, ['INCR', `fenced:${judge.name}`]] }
      : single(...fence);
    this.call(command, (reply, sentMs) => {
      if (reply !== undefined && !(reply instanceof ErrorReply))
        judge.passedFence(owner, token, sentMs, Array.isArray(reply) ? Number(reply[1]) : null);
      this.goOn(token, reply);
    });
  }

  private goOn(token: number, reply: Reply = null): void {
    if (isError(reply, 'LOCKLOST') || isError(reply, 'FENCED')) {
      this.judge.denied(this.owner, token);
      this.leave();
    } else this.hold(token);
  }

  private leave(): void {
    const { judge, owner } = this;
    if (this.ports.random.chance(VANISH_CHANCE)) this.begin();
    else {
      judge.releasing(owner);
      this.call(single('LOCK', 'RELEASE', judge.name, owner), this.begin);
    }
  }

  private pause(action: () => void): void {
    const { random, ttlMs } = this.ports;
    const isStalled = random.chance(STALL_CHANCE);
    this.ports.after(isStalled ? random.between(ttlMs, 3 * ttlMs) : random.between(0, ttlMs / 3), action);
  }

  /** A node that is paused still accepts connections, and may still be known as the leader. */
  private chooseNode(): SimulatedNode {
    const { nodes, random } = this.ports;
    const leaders = nodes.filter(({ raft }) => raft?.core.role === 'leader');
    if (leaders.length > 0 && random.chance(LEADER_CHANCE)) return random.pick(leaders);
    const running = nodes.filter(({ replica }) => replica !== null);
    return random.pick(running.length > 0 ? running : nodes);
  }

  private call(command: HistoryCommand, done: (reply: Reply | undefined, sentMs: number) => void): void {
    const { random, ttlMs } = this.ports;
    const node = this.node?.replica ? this.node : this.chooseNode();
    const sentMs = this.ports.nowMs();
    this.ports.call(this.owner, node, command, random.pick([ttlMs / 2, ttlMs, 4 * ttlMs]), (reply) => {
      const hasFailed = reply === undefined || reply instanceof ErrorReply;
      this.node = hasFailed || random.chance(SWITCH_CHANCE) ? null : node;
      done(reply, sentMs);
    });
  }
}
