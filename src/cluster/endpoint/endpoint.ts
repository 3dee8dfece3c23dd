/** One address for a whole cluster: it accepts clients, each of which is a `Connection`, and stops without losing a reply. */

import type { ClientHost } from '../../base/host/client-host.js';
import type { Link } from '../../base/host/link.js';
import { every, timeLimitOf } from '../../base/host/waiting.js';
import { deniedLine } from '../../base/resp/error-code.js';
import { DRAIN_TIMES } from '../../contracts/draining/draining.js';
import { awaitReaders } from '../../contracts/draining/unread-replies.js';
import { Admission, type Handshakes } from '../../door/admission/admission.js';
import type { Owners } from '../../door/admission/owner-check.js';
import type { Refusals } from '../../door/admission/refusals.js';
import type { Greeting } from '../../door/handover/handover.js';
import { FRESH_MS } from './choose-node.js';
import { Connection, type ConnectionContext } from './connection.js';
import { HEALTH_CHECK, healthReply } from './health-check.js';
import type { ServedCluster } from './node-check.js';
import { RelayBuffers } from './relay.js';
import { Router } from './router.js';

/** How often an endpoint without waiting requests looks at its files and nodes. */
const ROUTINE_MS = 1000;
/** The same under the adaptive heartbeat, which accepts that a node that hangs is noticed a second later. */
const IDLE_ROUTINE_MS = 2000;
/** How long a stopping endpoint waits for its clients after the nodes' drain has reached its bound. */
const CLOSE_MS = 500;
/** A drain misses the clients that are still on their way to the node, so a stopping endpoint repeats it this often. */
const DRAIN_INTERVAL_MS = 250;

export interface EndpointOptions
  extends Pick<ConnectionContext, 'hasLongScripts' | 'incidents' | 'killScripts'> {
  readonly port: number;
  /** Its clients see one Redis without cluster support. */
  readonly standalone: boolean;
  readonly owners: Owners;
  readonly refusals: Refusals;
  /** Null without TLS. */
  tls(): Handshakes | null;
  isLoopback(host: string): boolean;
  log(message: string): void;
  /** Calls `update` if the cluster has changed. It runs for new clients, and routinely. */
  refresh(): void;
}

export class Endpoint {
  readonly router: Router;
  private readonly context: ConnectionContext;
  private readonly connections = new Set<Connection>();
  private refreshedMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly host: ClientHost,
    cluster: ServedCluster,
    private readonly options: EndpointOptions,
  ) {
    const router = new Router(host, cluster, (message) => {
      options.log(message);
      options.incidents.report('outage', `The endpoint found that ${message}`);
    });
    const admission = new Admission({
      ...options,
      scheduler: host,
      // The nodes see only the endpoint's user, so they cannot check this.
      owners: () => (router.cluster.password === null ? options.owners : null),
      deniedLine,
      publicReply: (first) => this.answerHealthCheck(first),
    });
    const greetingOf = (client: Link): Greeting => this.greetingOf(client);
    this.router = router;
    this.context = { ...options, host, admission, router, buffers: new RelayBuffers(host), greetingOf };
  }

  /** Begins the routine checks, which go on until the process ends. */
  start(): void {
    this.host.after(this.router.cluster.adaptiveHeartbeat ? IDLE_ROUTINE_MS : ROUTINE_MS, () => {
      this.options.refresh();
      this.router.checkRoutinely();
      this.start();
    });
  }

  accept(client: Link): Promise<void> {
    const { connections, host } = this;
    if (host.nowMs() - this.refreshedMs >= FRESH_MS) {
      this.refreshedMs = host.nowMs();
      this.options.refresh();
    }
    const connection = new Connection(this.context, client);
    connections.add(connection);
    client.on('close', () => connections.delete(connection));
    return connection.admit();
  }

  /** Stop listening first, and end the process afterwards. The endpoint does not know where a command ends, so the nodes drain its clients. */
  stop(): Promise<void> {
    const { connections, host, router } = this;
    const drain = (): void => {
      for (const connection of connections) connection.stop();
      router.drain();
    };
    drain();
    // A node that hangs would keep its copies of the sockets open after this process has ended.
    router.checkRoutinely();
    const limit = timeLimitOf(host, DRAIN_TIMES.totalMs + CLOSE_MS);
    return awaitReaders([...connections], DRAIN_TIMES.readMs, limit, host).finally(
      every(host, DRAIN_INTERVAL_MS, drain),
    );
  }

  /** A health check does not count as a client, so that watching a cluster causes no reads in it. */
  private answerHealthCheck(first: Buffer): string | undefined {
    if (first.length !== HEALTH_CHECK.length || first.toString('latin1') !== HEALTH_CHECK) return undefined;
    // A command that has started the proxy ends with this check, and its user expects the clients to be there.
    this.options.refresh();
    this.router.checkUnusedProxy();
    return healthReply(this.host.pid);
  }

  private greetingOf({ localAddress }: Link): Greeting {
    const { isLoopback, port, standalone } = this.options;
    const host = localAddress === undefined || isLoopback(localAddress) ? undefined : localAddress;
    return {
      endpoint: { isStandalone: standalone, port, host },
      hasShards: this.router.cluster.sharding !== undefined,
    };
  }
}
