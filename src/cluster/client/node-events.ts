/**
 * The events of one node until `close`: first those it still has, then each as it happens. Continues across
 * restarts of the node and lost connections, and never delivers an event twice.
 */

import { pause } from '../../base/host/waiting.js';
import { ErrorReply, type Reply } from '../../base/resp/reply.js';
import type { ClusterEvent } from '../../contracts/trace/events.js';
import type { NodeAddress } from '../api/backend.js';
import { ClientError } from '../api/client-error.js';
import { type ClusterIdentity, type ConnectOptions, connectToNode } from './connect-to-node.js';
import { describeAddress } from './node-address.js';
import type { ConnectionHandlers, NodeConnection } from './node-connection.js';
import { parseEvent } from './parse-event.js';
import { clusterError } from './translate-errors.js';

const ANSWER_TIMEOUT_MS = 1000;
const RECONNECT_PAUSE_MS = 250;
/** After a gap, all events that a node still has are requested. */
const REMEMBERED_EVENTS_MAX = 2000;
const ALL = ['EVENTS', 'COUNT', String(REMEMBERED_EVENTS_MAX)] as const;
/** Enough to know where to continue. */
const NEWEST = ['EVENTS', 'COUNT', '1'] as const;
/** Without the samples. */
const WITHOUT_SAMPLES = [...ALL, 'NOCOMMITS'] as const;

export interface NodeEventHandlers {
  /** Called once, with the past events of the node, oldest first; empty if it could not be reached. */
  recent(events: readonly ClusterEvent[]): void;
  /** Each event after those, in order. */
  event(event: ClusterEvent): void;
  /**
   * The node will not answer until something is repaired. Called at most once, and followed by nothing,
   * unless `isPatient` is set.
   */
  failed(error: ClientError): void;
}

export interface NodeEventOptions extends Pick<ConnectOptions, 'host' | 'shard'> {
  readonly password: string | null;
  readonly recentCount: number;
  /** Programs at the address that are not this node of this cluster are ignored; undefined: not checked. */
  readonly cluster?: ClusterIdentity | undefined;
  /**
   * Keeps retrying after permanent errors too, since they may be repaired. `failed` is called once for each.
   */
  readonly isPatient?: boolean;
  /** Delivers all past events except samples on first contact, however late that is. */
  readonly recentWithoutSamples?: boolean;
}

export class NodeEvents {
  private connection: NodeConnection | null = null;
  private readonly closing = new AbortController();
  private isFirstAttempt = true;
  /** The last permanent error that was reported, or null. */
  private failure: string | null = null;
  /** The newest event seen, from which the next connection continues. */
  private last: ClusterEvent | null = null;
  private readonly startedAt: number;

  constructor(
    private readonly address: NodeAddress,
    private readonly options: NodeEventOptions,
    private readonly handlers: NodeEventHandlers,
  ) {
    this.startedAt = options.host.wallMs();
  }

  /** Runs until it is closed, or has failed permanently. */
  async run(): Promise<void> {
    while (!this.closing.signal.aborted) {
      try {
        await this.follow();
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        if (this.closing.signal.aborted) return;
        if (isFinal(error) && this.isGivenUp(error)) return;
      }
      this.connection?.close();
      if (this.isFirstAttempt) this.handlers.recent([]);
      this.isFirstAttempt = false;
      await pause(this.options.host, RECONNECT_PAUSE_MS, this.closing.signal);
    }
  }

  close(): void {
    this.closing.abort();
    this.connection?.close();
  }

  private isGivenUp(error: ClientError): boolean {
    if (this.failure !== error.message) this.handlers.failed(error);
    this.failure = error.message;
    return this.options.isPatient !== true;
  }

  /** One connection, from opening to end. */
  private async follow(): Promise<void> {
    let early: ClusterEvent[] | null = [];
    const push = (items: readonly Reply[]): void => {
      const event = parseEvent(items[1]);
      if (event === null) return;
      if (early === null) this.deliver(event);
      else early.push(event);
    };
    const connection = await this.connect({ push });
    this.failure = null;
    // Following starts first: an event in between then arrives twice and is dropped, instead of being missed.
    const [, recent] = await Promise.all([
      ask(connection, ['EVENTS', 'FOLLOW']),
      this.askForPast(connection),
    ]);
    const newest = this.catchUp(recent);
    for (const event of early) if (event.sequence > newest) this.deliver(event);
    early = null;
    await connection.closed;
  }

