/**
 * Joins a client to one node. It hands the socket over if it can (`contracts/handover/handover.ts`), and otherwise passes the bytes on. It
 * never parses or keeps them, and a connection never moves to another node, so no command can be repeated. The node checks the password.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { type Link, linkTlsOf } from '../../base/host/link.js';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import type { Reader } from '../../contracts/draining/unread-replies.js';
import { ageMsOf, type Channel, Signal } from '../../contracts/handover/handover.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import type { FirstBytes } from './first-bytes.js';
import { GreetingReplies, withGeneration, withProof } from './greeting.js';
import type { Route, Router } from './router.js';

const NO_NODE = '-CLUSTERDOWN No node of the cluster accepts connections. See: conclave status\r\n';
/** A socket copies a text up to this length without allocating a buffer. */
const TEXT_BYTES_MAX = 16 * 1024;
/** A sender is paused while this much waits for its receiver. The limit of a client's socket is too low for that. */
const UNSENT_BYTES_MAX = 64 * 1024;

/** See `IncidentFile`. */
export interface Incidents {
  report(kind: 'outage', text: string): void;
  wakeReader(): void;
}

/** A client, and the endpoint's link to its node. */
interface Pair {
  readonly client: Link;
  readonly node: Link;
  readonly route: Route;
  readonly reader: { sentMs: number };
  /** See `serve`. */
  readonly instead: (() => Promise<void>) | undefined;
  hidden: GreetingReplies;
  onGreeted?: () => void;
  /** With which the node has ended the lifeline. */
  lastSignal?: number;
}

export class Relay {
  /** Only clients that have been given a node have an entry. */
  readonly readers = new WeakMap<Link, Reader>();
  /** Shared by all connections: allocating a buffer for each read costs more than copying a short reply. */
  private readonly replies = Buffer.allocUnsafe(256 * 1024);
  /** The sockets with bytes to send at the end of this turn of the event loop. */
  private readonly corked: Link[] = [];
  /** The client that the latest bytes came from or went to. */
  private lastClient: Link | null = null;

  constructor(
    private readonly host: ClientHost,
    private readonly router: Pick<Router, 'assign' | 'cluster'>,
    private readonly incidents: Incidents,
    private readonly channelTo: (node: string) => Channel | undefined,
  ) {}

  /**
   * The caller handles the errors of `client`. Without `first`, it is not handed over. With `instead`, it is never relayed or answered: that
   * is called if it cannot be handed over, and nothing has been read from it or written to it then.
   */
  async serve(
    client: Link,
    greeting: readonly Buffer[],
    first?: FirstBytes,
    instead?: () => Promise<void>,
  ): Promise<void> {
    const refused = new Set<Route>();
    for (;;) {
      const route = await this.router.assign(client, refused);
      if (client.destroyed) return void route?.clients.delete(client);
      if (instead !== undefined && (route === null || !this.canHandOver(route))) {
        route?.clients.delete(client);
        return instead();
      }
      if (route === null) {
        this.incidents.report('outage', 'The endpoint refused a connection, because no node answered');
        return void client.resume().end(NO_NODE, () => client.destroy());
      }
      // Writing nothing reveals a reset behind unread input, which a client that has waited for long may have sent.
      client.write('');
      if (await this.join(client, route, greeting, first, instead)) return;
      refused.add(route);
    }
  }

  /** False if the node did not accept the connection; then it has received nothing. */
  private async join(
    client: Link,
    route: Route,
    greeting: readonly Buffer[],
    first: FirstBytes | undefined,
    instead: Pair['instead'],
  ): Promise<boolean> {
    const { check, clients, generation, links } = route;
    const node = this.host.connect({
      host: check.address.host,
      port: check.address.clientPort,
      tls: linkTlsOf(this.router.cluster),
      // Returning false pauses the node until the client has caught up.
      onread: { buffer: this.replies, callback: (bytes) => this.receive(pair, bytes) },
    });
    const reader = { socket: client, sentMs: Number.NEGATIVE_INFINITY };
    const pair: Pair = { client, node, route, reader, instead, hidden: new GreetingReplies(greeting.length) };
    this.readers.set(client, reader);
    links.add(node);
    node.on('error', () => undefined).once('close', () => links.delete(node));
    const isConnected = await new Promise<boolean>((resolve) => {
      node.once('connect', () => resolve(true)).once('close', () => resolve(false));
    });
    if (!isConnected || client.destroyed) {
      clients.delete(client);
      node.destroy();
      return false;
    }
    invariant(clients.has(client), 'a client was joined to a node that does not count it');
    const requestsAhead = withGeneration(withProof(greeting, this.proofFor(node)), generation);
    pair.hidden = new GreetingReplies(requestsAhead.length);
    node.write(Buffer.concat(requestsAhead));
    client.once('close', () => node.resume().end());
    client.on('drain', () => node.resume());
    node.on('close', (hasFailed) => this.part(pair, hasFailed));
    if (first !== undefined && generation !== null && this.canHandOver(route))
      this.handOver(pair, first, generation);
    else this.passRequests(pair);
    if (client.readableEnded) node.end();
    else client.once('end', () => node.end());
    return true;
  }

