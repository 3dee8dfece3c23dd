/**
 * Decides which node gets a new connection, and when a node loses its connections. Nodes are checked only while there are
 * clients, so an unused endpoint causes no messages in the cluster.
 *
 * A node knows only its own clients, as in PUBLISH, CLIENT LIST and MONITOR. So a new connection joins the open ones, whichever node leads.
 * CLIENT PAUSE also belongs to one node, and outlasts the connection that began it. So the node of the last client is preferred while it is paused.
 *
 * It ticks only while a request waits, a connection needs a node, or a node with clients is in doubt. A node that passes a check after a
 * request has arrived is expected to keep that waiting, as for BLPOP. Such clients and subscribers rely on the routine checks.
 *
 * A proxy gets every client. The other nodes stand in for it only once it has failed, and drain their clients when it is back.
 *
 * Before a client can go on at another node, the earlier connections are fenced: see `contracts/liveness/generations.ts`.
 */

import type { ClientHost } from '../../base/host/client-host.js';
import { KEEPALIVE_SECONDS, probeAfter } from '../../base/host/keepalive.js';
import type { Link } from '../../base/host/link.js';
import { Chances } from '../../base/progress/chances.js';
import { delaysOf, type Excuses, SLOW_MACHINE } from '../../base/progress/timeouts.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import type { NodeAddress } from '../api/backend.js';
import { NodeCheck, type ServedCluster } from './node-check.js';
import { OpenRequests } from './open-requests.js';

const TICK_MS = 100;
/** A node may fail its checks for this many election timeouts, and on a busy machine for at least `DOUBT_MS_MIN`. */
const DOUBT_ELECTIONS = 3;
const DOUBT_MS_MIN = 900;
/** After an election, the nodes do not all serve again at the same moment. */
const MISSES_MAX = 3;
/** How long the first connection waits for the preferred node once another one could serve it. */
const PREFERENCE_MS = 50;
/** The first check of a node is slow. Without this wait, the clients would get the quickest node instead of the preferred one. */
const FIRST_CHECK_MS = 500;
/** How long a connection waits for nodes that are expected to serve soon. */
const RETURN_MS_MAX = 60_000;

export interface Route {
  readonly check: NodeCheck;
  /** A client that has left stays here until the node has ended its connection, because its last writes may still be running. */
  readonly clients: Set<Link>;
  /** Those of `clients` whose socket the node has too. */
  readonly handedOver: WeakSet<Link>;
  /** The endpoint's own connections to the node, one for each client. */
  readonly links: Set<Link>;
  /** The generation of new connections; null if it could not be stored. */
  generation: number | null;
  /** Whether the node has no connection that is not fenced. A new endpoint does not know what its predecessor has left behind. */
  isFenced: boolean;
  /** When it last went from no client to one. */
  occupiedMs: number;
  readonly requests: OpenRequests;
  /** The ticks since its last successful check in which another node had one. */
  misses: number;
  /** When long work last kept all nodes from serving. */
  heldUpMs: number;
  /** The time that it has had for itself in its misses. A slow machine does not explain those. */
  readonly chances: Chances;
  /** What its clients have been given. The node's own probes reach only the endpoint. */
  keepaliveSeconds: number;
}

/** Several nodes have clients only if one has refused a connection. */
function longestOccupied(routes: readonly Route[]): Route | undefined {
  return routes
    .filter(({ clients }) => clients.size > 0)
    .sort((one, other) => one.occupiedMs - other.occupiedMs)[0];
}