  private async connect(handlers: ConnectionHandlers): Promise<NodeConnection> {
    const { signal } = this.closing;
    const { cluster, host, password, shard } = this.options;
    const options = { host, password, cluster, shard, timeoutMs: ANSWER_TIMEOUT_MS, signal };
    this.connection = await connectToNode(this.address, options, handlers);
    if (signal.aborted) this.connection.close();
    return this.connection;
  }

  /** Once events were seen, one list without gaps is needed, to find the last of them in it. */
  private askForPast(connection: NodeConnection): Promise<readonly ClusterEvent[]> {
    if (this.last === null && this.options.recentWithoutSamples === true)
      return remembered(connection, WITHOUT_SAMPLES);
    if (!this.isFirstAttempt) return remembered(connection, ALL);
    return this.options.recentCount === 0 ? remembered(connection, NEWEST) : allRemembered(connection);
  }

  /** Handles the past events of the node; returns the sequence number of the newest. */
  private catchUp(past: readonly ClusterEvent[]): number {
    const unseen = this.unseen(past);
    this.last = past.at(-1) ?? this.last;
    if (this.isFirstAttempt) this.handlers.recent(unseen);
    else for (const event of unseen) this.handlers.event(event);
    this.isFirstAttempt = false;
    return past.at(-1)?.sequence ?? 0;
  }

  /**
   * `remembered` holds the newest events of one run. If it contains the last event seen, the events after
   * that are new. If not, all of them are: it is another run, or the same run after a long gap.
   */
  private unseen(remembered: readonly ClusterEvent[]): readonly ClusterEvent[] {
    const { last } = this;
    if (this.isFirstAttempt) return this.options.recentCount === 0 ? [] : remembered;
    if (last === null && this.options.recentWithoutSamples === true) return remembered;
    if (last === null) return remembered.filter((event) => event.time >= this.startedAt);
    const at = remembered.findIndex((event) => event.sequence === last.sequence && event.time === last.time);
    return remembered.slice(at + 1);
  }

  private deliver(event: ClusterEvent): void {
    this.last = event;
    this.handlers.event(event);
  }
}

/** Trying again would not help. */
function isFinal(error: ClientError): boolean {
  return error.code === 'WRONG_PASSWORD' || error.code === 'PROTOCOL';
}

async function ask(connection: NodeConnection, commandArguments: readonly string[]): Promise<Reply> {
  const reply = await connection.call(commandArguments, ANSWER_TIMEOUT_MS);
  if (!(reply instanceof ErrorReply)) return reply;
  throw clusterError(reply, connection.address) ?? noEvents(connection.address, reply.message);
}

function noEvents(address: NodeAddress, reason: string): ClientError {
  return new ClientError(
    'PROTOCOL',
    `${describeAddress(address)} does not report its events: ${reason}`,
    'the node may be running another version: restart the cluster with this one',
  );
}

/** All events that a node still has, oldest first. Rejects with ClientError. */
export async function rememberedEvents(
  address: NodeAddress,
  options: Pick<ConnectOptions, 'host' | 'password' | 'cluster' | 'shard' | 'timeoutMs'>,
): Promise<readonly ClusterEvent[]> {
  const connection = await connectToNode(address, options);
  try {
    return await allRemembered(connection);
  } finally {
    connection.close();
  }
}

/** The newest events, plus as many that are not samples: otherwise samples would leave no room for them. */
async function allRemembered(connection: NodeConnection): Promise<readonly ClusterEvent[]> {
  const lists = await Promise.all([remembered(connection, ALL), remembered(connection, WITHOUT_SAMPLES)]);
  const bySequence = new Map(lists.flat().map((event) => [event.sequence, event]));
  return [...bySequence.values()].sort((one, other) => one.sequence - other.sequence);
}

async function remembered(
  connection: NodeConnection,
  request: readonly string[],
): Promise<readonly ClusterEvent[]> {
  const reply = await ask(connection, request);
  return (Array.isArray(reply) ? reply : []).map(parseEvent).filter((event) => event !== null);
}
