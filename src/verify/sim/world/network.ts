/**
 * The simulated network. Every message has its own latency, so messages can overtake each other. Faults can
 * drop, duplicate, delay or cut the messages of a link in one direction. Where nodes have real transports, those carry the
 * messages, and the network only keeps the faults and numbers the messages.
 */

import { FaultyLink, type LinkCondition } from '../../../contracts/faults/faulty-link.js';
import type { LinkRule } from '../../../contracts/faults/link-rule.js';
import { LogEntry, type NodeId } from '../../../protocols/consensus/types.js';
import { mayRepeat, type ReplicaMessage } from '../../../server/replica/contract/replica-message.js';
import type { Latency } from '../plan.js';
import type { EventQueue } from './event-queue.js';
import type { RandomStreams } from './random-streams.js';

/** A fault that affects the messages of some links while it is active. */
export interface LinkFault {
  readonly concerns: (from: NodeId, to: NodeId) => boolean;
  readonly rules?: readonly LinkRule[];
  /** Holds back all messages until the fault ends, then delivers them. */
  readonly clogged?: boolean;
}

/** The state of a link from one node to another. */
export interface SimulatedLink {
  readonly connected: boolean;
  readonly condition: LinkCondition;
}

export interface Transmission {
  readonly number: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: ReplicaMessage;
  /** When it should arrive, unless its link changes on the way; null: it is lost at once. */
  readonly arrivesMs: number | null;
}

/** Receives the events of the network. */
export interface NetworkObserver {
  sent(transmission: Transmission): void;
  dropped(transmission: Transmission, why: string): void;
  arrived(transmission: Transmission): void;
}

export class Network {
  /** Called when a fault has begun or ended. */
  changed = (): void => undefined;
  private readonly faults = new Set<LinkFault>();
  /** The links under the current faults, by sender and receiver. */
  private readonly links = new Map<NodeId, Map<NodeId, FaultyLink>>();
  private readonly clogged: Transmission[] = [];
  private count = 0;
  /** The messages up to this number were on their way when the machine lost power. */
  private lostCount = 0;

  constructor(
    private readonly queue: EventQueue,
    private readonly random: RandomStreams,
    private readonly latency: Latency,
    readonly observer: NetworkObserver,
    private readonly distanceMsOf: (from: NodeId, to: NodeId) => number = () => 0,
  ) {}

  send(from: NodeId, to: NodeId, message: ReplicaMessage): void {
    this.count += 1;
    const link = this.link(from, to);
    const bytes = link.rules.some(({ type }) => type === 'throttle') ? sizeOf(copyOf(message)) : 0;
    const arrivals = link.arrivalsOf({ bytes, mayRepeat: mayRepeat(message) }, this.queue.nowMs);
    const [first, second] = arrivals;
    const transmission = {
      number: this.count,
      from,
      to,
      message: copyOf(message),
      arrivesMs: first ?? null,
    };
    this.observer.sent(transmission);
    if (first === undefined) this.observer.dropped(transmission, link.isCut ? 'the link is cut' : 'lost');
    else this.carry(transmission, first);
    if (second !== undefined) this.carry({ ...transmission, message: copyOf(message) }, second);
  }

  /** Reports a message that a real transport carries. `travelMs` is null if it is lost at once. Returns its number. */
  noteSent(from: NodeId, to: NodeId, message: ReplicaMessage, travelMs: number | null): number {
    this.count += 1;
    const arrivesMs = travelMs === null ? null : this.queue.nowMs + travelMs;
    const transmission = { number: this.count, from, to, message, arrivesMs };
    this.observer.sent(transmission);
    if (travelMs === null) this.observer.dropped(transmission, 'the link is cut');
    return transmission.number;
  }

  rulesOf(from: NodeId, to: NodeId): readonly LinkRule[] {
    return [...this.faults].flatMap((fault) => (fault.concerns(from, to) ? (fault.rules ?? []) : []));
  }

  /** All nodes are on one machine, so no message outlasts its power. */
  losePower(): void {
    this.lostCount = this.count;
  }

  /** Returns a function that ends the fault. */
  add(fault: LinkFault): () => void {
    this.faults.add(fault);
    this.links.clear();
    this.changed();
    return () => {
      this.faults.delete(fault);
      this.links.clear();
      this.releaseClogged();
      this.changed();
    };
  }

  conditionOf(from: NodeId, to: NodeId): LinkCondition {
    const { condition } = this.link(from, to);
    return condition === 'ok' && this.isClogged(from, to) ? 'slow' : condition;
  }

  private link(from: NodeId, to: NodeId): FaultyLink {
    const outgoing = this.links.get(from) ?? new Map<NodeId, FaultyLink>();
    const known = outgoing.get(to);
    if (known !== undefined) return known;
    const { latency } = this;
    const random = this.random.of(`${from} to ${to}`);
    const distanceMs = this.distanceMsOf(from, to);
    const link = new FaultyLink(
      this.rulesOf(from, to),
      random.of('faults').next,
      () => distanceMs + random.between(latency.minMs, latency.maxMs),
    );
    this.links.set(from, outgoing.set(to, link));
    return link;
  }

  private carry(transmission: Transmission, arrivalMs: number): void {
    this.queue.at(arrivalMs, () => this.arrive(transmission));
  }

  private arrive(transmission: Transmission): void {
    const { from, to } = transmission;
    if (transmission.number <= this.lostCount) this.observer.dropped(transmission, 'lost');
    else if (this.isClogged(from, to)) this.clogged.push(transmission);
    else if (this.link(from, to).isCut) this.observer.dropped(transmission, 'the link is cut');
    else this.observer.arrived(transmission);
  }

  private releaseClogged(): void {
    for (const transmission of this.clogged.splice(0)) {
      const { from, to } = transmission;
      if (this.isClogged(from, to)) this.clogged.push(transmission);
      else this.carry(transmission, this.link(from, to).arrivalMs(this.queue.nowMs));
    }
  }

  isClogged(from: NodeId, to: NodeId): boolean {
    for (const fault of this.faults) if (fault.clogged === true && fault.concerns(from, to)) return true;
    return false;
  }
}

/** Copies a message, so that sender and receiver share no bytes. */
export function copyOf(message: ReplicaMessage): ReplicaMessage {
  if (message.type === 'forward') return { ...message, payload: message.payload.slice() };
  if (message.type === 'shard' && 'payload' in message.message)
    return { ...message, message: { ...message.message, payload: message.message.payload.slice() } };
  if (message.type !== 'raft') return message;
  const inner = message.message;
  if (inner.type === 'installSnapshot') {
    return { type: 'raft', message: { ...inner, data: inner.data.slice() } };
  }
  if (inner.type !== 'appendEntries' || inner.entries.length === 0) return message;
  const entries = inner.entries.map(({ index, term, kind, data }) => {
    return new LogEntry(index, term, kind, data.slice());
  });
  return { type: 'raft', message: { ...inner, entries } };
}

const NUMBER_BYTES = 4;

/** Estimates the bytes of a message, since simulated messages are never encoded. */
function sizeOf(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length;
  if (typeof value !== 'object' || value === null) return NUMBER_BYTES;
  return Object.values(value).reduce((bytes: number, field) => bytes + sizeOf(field), 0);
}
