/**
 * Keeps a route for each node, has them checked, and lets new clients wait until `choose-node.ts` has one for them. Nodes are checked only
 * while there are clients, so an unused endpoint causes no messages in the cluster.
 *
 * It ticks only while a request waits, a client needs a node, or a node with clients is in doubt. A node that passes a check after a
 * request has arrived is expected to keep that waiting, as for BLPOP. Such clients and subscribers rely on the routine checks.
 *
 * A proxy gets every client. The other nodes stand in for it only once it has failed, and drain their clients when it is back.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { SLOW_MACHINE } from '../../base/progress/timeouts.js';
import type { Sender } from '../../door/handover/sender.js';
import type { NodeAddress } from '../api/backend.js';
import { chooseNode } from './choose-node.js';
import type { ServedCluster } from './node-check.js';
import { doubtMsOf, Route, type RouteClient, type Routing } from './route.js';

const TICK_MS = 100;
/** How long the first client waits for the preferred node once another one could serve it. */
const PREFERENCE_MS = 50;
/** How long a client waits for nodes that are expected to serve soon. */
const RETURN_MS_MAX = 60_000;

/** A client that needs a node. */
interface Applicant {
  readonly client: RouteClient;
  readonly declined: Set<Route>;
  readonly chosen: (route: Route | null, hasWaited: boolean) => void;
  readonly arrivedMs: number;
  /** Since when no node is expected to return. */
  hopelessMs: number;
  preferenceEndMs: number;
}

export class Router implements Routing {
  routes: readonly Route[] = [];
  private readonly applicants = new Set<Applicant>();
  /** By node. */
  private readonly senders = new Map<string, Sender>();
  private hasServed = false;
  private isTickPlanned = false;
  /** As of the last tick: nodes are leaving or returning on purpose. */
  private expectsNodes = false;
  /** The proxy has failed, and has not passed a check since. */
  private isProxyAway = false;
  /** The node that got the latest client. */
  private latest: Route | undefined;

  constructor(
    private readonly host: ClientHost,
    public cluster: ServedCluster,
    readonly log: (message: string) => void,
  ) {
    this.update(cluster);
  }

  /** Follows a change of the members. Those that stay keep their connections. */
  update(cluster: ServedCluster): void {
    const keyOf = ({ clientPort, host, id }: NodeAddress): string => `${id} ${host}:${clientPort}`;
    const former = new Map(this.routes.map((route) => [keyOf(route.address), route]));
    const senderTo = (node: string): Sender | undefined => this.senders.get(node);
    this.cluster = cluster;
    this.routes = cluster.nodes.map(
      (node) => former.get(keyOf(node)) ?? new Route(this.host, node, this, senderTo),
    );
    for (const route of former.values()) if (!this.routes.includes(route)) route.remove();
  }

  /** A process of the node takes sockets from now on. It has the node's folder, so any earlier one has ended. */
  addSender(node: string, sender: Sender): void {
    const former = [...this.senders].filter(([id, { isOpen }]) => id === node || !isOpen);
    for (const [id, one] of former) {
      this.senders.delete(id);
      one.close();
    }
    this.senders.set(node, sender);
    sender.onRequests = () => this.routes.find(({ address }) => address.id === node)?.requests.reported();
  }

  /**
   * Calls `chosen` with the client's node, at once if one has just passed a check. Null if there is none, or if the client is gone. While nodes
   * restart on purpose, the client waits for one that serves, because it would pass an error on to its application.
   */
  assign(client: RouteClient, declined: Set<Route>, chosen: Applicant['chosen']): void {
    const arrivedMs = this.host.nowMs();
    const preferenceEndMs = Number.POSITIVE_INFINITY;
    const applicant = { client, declined, chosen, arrivedMs, hopelessMs: arrivedMs, preferenceEndMs };
    if (this.decide(applicant, false)) return;
    this.applicants.add(applicant);
    // While the proxy works, the other nodes need no check. If it is slow to pass, the next tick asks them too.
    for (const route of this.candidates) this.check(route);
    this.planTick();
  }

  /** Checks the nodes that have clients, and those that may have come back. With shards, each node is judged against all others. */
  checkRoutinely(): void {
    const { cluster, host, routes } = this;
    if (!routes.some(({ isOccupied }) => isOccupied)) return;
    // The clients of an only node have nowhere to go, so there is no hurry.
    if (routes.length === 1 && routes[0]?.check.hasServedSince(host.nowMs() - cluster.requestTimeoutMs))
      return;
    for (const route of routes)
      if (route.isOccupied || route.check.doubtedMs !== null || cluster.sharding !== undefined)
        this.check(route);
    this.checkUnusedProxy();
  }

