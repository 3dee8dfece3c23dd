/**
 * Passes the bytes of a client to one node and back. It never parses or keeps them, and a connection never moves to another
 * node, so no command can be repeated. The node checks the password.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import type { Link } from '../../base/host/link.js';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import type { Reader } from '../../contracts/draining/unread-replies.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import { GreetingReplies, withGeneration, withProof } from './greeting.js';
import type { Route, Router } from './router.js';

const NO_NODE = '-CLUSTERDOWN No node of the cluster accepts connections. See: conclave status\r\n';
/** A socket copies a text up to this length without allocating a buffer. */
const TEXT_BYTES_MAX = 16 * 1024;

/** See `IncidentFile`. */
export interface Incidents {
  report(kind: 'outage', text: string): void;
  wakeReader(): void;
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
  ) {}

  /** The caller handles the errors of `client`. `first` is what it has already read from it. */
  async serve(client: Link, greeting: readonly Buffer[], first?: Buffer): Promise<void> {
    const refused = new Set<Route>();
    for (;;) {
      const route = await this.router.assign(client, refused);
      if (client.destroyed) return void route?.clients.delete(client);
      if (route === null) {
        this.incidents.report('outage', 'The endpoint refused a connection, because no node answered');
        return void client.resume().end(NO_NODE, () => client.destroy());
      }
      if (await this.join(client, route, greeting, first)) return;
      refused.add(route);
    }
  }

  /** False if the node did not accept the connection; then it has received nothing. */
  private async join(
    client: Link,
    { check: { address }, clients, generation, links, requests }: Route,
    greeting: readonly Buffer[],
    first: Buffer | undefined,
  ): Promise<boolean> {
    const { host, replies } = this;
    let hidden = new GreetingReplies(greeting.length);
    const reader = { socket: client, sentMs: Number.NEGATIVE_INFINITY };
    this.readers.set(client, reader);
    const receive = (bytes: number): boolean => {
      if (client.destroyed) return true;
      reader.sentMs = host.nowMs();
      if (hidden.isDone) requests.answered(client, replies);
      if (hidden.isDone && bytes <= TEXT_BYTES_MAX)
        return this.send(client, client, replies.toString('latin1', 0, bytes));
      const passed = hidden.strip(replies.subarray(0, bytes));
      return passed.length === 0 || this.send(client, client, Buffer.from(passed));
    };
    const node = host.connect({
      host: address.host,
      port: address.clientPort,
      // Returning false pauses the node until the client has caught up.
      onread: { buffer: replies, callback: receive },
    });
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
    hidden = new GreetingReplies(requestsAhead.length);
    node.write(Buffer.concat(requestsAhead));
    client.once('close', () => node.resume().end());
    client.on('drain', () => node.resume());
    node.on('close', (hasFailed) => {
      if (client.readable) this.incidents.wakeReader();
      // A client that is still writing would never read the rest, and so never learn of the end.
      if (hasFailed && !node.readableEnded && client.writableNeedDrain) client.destroy();
      else this.endGently(client);
      clients.delete(client);
    });
    const pass = (bytes: Buffer): void => {
      if (node.readableEnded) return;
      if (!this.send(client, node, bytes)) client.pause();
      requests.sent(client, bytes);
    };
    client.on('data', pass).resume();
    if (first !== undefined) pass(first);
    node.on('drain', () => client.resume());
    if (client.readableEnded) node.end();
    else client.once('end', () => node.end());
    return true;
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
    return receiver.write(bytes, 'latin1');
  }

  private readonly flush = (): void => {
    for (const socket of this.corked.splice(0)) socket.uncork();
  };
}
