/**
 * The clients of a run: each session sends requests to one node at a time and records the replies. Requests
 * without a reply, or with an unknown outcome, stay open in the history.
 */

import { ErrorReply, isError, type Reply } from '../../../base/resp/reply.js';
import type { HistoryCommand, Operation } from '../../check/history.js';
import { plainReply } from '../../workload/plain-reply.js';
import { OperationSource, type Workload } from '../../workload/workload.js';
import type { Period } from '../plan.js';
import type { ViolationError } from '../violation.js';
import type { EventQueue } from '../world/event-queue.js';
import type { RandomStreams } from '../world/random-streams.js';
import type { Sabotage } from '../world/replicas.js';
import type { SimulatedNode } from '../world/simulated-node.js';

const LATENCY_MS_MAX = 0.5;

export interface ClientObserver {
  invoked(client: string, node: string, command: HistoryCommand): void;
  /** `null`: the request timed out, and its outcome is unknown. */
  completed(client: string, command: HistoryCommand, reply: Reply | null): void;
}

/** What a run gives to the clients that check their own replies. */
export interface ClientPorts {
  readonly nodes: readonly SimulatedNode[];
  readonly queue: EventQueue;
  readonly random: RandomStreams;
  readonly clients: Pick<Clients, 'send'>;
  readonly observer: ClientObserver;
  readonly sabotage: Sabotage;
  violated(error: ViolationError): void;
}

/** A sequence of clients, each connected to one node at a time. */
interface Session {
  readonly name: string;
  readonly random: RandomStreams;
  readonly isReader: boolean;
  readonly pauseMsMax: number;
  generation: number;
  node: SimulatedNode | null;
  connectedMs: number;
  /** Counts the pauses, so a pause that was cut short does not end twice. */
  pauses: number;
  isPausing: boolean;
}

/**
 * For this long after the start of a fault, clients make only short pauses, because that is when bugs show.
 */
const HURRY_MS = 300;
const HURRIED_PAUSE_MS_MAX = 30;

/** The probability that a session switches nodes after a reply, and after an error or timeout. */
const SWITCH_CHANCE = 0.02;
const SWITCH_CHANCE_AFTER_FAILURE = 0.5;

/** One request that has not been answered yet. */
interface Pending {
  readonly client: string;
  readonly source: OperationSource;
  readonly command: HistoryCommand;
  readonly invoked: number;
  process?: object;
  isOver: boolean;
}

interface SentRequest {
  readonly command: HistoryCommand;
  answered(reply: Reply, process: object): void;
}

export class Clients {
  /** The operations in the order in which they finished, without those that certainly had no effect. */
  readonly history: Operation[] = [];
  /** Stands for the process that has answered each of them. */
  readonly processes = new WeakMap<Operation, object>();
  private readonly sources: readonly OperationSource[];
  private readonly sessions: readonly Session[];
  private hurryUntilMs = 0;
  private stopped = false;
  private open = 0;

  constructor(
    private readonly workload: Workload,
    /** Longer than a node's own timeout: every write without a reply makes the history harder to check. */
    private readonly writerPatienceMs: number,
    private readonly nodes: readonly SimulatedNode[],
    private readonly queue: EventQueue,
    private readonly random: RandomStreams,
    private readonly observer: ClientObserver,
    /** The workload runs on a set of keys for each of these. */
    prefixes: readonly string[] = [''],
    private readonly quietTimes: readonly Period[] = [],
  ) {
    this.sources = prefixes.map((prefix) => new OperationSource(workload, random, prefix));
    this.sessions = createSessions(workload, random);
    for (const session of this.sessions) this.pause(session);
  }

  /** Shortens all pauses, because a fault has just begun. */
  hurry(): void {
    this.hurryUntilMs = this.queue.nowMs + HURRY_MS;
    for (const session of this.sessions) if (session.isPausing) this.pause(session);
  }

  /** Sends no more requests. */
  stop(): void {
    this.stopped = true;
  }

  get isIdle(): boolean {
    return this.open === 0;
  }

  /** Sends one request to `node`. Calls `answered` at most once, and never if the process crashes. */
  send(
    node: SimulatedNode,
    command: HistoryCommand,
    answered: (reply: Reply) => void,
    sender = 'final checks',
  ): void {
    this.sendTogether(node, [{ command, answered: (reply) => answered(reply) }], this.random.of(sender));
  }

  private pause(session: Session): void {
    const isHurried = this.queue.nowMs < this.hurryUntilMs;
    const pauseMsMax = isHurried ? Math.min(HURRIED_PAUSE_MS_MAX, session.pauseMsMax) : session.pauseMsMax;
    session.pauses += 1;
    session.isPausing = true;
    const { pauses } = session;
    this.queue.after(session.random.of('pauses').between(0, pauseMsMax), () => {
      if (!this.stopped && session.pauses === pauses) this.request(session);
    });
  }

