/** What the endpoint keeps for one node: its clients, their generation, and the evidence on whether it has failed. */

import type { ClientHost } from '../../base/host/client-host.js';
import { KEEPALIVE_SECONDS } from '../../base/host/keepalive.js';
import { Chances } from '../../base/progress/chances.js';
import { delaysOf, type Excuses } from '../../base/progress/timeouts.js';
import { processName } from '../../contracts/members/proxy-name.js';
import type { Sender } from '../../door/handover/sender.js';
import { invariant } from '../../protocols/consensus/invariant.js';
import type { NodeAddress } from '../api/backend.js';
import type { Candidate } from './choose-node.js';
import { NodeCheck, type ServedCluster } from './node-check.js';
import { OpenRequests } from './open-requests.js';

/** A node may fail its checks for this many election timeouts, and on a busy machine for at least `DOUBT_MS_MIN`. */
const DOUBT_ELECTIONS = 3;
const DOUBT_MS_MIN = 900;
/** After an election, the nodes do not all serve again at the same moment. */
const MISSES_MAX = 3;

export function doubtMsOf({ electionTimeoutMs }: ServedCluster): number {
  return Math.max(DOUBT_MS_MIN, DOUBT_ELECTIONS * electionTimeoutMs);
}

export interface RouteClient {
  readonly isGone: boolean;
  /** It is gone, or has closed its side by itself. */
  readonly hasLeft: boolean;
  probeAfter(seconds: number): void;
  /** Ends the connection without its node, and releases it from the route. */
  cutOff(): void;
}

/** What a route needs of its router. */
export interface Routing {
  readonly cluster: ServedCluster;
  readonly routes: readonly Route[];
  log(message: string): void;
  served(route: Route): void;
  requested(): void;
}

export class Route implements Candidate {
  readonly check: NodeCheck;
  readonly requests: OpenRequests;
  /** That of new connections; null if it could not be stored. See `contracts/liveness/generations.ts`. */
  generation: number | null = null;
  /** The node has no connection that is not fenced. A new endpoint does not know what its predecessor has left behind. */
  isFenced = false;
  occupiedMs: number | null = null;
  /** What its clients have been given. The node's own probes of a relayed client reach only the endpoint. */
  keepaliveSeconds: number = KEEPALIVE_SECONDS;
  /** A client that has left stays here until the node has ended its connection, because its last writes may still be running. */
  private readonly clients = new Set<RouteClient>();
  /** The ticks since its last successful check in which another node had one. */
  private misses = 0;
  /** When it last had an excuse for not serving: long work that holds up all nodes, or a partition. */
  private heldUpMs = 0;
  /** The time that it has had for itself in its misses. A slow machine does not explain those. */
  private readonly chances: Chances;

  /** `senderTo` has the channel to the newest process of a node, if there is one. */
  constructor(
    private readonly host: ClientHost,
    readonly address: NodeAddress,
    private readonly routing: Routing,
    private readonly senderTo: (node: string) => Sender | undefined,
  ) {
    const mostSlots = (): number =>
      Math.max(0, ...routing.routes.map(({ answers, check }) => (answers ? check.slots : 0)));
    this.check = new NodeCheck(
      host,
      address,
      () => routing.cluster,
      () => this.served(),
      mostSlots,
    );
    this.requests = new OpenRequests(() => routing.requested());
    this.chances = new Chances(() => host.timeouts.usableMs(address.id));
  }

  get cluster(): ServedCluster {
    return this.routing.cluster;
  }

  get isProxy(): boolean {
    return this.address.id === this.cluster.proxy;
  }

  get isOccupied(): boolean {
    return this.clients.size > 0;
  }

  /** Undefined if it cannot be handed sockets. Without a generation, nothing could stop it from running what it reads after `giveUp`. */
  get sender(): Sender | undefined {
    const sender = this.senderTo(this.address.id);
    return this.generation !== null && sender?.isOpen ? sender : undefined;
  }

  get answers(): boolean {
    return !this.isSilentFor(doubtMsOf(this.cluster));
  }

  get isWorking(): boolean {
    const { cluster } = this;
    return Math.abs(this.host.wallMs() - cluster.progressedAtMs(this.address.id)) < doubtMsOf(cluster);
  }

