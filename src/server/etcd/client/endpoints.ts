/**
 * Which endpoints may be used. An address proves nothing: behind a tunnel or a port mapping, it may lead to an unrelated etcd. So
 * each new connection has to show the pinned cluster id first.
 */

import { errorMessage } from '../../../base/errors/user-error.js';
import { isSocketUrl } from '../../../contracts/configuration/etcd-sockets.js';
import type { Member } from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import type { ClusterPin, EtcdAccess } from './access.js';
import { mayTry } from './advertised-urls.js';
import { type CallFailure, isAboutUser, misattached, proxyStatusIn } from './call-failure.js';
import { DatabaseGrowth } from './database-growth.js';
import type { Identity } from './identify.js';
import { MemberHealth } from './member-health.js';
import type { Connection, Transport } from './transport.js';

/** How long the first connections may take. */
const START_MS_MAX = 2500;
const RETRY_MS = 200;
const RETRY_MS_MAX = 3000;

export interface Endpoint {
  readonly connection: Connection;
  /** An advertised URL counts as learned once the pinned cluster has answered there. Until then, its failures mean nothing. */
  origin: 'given' | 'advertised' | 'learned';
  memberId: bigint | null;
  /** Who answered, and on which generation of the connection. */
  identified: { readonly clusterId: bigint; readonly generation: number } | null;
  /** Why it could not be identified, or why its last call got no answer of etcd. */
  failure: CallFailure | null;
  /** A learner serves only its status and stale reads. */
  isLearner: boolean;
  /** That of its last answer that needed a majority; 0 before the first. */
  term: number;
  readonly health: MemberHealth;
  readonly growth: DatabaseGrowth;
  /** Whether it does not know the token, as after a restart. The others may. */
  refusesToken: boolean;
}

export class Endpoints {
  /** Those that the user gave come first. They are never dropped, because they may be proxies or tunnels. */
  all: readonly Endpoint[];
  /** For each endpoint that waits for another attempt to identify it, the function that starts the attempt. */
  private readonly retries = new WeakMap<Endpoint, () => void>();
  private isClosed = false;
  private clusterId: bigint | null;
  private readonly startedMs: number;

  constructor(
    private readonly access: EtcdAccess,
    private readonly pin: ClusterPin,
    private readonly host: Pick<Host, 'after' | 'log' | 'nowMs'>,
    private readonly transport: Pick<Transport, 'connect'>,
    private readonly identify: (connection: Connection) => Promise<Identity | CallFailure>,
  ) {
    this.clusterId = pin.id === null ? null : BigInt(`0x${pin.id}`);
    this.startedMs = host.nowMs();
    const given = access.endpoints;
    const learned = (pin.learned?.urls ?? []).filter((url) => !given.includes(url) && mayTry(url, given));
    this.all = [
      ...given.map((url) => this.open(url, 'given')),
      ...learned.map((url) => this.open(url, 'learned')),
    ];
  }

  get learned(): readonly string[] {
    return this.all.filter(({ origin }) => origin === 'learned').map(({ connection }) => connection.endpoint);
  }

  get hasUsable(): boolean {
    return this.all.some((one) => this.isUsable(one));
  }

  /** The given URLs at which another cluster has answered last. */
  get unrelated(): readonly string[] {
    if (this.clusterId === null) return [];
    return this.all
      .filter(
        ({ identified, origin }) =>
          origin === 'given' && identified !== null && identified.clusterId !== this.clusterId,
      )
      .map(({ connection }) => connection.endpoint);
  }

  /** Whether some have neither answered nor failed since the start. */
  get isConnecting(): boolean {
    return (
      this.isStarting &&
      this.all.some(
        ({ connection, failure, identified, origin }) =>
          origin !== 'advertised' && !(identified || failure || connection.hasFailed),
      )
    );
  }

  /** Why waiting for a usable endpoint is pointless; null if it is not. */
  get refusal(): CallFailure | null {
    const urls = this.access.endpoints;
    if (this.unrelated.length === urls.length && !this.hasUsable && !this.isConnecting) {
      return misattached(
        `a different etcd cluster now answers at ${urls.join(', ')}`,
        'If it replaces the attached one, detach the cluster and attach it again',
      );
    }
    if (this.all.every(({ isLearner }) => isLearner)) {
      return misattached(
        `${urls.join(', ')} is a learner of etcd, which accepts no writes and does not list the other members`,
        'Attach the URL of a voting member',
      );
    }
    if (this.clusterId === null && !this.isStarting && this.all.some(({ identified }) => identified)) {
      return misattached(
        `${urls[0]} does not answer, and the other endpoints may belong to a different etcd cluster`,
        'Start that member, or detach the cluster and attach one that runs',
      );
    }
    if (this.isConnecting || this.hasUsable) return null;
    return (
      this.all.find(
        ({ failure, origin }) => origin !== 'advertised' && failure !== null && isAboutUser(failure),
      )?.failure ?? null
    );
  }

  /** Null unless only proxies answer. It continues "The gateway". */
  get proxyObstacle(): string | null {
    const open = this.all.filter(({ connection, origin }) => origin !== 'advertised' && connection.isReady);
    const statuses = open.map(({ failure }) => proxyStatusIn(failure));
    if (open.length === 0 || statuses.includes(null)) return null;
    return `reaches only the proxy at ${open[0]?.connection.endpoint}, which answers with the HTTP status ${statuses[0]}. See the log of the proxy, and check that it reaches etcd`;
  }

