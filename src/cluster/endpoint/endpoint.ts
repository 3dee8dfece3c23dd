/** One address for a whole cluster: it accepts clients, has each handed over or relayed to a node, and stops without losing a reply. */

import type { ClientHost } from '../../base/host/client-host.js';
import type { Link } from '../../base/host/link.js';
import { timeLimitOf } from '../../base/host/waiting.js';
import { beginsTls } from '../../base/resp/protocol-error.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import { awaitReaders } from '../../contracts/draining/unread-replies.js';
import type { Channel } from '../../contracts/handover/handover.js';
import { HANDSHAKE_MS_MAX } from '../../contracts/report/tls-mistakes.js';
import { FirstBytes } from './first-bytes.js';
import { type GreetingSettings, greetingOf } from './greeting.js';
import { HEALTH_CHECK, healthReply } from './health-check.js';
import type { ServedCluster } from './node-check.js';
import { type Incidents, Relay } from './relay.js';
import { Router } from './router.js';

/** How often an endpoint without waiting requests looks at its files and nodes. */
const ROUTINE_MS = 1000;
/** The same under the adaptive heartbeat, which accepts that a node that hangs is noticed a second later. */
const IDLE_ROUTINE_MS = 2000;
/** A client that is silent for this long is no health check, and gets its node. */
const FIRST_BYTES_MS = 50;
/** How long after its handshake a client may send SCRIPT KILL. It has to check the certificate first. */
const KILL_MS = 500;
/** How long a stopping endpoint waits for its clients after the nodes' drain has reached its bound. */
const CLOSE_MS = 500;
const SCRIPT_KILL = /^(\*2\r\n\$6\r\nSCRIPT\r\n\$4\r\nKILL\r\n|SCRIPT KILL\r?\n)$/i;
const SCRIPT_KILL_BYTES_MAX = 32;

export interface EndpointOptions extends GreetingSettings {
  readonly incidents: Incidents;
  log(message: string): void;
  /** Calls `update` if the cluster has changed. It runs for each new client, and routinely. */
  refresh(): void;
  /** Ends long scripts without a connection. Resolves with whether there were any. */
  killScripts(): Promise<boolean>;
  /** Needed if the cluster has TLS. */
  hasLongScripts?(): boolean;
  /** Whether a client may use a cluster that has no password. If not, it has been refused. `first` is what was read from it. */
  admits(client: Link, first: Buffer | undefined, secure?: () => Promise<Link | null>): Promise<boolean>;
  /** Needed if the cluster has TLS. Runs the handshake of a client whose input is unread. Null: it has failed, and is closed. */
  secure?(client: Link): Promise<Link | null>;
  /** Undefined if the node cannot be handed sockets. */
  channelTo(node: string): Channel | undefined;
}

export class Endpoint {
  private readonly router: Router;
  private readonly relay: Relay;
  private readonly clients = new Set<Link>();
  private readonly hasShards: boolean;

  constructor(
    private readonly host: ClientHost,
    cluster: ServedCluster,
    private readonly options: EndpointOptions,
  ) {
    this.hasShards = cluster.sharding !== undefined;
    this.router = new Router(host, cluster, (message) => {
      options.log(message);
      options.incidents.report('outage', `The endpoint found that ${message}`);
    });
    this.relay = new Relay(host, this.router, options.incidents, options.channelTo);
  }

  /** Begins the routine checks, which go on until the process ends. */
  start(): void {
    this.host.after(this.router.cluster.adaptiveHeartbeat ? IDLE_ROUTINE_MS : ROUTINE_MS, () => {
      this.options.refresh();
      this.checkNodes();
      this.start();
    });
  }

  checkNodes(): void {
    this.router.checkRoutinely();
  }

  update(cluster: ServedCluster): void {
    this.router.update(cluster);
  }