  /** The proxy is the application's side of a partition. So it keeps its clients, even if only the other side can serve. */
  get isCutOffProxy(): boolean {
    const { address, check, cluster } = this;
    return this.isProxy && !check.isDraining && this.answers && cluster.isPartitioned?.(address.id) === true;
  }

  /** Closing makes the outcome of commands unknown, so a node gets more time if no other one does better. */
  get hasFailed(): boolean {
    return this.hasFailedForLong() && this.misses >= MISSES_MAX;
  }

  /** Call this before a client is taken. What earlier clients have left at other nodes must not take effect after its commands. */
  open(): void {
    for (const other of this.routing.routes) if (other !== this && !other.isOccupied) other.fence();
    this.generation ??= this.cluster.beginGeneration(this.address.id);
    this.isFenced = false;
  }

  take(client: RouteClient): void {
    invariant(!this.isFenced, 'a client was given a node that is fenced');
    this.occupiedMs ??= this.host.nowMs();
    this.clients.add(client);
  }

  release(client: RouteClient): void {
    invariant(this.clients.delete(client), 'a client left a node that did not count it');
    if (!this.isOccupied) this.occupiedMs = null;
  }

  /** Call this at each tick. `hasOtherServed`: whether any node has passed a check since the last one. */
  judge(hasOtherServed: boolean): void {
    if (this.check.doubtedMs !== null && hasOtherServed) this.misses += 1;
    if (this.check.doubtedMs !== null && this.isCutOffProxy) {
      this.forgive();
      this.heldUpMs = this.host.nowMs();
    }
    if (this.misses >= MISSES_MAX && (this.isOccupied || this.isProxy))
      this.chances.look(hasOtherServed && !this.isWorking);
    if (!this.isOccupied) return;
    if (this.hasFailed) this.giveUp('cannot serve, while other nodes can');
    else if (this.isSilentFor(this.cluster.requestTimeoutMs)) this.giveUp('does not answer');
  }

  /** The node is no longer a member. */
  remove(): void {
    this.fence();
    this.giveUp('is no longer a member');
    this.check.close();
  }

  private forgive(): void {
    this.misses = 0;
    this.chances.reset();
  }

  private served(): void {
    this.forgive();
    if (this.keepaliveSeconds !== this.check.keepaliveSeconds) {
      this.keepaliveSeconds = this.check.keepaliveSeconds;
      for (const client of this.clients) client.probeAfter(this.keepaliveSeconds);
    }
    this.routing.served(this);
  }

  private fence(): void {
    if (this.isFenced) return;
    this.generation = this.cluster.beginGeneration(this.address.id);
    this.isFenced = true;
  }

  /** A client that has closed its side by itself may want its last write done. That can happen until another client gets another node. */
  private giveUp(reason: string): void {
    const { address, clients } = this;
    if (!this.isOccupied) return;
    if (clients.values().some(({ hasLeft }) => !hasLeft)) this.fence();
    this.routing.log(`${processName(address.id)} ${reason}; connections closed: ${clients.size}`);
    this.senderTo(address.id)?.giveUp();
    for (const client of clients) client.cutOff();
    invariant(!this.isOccupied, 'a node that was given up still has clients');
  }

  /** A node that answers may wait for one that is starved. While no node serves, it may also wait for the long work of its leader. */
  private hasFailedForLong(): boolean {
    const { address, check, host, routing } = this;
    if (check.doubtedMs === null) return false;
    if (!this.answers) return true;
    if (check.isDraining) return false;
    if (this.misses === 0 && routing.routes.some((one) => one.isWorking)) this.heldUpMs = host.nowMs();
    const excuses: Excuses = (cause, name) => cause !== 'work' || name === address.id;
    // The clients of a proxy have been promised their connections, for as long as their requests may wait.
    const timeoutMs = this.isProxy ? routing.cluster.requestTimeoutMs : doubtMsOf(routing.cluster);
    if (this.chances.totalMs >= timeoutMs) return true;
    return host.timeouts.leftMs(Math.max(check.doubtedMs, this.heldUpMs), timeoutMs, excuses) < 0;
  }

  private isSilentFor(timeoutMs: number): boolean {
    const { silentMs } = this.check;
    return silentMs !== null && this.host.timeouts.leftMs(silentMs, timeoutMs, delaysOf(this.address.id)) < 0;
  }
}
