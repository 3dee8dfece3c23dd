/** The network between the nodes. It sees every message, and a route decides what becomes of those between two nodes. */

import { QUEUED_MESSAGES_MAX } from './plan.js';
import type { Happening, Message } from './reader/events.js';
import { ReplyRounds } from './reply-rounds.js';

/** Without it, a leader that answers each reply with a request would keep a processor busy. */
const LATENCY_MS = 2;

/** `repeat` delivers three times. A number is a delay in milliseconds. */
export type Fate = 'pass' | 'drop' | 'hold' | 'repeat' | number;
type Route = (message: Message) => Fate;

/** A process is `starting` until it has answered `init`. */
export type NodeState = 'down' | 'starting' | 'running' | 'paused';

interface Packet {
  readonly message: Message;
  /** As the sender wrote it, since parsing it would round large numbers. */
  readonly line: string;
  /** How many are under way, held or waiting. */
  copies: number;
}

export interface NetworkPorts {
  readonly record: (happening: Happening) => void;
  /** Undefined for a client. */
  readonly stateOf: (name: string) => NodeState | undefined;
  /** False if the node does not take the line. */
  readonly write: (node: string, line: string) => boolean;
}

const PASS: Route = () => 'pass';

export class Network {
  route = PASS;
  private groups: readonly (readonly string[])[] = [];
  private holding: Packet[] = [];
  /** For nodes that are starting or paused. */
  private waiting: Packet[] = [];
  private isWaiting = false;
  private readonly timers = new Set<NodeJS.Timeout>();
  private readonly rounds = new ReplyRounds();

  constructor(private readonly ports: NetworkPorts) {}

  /** Oldest first. */
  get held(): readonly Message[] {
    return this.holding.map(({ message }) => message);
  }

  send(message: Message, line: string): void {
    const { from, to } = message;
    const packet = { message, line, copies: 1 };
    const { stateOf } = this.ports;
    if (stateOf(to) === undefined) this.arrive(packet);
    else if (stateOf(from) === undefined) this.rounds.onClientRequest(message, () => this.arrive(packet));
    else if (from === to) this.travel(packet, 0);
    else
      this.steer(
        packet,
        this.groups.some((group) => group.includes(from) !== group.includes(to))
          ? 'drop'
          : this.route(message),
      );
  }

  /** Delivers messages that are held, even across a partition. With `keeps`, they also stay held, to be delivered again. */
  release(messages: readonly Message[], keeps = false): void {
    const chosen = this.holding.filter(({ message }) => messages.includes(message));
    if (keeps) for (const packet of chosen) packet.copies += 1;
    else this.holding = this.holding.filter((packet) => !chosen.includes(packet));
    for (const packet of chosen) this.arrive(packet);
  }

  partition(groups: readonly (readonly string[])[]): void {
    this.groups = groups;
    this.ports.record({ type: 'partitioned', groups });
  }

  /** Ends the partition and the route, and drops what is held. */
  heal(): void {
    this.route = PASS;
    if (this.groups.length > 0) this.partition([]);
    for (const packet of this.holding.splice(0)) this.end(packet, 'dropped');
  }

  /** While `work` runs, all messages between nodes wait, also those for a node that is down. */
  async waitDuring(work: () => Promise<void>): Promise<void> {
    this.isWaiting = true;
    await work().finally(() => {
      this.isWaiting = false;
    });
    this.flush();
  }

  /** Call it when a node's state has changed. */
  flush(): void {
    const { waiting } = this;
    this.waiting = [];
    for (const packet of waiting) this.arrive(packet);
  }

  close(): void {
    for (const timer of this.timers) clearTimeout(timer);
    this.rounds.close();
  }

  private steer(packet: Packet, fate: Fate): void {
    if (fate !== 'pass' && fate !== 'repeat') this.rounds.onArrival(packet.message, null);
    else if (this.isWaiting || this.ports.stateOf(packet.message.to) !== 'down')
      this.rounds.onDeparture(packet.message);
    if (fate === 'hold' && this.holding.length < QUEUED_MESSAGES_MAX) this.holding.push(packet);
    else if (fate === 'hold' || fate === 'drop') this.end(packet, 'dropped');
    else {
      // A second copy of a forwarded request would be a second request, and make a correct node look wrong.
      const { kind } = packet.message.reading;
      if (fate === 'repeat' && kind !== 'client' && kind !== 'unread') packet.copies = 3;
      this.travel(packet, typeof fate === 'number' ? fate : 0);
    }
  }

  private travel(packet: Packet, delayMs: number): void {
    const deliver = (): void => {
      for (let left = packet.copies; left > 0; left -= 1) this.arrive(packet);
    };
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      if (delayMs > 0) deliver();
      else this.rounds.onArrival(packet.message, deliver);
    }, LATENCY_MS + delayMs);
    this.timers.add(timer);
  }

  private arrive(packet: Packet): void {
    const { from, to, type } = packet.message;
    const { stateOf, write } = this.ports;
    const state = this.isWaiting && stateOf(to) !== undefined ? 'starting' : stateOf(to);
    const isInit = type === 'init' && stateOf(from) === undefined;
    if (state === undefined) this.end(packet, 'delivered');
    else if (state === 'running' || isInit)
      this.end(packet, write(to, packet.line) ? 'delivered' : 'dropped');
    else if (state !== 'down' && this.waiting.length < QUEUED_MESSAGES_MAX) this.waiting.push(packet);
    else this.end(packet, 'dropped');
  }

  private end(packet: Packet, type: 'delivered' | 'dropped'): void {
    packet.copies -= 1;
    this.ports.record({ type, id: packet.message.id, ...(packet.copies > 0 && { isCopy: true }) });
  }
}