  /**
   * `client` must allow half-open connections: it may end its requests and still wait for the replies. See also `first-bytes.ts`. A health
   * check does not count as a client, so that watching a cluster causes no reads in it.
   */
  async accept(client: Link): Promise<void> {
    const { options } = this;
    this.track(client);
    options.refresh();
    const { tls } = this.router.cluster;
    const input = new FirstBytes(client);
    // A client that ends without a byte has only checked the port.
    if (tls) client.once('end', () => input.bytes === undefined && client.destroy());
    const first = await (tls
      ? input.awaited(this.host, HANDSHAKE_MS_MAX)
      : input.within(this.host, FIRST_BYTES_MS));
    if (client.destroyed) return;
    if (first?.toString('latin1') === HEALTH_CHECK) {
      // A command that has started the proxy ends with this check, and its user expects the clients to be there.
      this.router.checkUnusedProxy();
      return void client.end(healthReply(this.host.pid), () => client.destroy());
    }
    if (tls) return first === undefined ? void client.destroy() : this.serveSecurely(client, input, first);
    // The nodes see only the endpoint's user, so they cannot check this.
    if (this.router.cluster.password === null && !(await options.admits(client, first)))
      return void client.removeAllListeners('data').resume();
    const isAnswered = await this.hasKilledScripts(client, input, first);
    const greeting = greetingOf(options, this.hasShards, client.localAddress);
    await this.relay.serve(client, greeting, isAnswered ? undefined : input);
  }

  /**
   * Stop listening first, and end the process afterwards. The endpoint does not know where a command ends, so the nodes drain its clients.
   * Those without a node have sent it nothing.
   */
  stop(): Promise<void> {
    const { clients, host, relay, router } = this;
    for (const client of clients) if (!client.writableEnded && !router.hasAdmitted(client)) client.destroy();
    router.drain();
    // A node that hangs would keep its copies of the sockets open after this process has ended.
    this.checkNodes();
    const readers = [...clients].flatMap((client) => relay.readers.get(client) ?? []);
    return awaitReaders(readers, DRAIN_TIMES.readMs, timeLimitOf(host, DRAIN_TIMES.totalMs + CLOSE_MS), host);
  }

  private track(client: Link): void {
    const { clients } = this;
    // The socket closes after an error, and that is handled.
    client.on('error', () => undefined);
    clients.add(client.once('close', () => clients.delete(client)));
  }

  /** The node runs the handshake if it can be handed the socket. Otherwise the endpoint does, so that it can relay and refuse. */
  private async serveSecurely(client: Link, input: FirstBytes, first: Buffer): Promise<void> {
    const { options, relay } = this;
    const secure = async (): Promise<Link | null> => {
      const link = (await options.secure?.(client)) ?? null;
      if (link === null) return null;
      this.clients.delete(client);
      this.track(link);
      return link;
    };
    if (!beginsTls(first)) return void (await secure());
    const isOpen = this.router.cluster.password === null;
    if (isOpen && !(await options.admits(client, first, secure))) return;
    const greeting = greetingOf(options, this.hasShards, client.localAddress);
    // A node that is busy with a script runs no handshake, and the client may have come to end that script.
    const mayKill = isOpen && options.hasLongScripts?.();
    const relayed = async (): Promise<void> => {
      const link = await secure();
      if (link === null) return;
      if (mayKill) {
        const requests = new FirstBytes(link);
        await this.hasKilledScripts(link, requests, await requests.awaited(this.host, KILL_MS));
      }
      if (!link.destroyed) await relay.serve(link, greeting);
    };
    await (mayKill ? relayed() : relay.serve(client, greeting, input, relayed));
  }

  /**
   * The node of the clients may be the one that is busy, so the endpoint ends its script itself. Only as the first request can SCRIPT KILL
   * be answered without knowing the state of the connection, and only without a password is the client known to have the right.
   */
  private async hasKilledScripts(
    client: Link,
    input: FirstBytes,
    first: Buffer | undefined,
  ): Promise<boolean> {
    const isKill =
      first !== undefined && SCRIPT_KILL.test(first.toString('latin1', 0, SCRIPT_KILL_BYTES_MAX));
    if (!isKill || this.router.cluster.password !== null || !(await this.options.killScripts())) return false;
    input.drop();
    client.write('+OK\r\n');
    return true;
  }
}