export class Router {
  private readonly routes = new Map<string, Route>();
  /** Wakes the new connections that wait for a tick or a successful check. */
  private readonly choosers: (() => void)[] = [];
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
    private readonly log: (message: string) => void,
  ) {
    this.update(cluster);
  }

  /** Follows a change of the members. Those that stay keep their connections. */
  update(cluster: ServedCluster): void {
    this.cluster = cluster;
    const nodes = new Map(cluster.nodes.map((node) => [`${node.id} ${node.host}:${node.clientPort}`, node]));
    for (const [key, route] of this.routes) {
      if (nodes.has(key)) continue;
      this.fence(route);
      this.disconnect(route, 'is no longer a member');
      route.check.close();
      this.routes.delete(key);
    }
    for (const [key, node] of nodes) if (!this.routes.has(key)) this.routes.set(key, this.routeTo(node));
  }

  private get proxy(): Route | undefined {
    return [...this.routes.values()].find(({ check }) => check.address.id === this.cluster.proxy);
  }

  /** Checks the nodes that have clients, and those that may have come back. With shards, each node is judged against all others. */
  checkRoutinely(): void {
    const routes = [...this.routes.values()];
    if (routes.every(({ clients }) => clients.size === 0)) return;
    // The clients of an only node have nowhere to go, so there is no hurry.
    if (routes.length === 1 && this.ageMs(routes[0]?.check.servedMs ?? null) < this.cluster.requestTimeoutMs)
      return;
    for (const route of routes) {
      if (route.clients.size > 0 || route.check.doubtedMs !== null || this.cluster.sharding !== undefined)
        this.check(route);
    }
    this.checkUnusedProxy();
  }

  /** If the proxy passes, it gets the clients of other nodes. It also gets the next client, who would otherwise have to move at once. */
  checkUnusedProxy(): void {
    const { proxy } = this;
    const hasStandIn = [...this.routes.values()].some((one) => one !== proxy && one.clients.size > 0);
    if (proxy !== undefined && (hasStandIn || this.isProxyAway)) this.check(proxy);
  }

  hasAdmitted(client: Link): boolean {
    return [...this.routes.values()].some(({ clients }) => clients.has(client));
  }

  /** Has the nodes end the connections of the endpoint's clients, except those of `kept`. */
  drain(kept?: Route): void {
    for (const route of this.routes.values()) {
      if (route.clients.size === 0 || route === kept) continue;
      void route.check.drain().then((isKnown) => isKnown || this.disconnect(route, 'cannot drain'));
    }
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
    this.isTickPlanned = false;
    const routes = [...this.routes.values()];
    const isChoosing = this.choosers.length > 0;
    const isInDoubt = routes.some(({ check, clients }) => clients.size > 0 && check.doubtedMs !== null);
    this.expectsNodes =
      isChoosing && (routes.some(({ check }) => check.isDraining) || this.cluster.isRestarting());
    this.judge();
    this.judgeProxy();
    for (const wake of this.choosers.splice(0)) wake();
    for (const route of routes)
      if (route.requests.takeWaiting() || isChoosing || isInDoubt) this.check(route);
  }

  private judge(): void {
    for (const route of this.routes.values()) {
      const { address, doubtedMs, silentMs } = route.check;
      if (doubtedMs !== null && this.hasServed) route.misses += 1;
      if (route.misses >= MISSES_MAX && (route.clients.size > 0 || route === this.proxy))
        route.chances.look(this.hasServed && !this.isWorking(route));
      if (route.clients.size === 0) continue;
      // Closing makes the outcome of commands unknown, so a node gets more time if no other one does better.
      if (this.hasFailedForLong(route) && route.misses >= MISSES_MAX)
        this.disconnect(route, 'cannot serve, while other nodes can');
      else if (this.hasTimedOut(silentMs, this.cluster.requestTimeoutMs, delaysOf(address.id)))
        this.disconnect(route, 'does not answer');
    }
    this.hasServed = false;
  }

  /** A proxy that has no fence had the last client. If a command is restarting it, waiting costs the clients less than two moves. */
  private judgeProxy(): void {
    const { proxy } = this;
    if (proxy === undefined) return;
    // The clients would otherwise escape the fault, and lose their connections when it ends.
    if (proxy.check.isUnreachable && this.cluster.refusesClients?.(proxy.check.address.id)) return;
    const isGone = proxy.check.isUnreachable || proxy.check.isDraining;
    if (isGone && !proxy.isFenced && this.cluster.isRestarting()) return;
    if (isGone || (this.hasFailedForLong(proxy) && proxy.misses >= MISSES_MAX)) this.isProxyAway = true;
  }

  /**
   * Adds the client to a node that has passed a check since this call, so never to one that failed just before it. Without a majority, a
   * node that answers will do: it explains that to the client. Null if there is none. `refused`: those that did not accept the connection.
   *
   * While nodes restart on purpose, the client waits for one that serves, because it would pass an error on to its application.
   */
  async assign(client: Link, refused: Set<Route>): Promise<Route | null> {
    const sinceMs = this.host.nowMs();
    let waitingSinceMs = sinceMs;
    let preferenceEndMs = Number.POSITIVE_INFINITY;
    // While the proxy works, the other nodes need no check. If it is slow to pass, the next tick asks them too.
    for (const route of this.candidates()) this.check(route);
    for (;;) {
      this.planTick();
      await new Promise<void>((wake) => this.choosers.push(wake));
      if (client.destroyed) return null;
      const routes = this.candidates().filter((route) => !refused.has(route) && !route.check.isDraining);
      const serving = routes.find(({ check }) => check.servedMs >= sinceMs);
      if (serving === undefined && this.ageMs(sinceMs) < RETURN_MS_MAX && this.expectsNodes) {
        // The node that has refused the connection may be the one that returns.
        refused.clear();
        waitingSinceMs = this.host.nowMs();
      }
      const isLate =
        this.host.nowMs() >= preferenceEndMs ||
        this.hasTimedOut(waitingSinceMs, 2 * this.doubtMs, SLOW_MACHINE);
      const occupied = longestOccupied(routes);
      if (occupied !== undefined) {
        // The wait ends either way: a node that stays silent, or fails while another one serves, loses its clients.
        const isLastResort = serving === undefined && isLate && this.answers(occupied);
        const isBusy = this.ageMs(sinceMs) > TICK_MS && this.isWorking(occupied);
        if (occupied.check.servedMs >= sinceMs || isLastResort || isBusy) return this.admit(client, occupied);
        continue;
      }
      if (routes.some(({ check }) => check.isFirst && this.ageMs(check.doubtedMs) < FIRST_CHECK_MS)) continue;
      if (serving !== undefined) {
        if (this.isBestOf(routes, serving, sinceMs)) return this.admit(client, serving);
        preferenceEndMs = Math.min(preferenceEndMs, this.host.nowMs() + PREFERENCE_MS);
      }
      if (!isLate) continue;
      const route =
        serving ?? routes.find((one) => this.answers(one)) ?? routes.find((one) => this.isWorking(one));
      return route === undefined ? null : this.admit(client, route);
    }
  }

  /** Whether no answer is outstanding that could make another of `routes` preferable. That of the latest node may show a pause. */
  private isBestOf(routes: readonly Route[], serving: Route, sinceMs: number): boolean {
    const prompt = routes.filter(
      ({ check }) => !check.isUnreachable && this.ageMs(check.doubtedMs) < TICK_MS,
    );
    return (
      serving === prompt[0] && prompt.every((one) => one !== this.latest || one.check.servedMs >= sinceMs)
    );
  }

  /** The client counts at once, so that those which wait with it get the same node. */
  private admit(client: Link, route: Route): Route {
    invariant(!this.hasAdmitted(client), 'a client was given a second node');
    for (const other of this.routes.values())
      if (other !== route && other.clients.size === 0) this.fence(other);
    route.generation ??= this.cluster.beginGeneration(route.check.address.id);
    route.isFenced = false;
    this.latest = route;
    if (route.clients.size === 0) route.occupiedMs = this.host.nowMs();
    route.clients.add(client);
    probeAfter(client, route.keepaliveSeconds);
    return route;
  }

  private followKeepalive(route: Route): void {
    if (route.keepaliveSeconds === route.check.keepaliveSeconds) return;
    route.keepaliveSeconds = route.check.keepaliveSeconds;
    for (const client of route.clients) probeAfter(client, route.keepaliveSeconds);
  }

  private fence(route: Route): void {
    if (route.isFenced) return;
    route.generation = this.cluster.beginGeneration(route.check.address.id);
    route.isFenced = true;
  }

  /** A node that answers may wait for one that is starved. While no node serves, it may also wait for the long work of its leader. */
  private hasFailedForLong(route: Route): boolean {
    const { address, doubtedMs } = route.check;
    if (doubtedMs === null) return false;
    if (!this.answers(route)) return true;
    if (route.check.isDraining) return false;
    if (route.misses === 0 && [...this.routes.values()].some((one) => this.isWorking(one)))
      route.heldUpMs = this.host.nowMs();
    const excuses: Excuses = (cause, name) => cause !== 'work' || name === address.id;
    // The clients of a proxy have been promised their connections, for as long as their requests may wait.
    const timeoutMs = route === this.proxy ? this.cluster.requestTimeoutMs : this.doubtMs;
    if (route.chances.totalMs >= timeoutMs) return true;
    return this.hasTimedOut(Math.max(doubtedMs, route.heldUpMs), timeoutMs, excuses);
  }

  private answers({ check }: Route): boolean {
    return !this.hasTimedOut(check.silentMs, this.doubtMs, delaysOf(check.address.id));
  }

  /** Long work keeps a node from passing its checks, but its clients will get their replies. */
  private isWorking({ check }: Route): boolean {
    return Math.abs(this.host.wallMs() - this.cluster.progressedAtMs(check.address.id)) < this.doubtMs;
  }

  /** The most slots that a node which answers can serve. */
  private mostSlots(): number {
    const answering = [...this.routes.values()].filter((route) => this.answers(route));
    return Math.max(0, ...answering.map(({ check }) => check.slots));
  }

  private ageMs(sinceMs: number | null): number {
    return sinceMs === null ? 0 : this.host.nowMs() - sinceMs;
  }

  private hasTimedOut(sinceMs: number | null, timeoutMs: number, excuses: Excuses): boolean {
    return sinceMs !== null && this.host.timeouts.leftMs(sinceMs, timeoutMs, excuses) < 0;
  }

  private get doubtMs(): number {
    return Math.max(DOUBT_MS_MIN, DOUBT_ELECTIONS * this.cluster.electionTimeoutMs);
  }

  /** In the order of preference. The leader saves a hop. */
  private candidates(): readonly Route[] {
    const { proxy } = this;
    if (proxy !== undefined && !this.isProxyAway) return [proxy];
    const rankOf = (route: Route): number =>
      route === this.latest && route.check.isPaused ? 2 : Number(route.check.leads);
    return [...this.routes.values()].sort((one, other) => rankOf(other) - rankOf(one));
  }

  /** The next tick looks at the result. */
  private check({ check }: Route): void {
    void check.request();
    this.planTick();
  }

  private routeTo(node: NodeAddress): Route {
    const served = (): void => {
      route.misses = 0;
      route.chances.reset();
      this.followKeepalive(route);
      this.hasServed = true;
      if (route === this.proxy) {
        this.isProxyAway = false;
        this.drain(route);
      }
      for (const wake of this.choosers.splice(0)) wake();
    };
    const route: Route = {
      check: new NodeCheck(
        this.host,
        node,
        () => this.cluster,
        served,
        () => this.mostSlots(),
      ),
      clients: new Set(),
      handedOver: new WeakSet(),
      links: new Set(),
      generation: null,
      isFenced: false,
      occupiedMs: 0,
      // Ticks keep a fixed rhythm, so the first request after a rest waits only half a tick for its check, on average.
      requests: new OpenRequests(() => this.planTick(TICK_MS - (this.host.wallMs() % TICK_MS))),
      misses: 0,
      heldUpMs: 0,
      chances: new Chances(() => this.host.timeouts.usableMs(node.id)),
      keepaliveSeconds: KEEPALIVE_SECONDS,
    };
    return route;
  }

  /** A client that has closed its side by itself may want its last write done. That can happen until another client gets another node. */
  private disconnect(route: Route, reason: string): void {
    const { check, clients, handedOver, links } = route;
    if ([...clients].some((client) => !client.readableEnded && !client.destroyed)) this.fence(route);
    if (clients.size > 0) this.log(`${check.address.id} ${reason}; connections closed: ${clients.size}`);
    // Closing one copy of a socket would tell its client nothing. The relay ends such a socket once its link has closed.
    for (const socket of [...clients, ...links]) if (!handedOver.has(socket)) socket.destroy();
    clients.clear();
  }
}
