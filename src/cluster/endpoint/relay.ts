/**
 * The endpoint's own connection to a node for one client, for whom it passes the bytes on. It never parses or keeps them, so no command can be
 * repeated. The node checks the password.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { type Link, linkTlsOf } from '../../base/host/link.js';
import type { Ending, Greeting } from '../../door/handover/handover.js';
import { GreetingReplies, greetingRequests } from './greeting.js';
import type { Route } from './route.js';

/** A socket copies a text up to this length without allocating a buffer. */
const TEXT_BYTES_MAX = 16 * 1024;
/** A sender is paused while this much waits for its receiver. The limit of a client's socket is too low for that. */
const UNSENT_BYTES_MAX = 64 * 1024;

export interface RelayEvents {
  /** The node has accepted the connection, or has answered the greeting without refusing the client. */
  progressed(): void;
  ended(ending: Ending): void;
}

/** What all relays of an endpoint share. */
export class RelayBuffers {
  /** Allocating a buffer for each read costs more than copying a short reply. */
  readonly replies: Buffer = Buffer.allocUnsafe(256 * 1024);
  /** The sockets with bytes to send at the end of this turn of the event loop. */
  private readonly corked: Link[] = [];
  /** The client that the latest bytes came from or went to. */
  private lastClient: Link | null = null;

  constructor(readonly host: ClientHost) {}

  /**
   * Sends bytes from or for `client`, and returns false if their sender should pause. The bytes of a lone client leave at once. If several
   * are active, the writes of one turn leave together, so that the receiver wakes once for them.
   */
  send(client: Link, receiver: Link, bytes: Buffer | string): boolean {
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

export class Relay {
  /** When the client was last sent a reply. */
  sentMs = Number.NEGATIVE_INFINITY;
  private readonly node: Link;
  /** Null until the node has accepted the connection. */
  private hidden: GreetingReplies | null = null;
  private failure: NodeJS.ErrnoException | undefined;

  constructor(
    private readonly buffers: RelayBuffers,
    private readonly client: Link,
    private readonly route: Route,
    greeting: Greeting,
    private readonly events: RelayEvents,
  ) {
    const { check, cluster, generation } = route;
    const node = buffers.host.connect({
      host: check.address.host,
      port: check.address.clientPort,
      tls: linkTlsOf(cluster),
      onread: { buffer: buffers.replies, callback: (bytes) => this.receive(bytes) },
    });
    this.node = node;
    node.on('error', (error) => {
      this.failure = error;
    });
    node.on('close', () => events.ended(this.ending));
    node.once('connect', () => {
      if (client.destroyed) return void node.destroy();
      const secret = cluster.password === null ? cluster.clusterSecret : undefined;
      const proof = secret ? buffers.host.proofFor?.(node, secret) : undefined;
      const requests = greetingRequests(greeting, generation, proof);
      this.hidden = new GreetingReplies(requests.length);
      node.write(Buffer.concat(requests));
      client.once('close', () => node.resume().end());
      events.progressed();
    });
  }

  get isGreeted(): boolean {
    return this.hidden?.isDone === true;
  }

  /** As the node sees it. */
  get address(): string {
    return `${this.node.localAddress}:${this.node.localPort}`;
  }

  passRequests(): void {
    const { buffers, client, node, route } = this;
    const pass = (bytes: Buffer): void => {
      if (node.readableEnded) return;
      if (!buffers.send(client, node, bytes)) client.pause();
      route.requests.sent(client, bytes);
    };
    client.on('data', pass).on('drain', () => node.resume());
    client.once('end', () => node.end()).resume();
    node.on('drain', () => client.resume());
    if (client.readableEnded) node.end();
  }

  close(): void {
    this.node.destroy();
  }

  private get ending(): Ending {
    const { buffers, client, failure, node } = this;
    if (this.hidden === null) return 'declined';
    // A client that is still writing would never read the rest of its replies, and so never learn of a gentle end.
    const isReset = failure?.code === 'ECONNRESET' || client.writableLength >= UNSENT_BYTES_MAX;
    if (failure && !node.readableEnded && isReset) return 'reset';
    return { replyAgeMs: buffers.host.nowMs() - this.sentMs, mayBeLeaving: true };
  }

  /** The node has sent the first `bytes` of the shared buffer. Returns false if it should pause until the client has caught up. */
  private receive(bytes: number): boolean {
    const { buffers, client, hidden } = this;
    const { replies } = buffers;
    if (client.destroyed || hidden === null) return true;
    this.sentMs = buffers.host.nowMs();
    if (hidden.isDone) {
      this.route.requests.answered(client, replies);
      const isShort = bytes <= TEXT_BYTES_MAX;
      const passed = isShort ? replies.toString('latin1', 0, bytes) : Buffer.from(replies.subarray(0, bytes));
      return buffers.send(client, client, passed);
    }
    const passed = hidden.strip(replies.subarray(0, bytes));
    const hasRoom = passed.length === 0 || buffers.send(client, client, Buffer.from(passed));
    if (hidden.isDone) this.events.progressed();
    return hasRoom;
  }
}