  /** Without a generation, nothing could stop the node from running what it reads after the endpoint has given it up. */
  private canHandOver({ check, generation }: Route): boolean {
    return generation !== null && this.channelTo(check.address.id)?.isOpen === true;
  }

  /** Waits for the first bytes, and for the replies to the greeting. Those show that the node has a session, and has not refused the client. */
  private handOver(pair: Pair, first: FirstBytes, generation: number): void {
    const { client, node, route } = pair;
    const proceed = (): void => {
      const { bytes } = first;
      if (bytes === undefined) return;
      const channel = this.channelTo(route.check.address.id);
      if (!pair.hidden.isDone) route.requests.reported();
      else if (channel?.isOpen) {
        route.handedOver.add(client);
        const address = `${node.localAddress}:${node.localPort}`;
        channel.send({ address, generation, first: bytes.toString('latin1') }, client);
      } else this.passRequests(pair);
    };
    first.onArrival = proceed;
    pair.onGreeted = proceed;
    proceed();
  }

  private passRequests({ client, instead, node, route }: Pair): void {
    if (instead !== undefined) return void node.destroy();
    const pass = (bytes: Buffer): void => {
      if (node.readableEnded) return;
      if (!this.send(client, node, bytes)) client.pause();
      route.requests.sent(client, bytes);
    };
    client.removeAllListeners('data').on('data', pass).resume();
    node.on('drain', () => client.resume());
  }

  /** The node has sent the first `bytes` of `replies`. Returns false if it should pause. */
  private receive(pair: Pair, bytes: number): boolean {
    const { client, hidden, reader, route } = pair;
    const { replies } = this;
    if (client.destroyed) return true;
    if (route.handedOver.has(client)) {
      for (const signal of replies.subarray(0, bytes))
        if (signal === Signal.requests) route.requests.reported();
        else pair.lastSignal = signal;
      return true;
    }
    reader.sentMs = this.host.nowMs();
    if (hidden.isDone) {
      route.requests.answered(client, replies);
      const isShort = bytes <= TEXT_BYTES_MAX;
      return this.send(
        client,
        client,
        isShort ? replies.toString('latin1', 0, bytes) : Buffer.from(replies.subarray(0, bytes)),
      );
    }
    const passed = hidden.strip(replies.subarray(0, bytes));
    // The node has refused the client, and closes the link.
    if (passed.length > 0 && pair.instead !== undefined) return true;
    const hasRoom = passed.length === 0 || this.send(client, client, Buffer.from(passed));
    if (hidden.isDone) pair.onGreeted?.();
    return hasRoom;
  }

  /** The link to the node has closed. */
  private part({ client, instead, lastSignal, node, reader, route }: Pair, hasFailed: boolean): void {
    const isHandedOver = route.handedOver.has(client);
    if (instead !== undefined && !isHandedOver) {
      route.clients.delete(client);
      return void instead();
    }
    if (isHandedOver) reader.sentMs = this.host.nowMs() - ageMsOf(lastSignal ?? 0);
    if (client.readable && lastSignal !== Signal.clientLeft) this.incidents.wakeReader();
    // The fence has failed, so the node would run whatever is left of the input if some of it were dropped here.
    if (isHandedOver && route.generation === null) client.end(() => client.destroy());
    // A client that is still writing would never read the rest, and so never learn of the end.
    else if (hasFailed && !node.readableEnded && client.writableLength >= UNSENT_BYTES_MAX) client.destroy();
    else this.endGently(client);
    route.clients.delete(client);
  }

  private proofFor(node: Link): string | undefined {
    const { clusterSecret, password } = this.router.cluster;
    return password === null && clusterSecret ? this.host.proofFor?.(node, clusterSecret) : undefined;
  }

  /** Closing a socket that has unread input resets it, which can discard replies. So what still arrives is dropped. */
  private endGently(client: Link): void {
    client.removeAllListeners('data').resume();
    client.end(() => {
      if (client.destroyed) return;
      const linger = this.host.timeouts.start(DRAIN_TIMES.readMs, () => client.destroy(), {
        excuses: SLOW_MACHINE,
      });
      client.once('close', () => linger.cancel());
    });
  }

  /**
   * Sends bytes from or for `client`, and returns false if their sender should pause. The bytes of a lone client leave at once. If several
   * are active, the writes of one turn leave together, so that the receiver wakes once for them.
   */
  private send(client: Link, receiver: Link, bytes: Buffer | string): boolean {
    if (client !== this.lastClient) {
      this.lastClient = client;
      receiver.cork();
      if (this.corked.push(receiver) === 1) this.host.defer(this.flush);
    }
    return receiver.write(bytes, 'latin1') || receiver.writableLength < UNSENT_BYTES_MAX;
  }

  private readonly flush = (): void => {
    for (const socket of this.corked.splice(0)) socket.uncork();
  };
}
