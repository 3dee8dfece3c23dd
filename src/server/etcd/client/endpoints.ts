/**
 * Which endpoints may be used. An address proves nothing: behind a tunnel or a port mapping, it may lead to an unrelated etcd. So
 * each new connection has to show the pinned cluster id first.
 */
import type { Host } from '../../replica/contract/host.js';
import type { ClusterPin, EtcdAccess } from '../settings.js';
import { type CallFailure, isAboutUser, misattached } from './call-failure.js';
import type { Identity } from './identify.js';
import { MemberConnection } from './member-connection.js';

/** How long the first connections may take. */
const START_MS_MAX = 2500;
const RETRY_MS = 200;
const RETRY_MS_MAX = 3000;

export interface Endpoint {
  readonly connection: MemberConnection;
  /** Who answered, and on which generation of the connection. */
  identified: { readonly clusterId: bigint; readonly generation: number } | null;
  /** Why it could not be identified. */
  failure: CallFailure | null;
  /** A learner serves only its status and stale reads. */
  isLearner: boolean;
  avoidedUntilMs: number;
  /** Whether it does not know the token, as after a restart. The others may. */
  refusesToken: boolean;
}

export class Endpoints {
  readonly all: readonly Endpoint[];
  private clusterId: bigint | null;
  private readonly startedMs: number;

  constructor(
    { certificates, endpoints }: EtcdAccess,
    private readonly pin: ClusterPin,
    private readonly host: Pick<Host, 'after' | 'nowMs'>,
    private readonly identify: (connection: MemberConnection) => Promise<Identity | CallFailure>,
  ) {
    this.clusterId = pin.id === null ? null : BigInt(`0x${pin.id}`);
    this.startedMs = host.nowMs();
    this.all = endpoints.map((url) => {
      const connection: MemberConnection = new MemberConnection(
        url,
        certificates,
        () => void this.check(endpoint, connection.generation),
      );
      const endpoint: Endpoint = {
        connection,
        identified: null,
        failure: null,
        isLearner: false,
        avoidedUntilMs: 0,
        refusesToken: false,
      };
      return endpoint;
    });
  }

  /** The URLs at which another cluster has answered last. */
  get unrelated(): readonly string[] {
    if (this.clusterId === null) return [];
    return this.all
      .filter(({ identified }) => identified !== null && identified.clusterId !== this.clusterId)
      .map(({ connection }) => connection.endpoint);
  }

  /** Whether some have neither answered nor failed since the start. */
  get isConnecting(): boolean {
    return (
      this.isStarting &&
      this.all.some(({ connection, failure, identified }) => !(identified || failure || connection.hasFailed))
    );
  }

  /** Why waiting for a usable endpoint is pointless; null if it is not. */
  get refusal(): CallFailure | null {
    const urls = this.all.map(({ connection }) => connection.endpoint);
    if (this.unrelated.length === urls.length) {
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
    if (this.isConnecting || this.all.some((one) => this.isUsable(one))) return null;
    return this.all.find(({ failure }) => failure !== null && isAboutUser(failure))?.failure ?? null;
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
      if (found.clusterId === this.clusterId) return;
    }
    this.host.after(
      retryMs,
      () => void this.check(endpoint, generation, Math.min(2 * retryMs, RETRY_MS_MAX)),
    );
  }

  /** Only the first URL was certainly given by the user. While it is down, a cluster that has a member there counts, too. */
  private isIntended(endpoint: Endpoint, { advertised }: Identity): boolean {
    const [first = endpoint] = this.all;
    if (endpoint === first) return true;
    return (first.connection.hasFailed || !this.isStarting) && advertised.includes(first.connection.endpoint);
  }
}