  private request(session: Session): void {
    const { nowMs } = this.queue;
    const quiet = this.quietTimes.find(({ atMs, untilMs }) => atMs <= nowMs && nowMs < untilMs);
    if (quiet !== undefined) {
      session.isPausing = false;
      this.queue.at(quiet.untilMs, () => this.pause(session));
      return;
    }
    const node = this.connect(session);
    if (node === null) {
      this.pause(session);
      return;
    }
    session.isPausing = false;
    const { pipelineMax } = this.workload;
    const count =
      pipelineMax === undefined || session.isReader
        ? 1
        : session.random.of('pipelines').integer(1, pipelineMax);
    const { connectedMs, generation, name } = session;
    let left = count;
    // The operations of a pipeline overlap, so each has a client of its own in the history.
    const requests = Array.from({ length: count }, (_, place) => {
      const { command, source } = this.drawOperation(session);
      const client = `${name}.${generation}${place === 0 ? '' : `+${place}`}`;
      const pending: Pending = { client, source, command, invoked: this.queue.nowMs, isOver: false };
      const end = (reply?: Reply): void => {
        if (pending.isOver) return;
        this.finish(pending, reply);
        this.answered(session, reply ?? null);
        left -= 1;
        if (left === 0) this.pause(session);
      };
      this.open += 1;
      this.observer.invoked(client, node.id, command);
      const answered = (reply: Reply, process: object): void => {
        pending.process = process;
        node.faults.passReply(connectedMs, () => end(reply));
      };
      return { command, answered, end };
    });
    node.faults.passRequest(() => this.sendTogether(node, requests, session.random));
    const patienceMs = session.isReader ? this.workload.readerPatienceMs : this.writerPatienceMs;
    for (const { end } of requests) this.queue.after(patienceMs, () => end());
  }

  private sendTogether(node: SimulatedNode, requests: readonly SentRequest[], random: RandomStreams): void {
    node.plan(random.between(0, LATENCY_MS_MAX), () => {
      const { frontEnd } = node;
      for (const { answered, command } of requests) {
        frontEnd?.run(command, (reply) => {
          const plain = plainReply(reply);
          this.queue.after(random.between(0, LATENCY_MS_MAX), () => answered(plain, frontEnd));
        });
      }
    });
  }

  /** Sessions share the sources, which keep written values unique. So the sources continue the session's stream for this draw. */
  private drawOperation(session: Session): Pick<Pending, 'command' | 'source'> {
    const own = session.random.of('operations');
    this.random.state = own.state;
    const source = this.drawSource();
    const command = session.isReader ? source.nextRead() : source.next();
    own.state = this.random.state;
    return { command, source };
  }

  private drawSource(): OperationSource {
    const [only, other] = this.sources;
    return only !== undefined && other === undefined ? only : this.random.pick(this.sources);
  }

  /** The session's node, or another one if that is down; null if all are down. */
  private connect(session: Session): SimulatedNode | null {
    if (session.node !== null && isUp(session.node)) return session.node;
    const up = this.nodes.filter((node) => isUp(node) && !node.faults.has('refuse'));
    session.connectedMs = this.queue.nowMs;
    session.node = up.length === 0 ? null : session.random.of('nodes').pick(up);
    return session.node;
  }

  /** A client whose request has an unknown outcome stops, and a new client takes its place. */
  private answered(session: Session, reply: Reply | null): void {
    const isUnanswered = reply === null || isUnknown(reply);
    if (isUnanswered) session.generation += 1;
    const hasFailed = isUnanswered || reply instanceof ErrorReply;
    if (session.random.of('switches').chance(hasFailed ? SWITCH_CHANCE_AFTER_FAILURE : SWITCH_CHANCE))
      session.node = null;
  }

  /** A timeout has no reply. Nil is one: the check must see that a key was missing. */
  private finish(pending: Pending, reply?: Reply): void {
    const { client, command, invoked } = pending;
    pending.isOver = true;
    this.open -= 1;
    this.observer.completed(client, command, reply ?? null);
    if (reply !== undefined && isRefusal(reply)) return;
    const isKnown = reply !== undefined && !isUnknown(reply);
    if (!isKnown) pending.source.noteUnknown(command);
    const completed = isKnown ? this.queue.nowMs : null;
    const operation: Operation = { client, command, invoked, completed, response: isKnown ? reply : null };
    this.history.push(operation);
    if (pending.process !== undefined) this.processes.set(operation, pending.process);
  }
}

function createSessions(
  { sessions, readers, pauseMsMax }: Workload,
  random: RandomStreams,
): readonly Session[] {
  return Array.from({ length: sessions }, (_, place) => {
    const isReader = place >= sessions - readers;
    const name = `s${place + 1}`;
    return {
      name,
      random: random.of(name),
      isReader,
      pauseMsMax,
      generation: 1,
      node: null,
      connectedMs: 0,
      pauses: 0,
      isPausing: true,
    };
  });
}

/** Clients cannot connect to a process that is down or paused. */
function isUp(node: SimulatedNode): boolean {
  return node.replica !== null && !node.isPaused;
}

function isUnknown(reply: Reply): boolean {
  return isError(reply, 'UNKNOWNOUTCOME');
}

/** These errors guarantee that the request had no effect. */
function isRefusal(reply: Reply): boolean {
  return isError(reply, 'CLUSTERDOWN') || isError(reply, 'TRYAGAIN') || isError(reply, 'MISCONF');
}