  find(url: string): Endpoint | undefined {
    return this.all.find(({ connection }) => connection.endpoint === url);
  }

  isUsable({ connection, identified }: Endpoint): boolean {
    return (
      identified?.generation === connection.generation &&
      identified.clusterId === this.clusterId &&
      connection.isReady
    );
  }

  /** Checks the id in an answer, because a proxy may change servers behind an open connection. */
  confirm(endpoint: Endpoint, clusterId: bigint): boolean {
    if (clusterId === this.clusterId) return true;
    const { generation } = endpoint.connection;
    if (endpoint.identified?.clusterId === this.clusterId) void this.check(endpoint, generation);
    endpoint.identified = { clusterId, generation };
    return false;
  }

  /** Call it with the members that the pinned cluster has just listed. */
  follow(members: readonly Member[]): void {
    if (this.pin.learned === undefined || this.isConnecting || this.isClosed) return;
    const usable = this.all.filter((one) => this.isUsable(one));
    const listed = members.flatMap(({ clientUrls }) => clientUrls);
    // The list may come from a member that is behind, so an endpoint stays while it answers.
    const gone = this.all.filter(
      (one) => one.origin !== 'given' && !usable.includes(one) && !listed.includes(one.connection.endpoint),
    );
    // A member that answers through a proxy or a tunnel needs no second address.
    const added = members
      .filter(({ id }) => !usable.some(({ memberId }) => memberId === id))
      .flatMap(({ clientUrls }) => clientUrls)
      .filter((url) => this.find(url) === undefined && mayTry(url, this.access.endpoints));
    this.all = [
      ...this.all.filter((one) => !gone.includes(one)),
      ...[...new Set(added)].map((url) => this.open(url, 'advertised')),
    ];
    for (const { connection } of gone) connection.close();
    if (gone.length > 0) this.saveLearned();
  }

  /** Call it when there is a new password. */
  retryRejected(): void {
    for (const endpoint of this.all) {
      if (endpoint.failure === null || !isAboutUser(endpoint.failure)) continue;
      endpoint.failure = null;
      this.retries.get(endpoint)?.();
    }
  }

  close(): void {
    this.isClosed = true;
    for (const { connection } of this.all) connection.close();
  }

  private open(url: string, origin: Endpoint['origin']): Endpoint {
    const connection: Connection = this.transport.connect(url, () => {
      endpoint.health.reconnected();
      void this.check(endpoint, connection.generation);
    });
    const endpoint: Endpoint = {
      connection,
      origin,
      memberId: null,
      identified: null,
      failure: null,
      isLearner: false,
      term: 0,
      health: new MemberHealth(),
      growth: new DatabaseGrowth(),
      refusesToken: false,
    };
    return endpoint;
  }

  /** A full disk must not end a gateway, which needs the file only at its next start. */
  private saveLearned(): void {
    const { learned } = this;
    this.host.log.info({ learned }, 'the known members of etcd have changed');
    try {
      this.pin.learned?.save(learned);
    } catch (error) {
      this.host.log.warn({ reason: errorMessage(error) }, 'could not save the members of etcd');
    }
  }

  private get isStarting(): boolean {
    return this.host.nowMs() - this.startedMs < START_MS_MAX;
  }

  private async check(endpoint: Endpoint, generation: number, retryMs = RETRY_MS): Promise<void> {
    const { connection } = endpoint;
    if (generation !== connection.generation) return;
    const found = await this.identify(connection);
    if (generation !== connection.generation) return;
    if ('type' in found) {
      endpoint.failure = found;
      endpoint.isLearner = found.type === 'notDone' && found.reason === 'learner';
    } else {
      if (this.clusterId === null && this.isIntended(endpoint, found)) {
        this.pin.save(found.clusterId.toString(16));
        this.clusterId = found.clusterId;
      }
      endpoint.failure = null;
      endpoint.isLearner = found.isLearner;
      endpoint.identified = { clusterId: found.clusterId, generation };
      endpoint.memberId = found.memberId;
      if (found.clusterId === this.clusterId) {
        if (endpoint.origin !== 'advertised') return;
        endpoint.origin = 'learned';
        this.saveLearned();
        return;
      }
    }
    const retry = (): void => {
      if (this.retries.get(endpoint) !== retry) return;
      this.retries.delete(endpoint);
      void this.check(endpoint, generation, Math.min(2 * retryMs, RETRY_MS_MAX));
    };
    this.retries.set(endpoint, retry);
    this.host.after(retryMs, retry);
  }

  /** Only the first URL was certainly given by the user. While it is down, a cluster that has a member there counts, too. */
  private isIntended(endpoint: Endpoint, { advertised }: Identity): boolean {
    const [first = endpoint] = this.all;
    // Only conclave's own members listen in the private folder of the sockets.
    if (endpoint === first || isSocketUrl(endpoint.connection.endpoint)) return true;
    return (first.connection.hasFailed || !this.isStarting) && advertised.includes(first.connection.endpoint);
  }
}