  /** If the proxy passes, it gets the clients of other nodes. It also gets the next client, who would otherwise have to move at once. */
  checkUnusedProxy(): void {
    const { proxy } = this;
    const hasStandIn = this.routes.some((one) => one !== proxy && one.isOccupied);
    if (proxy !== undefined && (hasStandIn || this.isProxyAway)) this.check(proxy);
  }

  /** Has the nodes end the connections of the endpoint's clients, except those of `kept`. */
  drain(kept?: Route): void {
    for (const route of this.routes) if (route.isOccupied && route !== kept) void route.check.drain();
  }

  served(route: Route): void {
    this.hasServed = true;
    if (route.isProxy) {
      this.isProxyAway = false;
      this.drain(route);
    }
    this.decideAll();
  }

  /** Ticks keep a fixed rhythm, so the first request after a rest waits only half a tick for its check, on average. */
  requested(): void {
    this.planTick(TICK_MS - (this.host.wallMs() % TICK_MS));
  }

  private get proxy(): Route | undefined {
    return this.routes.find(({ isProxy }) => isProxy);
  }

  private get candidates(): readonly Route[] {
    const { proxy } = this;
    return proxy === undefined || this.isProxyAway ? this.routes : [proxy];
  }

  /** The next tick looks at the result. */
  private check({ check }: Route): void {
    void check.request();
    this.planTick();
  }

  private planTick(delayMs = TICK_MS): void {
    if (this.isTickPlanned) return;
    this.isTickPlanned = true;
    const fired = this.host.timeouts.expectTimer(delayMs);
    this.host.after(delayMs, () => {
      fired();
      this.tick();
    });
  }

  private tick(): void {
    const { routes } = this;
    this.isTickPlanned = false;
    const isChoosing = this.applicants.size > 0;
    const isInDoubt = routes.some(({ check, isOccupied }) => isOccupied && check.doubtedMs !== null);
    this.expectsNodes =
      isChoosing && (routes.some(({ check }) => check.isDraining) || this.cluster.isRestarting());
    for (const route of routes) route.judge(this.hasServed);
    this.hasServed = false;
    this.judgeProxy();
    this.decideAll();
    for (const route of routes)
      if (route.requests.takeWaiting() || isChoosing || isInDoubt) this.check(route);
  }

  /** A proxy that has no fence had the last client. If a command is restarting it, waiting costs the clients less than two moves. */
  private judgeProxy(): void {
    const { cluster, proxy } = this;
    if (proxy === undefined) return;
    // The clients would otherwise escape the fault, and lose their connections when it ends.
    if (proxy.check.isUnreachable && (proxy.isCutOffProxy || cluster.refusesClients?.(proxy.address.id)))
      return;
    const isGone = proxy.check.isUnreachable || proxy.check.isDraining;
    if (isGone && !proxy.isFenced && cluster.isRestarting()) return;
    if (isGone || proxy.hasFailed) this.isProxyAway = true;
  }

  private decideAll(): void {
    for (const applicant of this.applicants)
      if (this.decide(applicant, true)) this.applicants.delete(applicant);
  }

  /** Returns false if the client has to wait. Otherwise it counts at its node at once, so that those which wait with it get the same. */
  private decide(applicant: Applicant, hasWaited: boolean): boolean {
    const { cluster, host, latest } = this;
    const { arrivedMs, client, declined } = applicant;
    const nowMs = host.nowMs();
    const nodes = this.candidates.filter((route) => !declined.has(route) && !route.check.isDraining);
    const isServed = nodes.some(({ check }) => check.hasServedSince(arrivedMs));
    if (hasWaited && !isServed && this.expectsNodes && nowMs - arrivedMs < RETURN_MS_MAX) {
      // The node that has declined the connection may be the one that returns.
      declined.clear();
      applicant.hopelessMs = nowMs;
    }
    const isLate =
      nowMs >= applicant.preferenceEndMs ||
      host.timeouts.leftMs(applicant.hopelessMs, 2 * doubtMsOf(cluster), SLOW_MACHINE) < 0;
    const choice = client.isGone ? 'refuse' : chooseNode(nodes, { arrivedMs, nowMs, isLate, latest });
    if (choice === 'wait for better')
      applicant.preferenceEndMs = Math.min(applicant.preferenceEndMs, nowMs + PREFERENCE_MS);
    if (choice === 'wait' || choice === 'wait for better') return false;
    const route = choice === 'refuse' ? null : choice;
    route?.open();
    this.latest = route ?? latest;
    applicant.chosen(route, hasWaited);
    return true;
  }
}
