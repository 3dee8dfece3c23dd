/** All the ways in which a gateway reaches etcd. The tests put a model of etcd behind them, and run everything above on virtual time. */

import type { EtcdAccess } from './access.js';
import { MemberConnection } from './member-connection.js';
import { type MemberMetrics, readMetrics, readTimeMs } from './member-metrics.js';

/** The public members of `MemberConnection`, which documents them. */
export type Connection = Pick<MemberConnection, keyof MemberConnection>;

export interface Transport {
  /** `connected` is called once for each new connection. */
  connect(endpoint: string, connected: () => void): Connection;
  /** Null if the member does not show its metrics in time. */
  readMetrics(endpoint: string, roundTripMs: number): Promise<MemberMetrics | null>;
  /** The member's wall clock, rounded down to a second; null if it does not show it. */
  readTimeMs(endpoint: string): Promise<number | null>;
}

/** Uses gRPC and HTTP, with the certificates that `access` has at the time of each connection. */
export function networkTransport(access: Pick<EtcdAccess, 'certificates'>): Transport {
  return {
    connect: (endpoint, connected) => new MemberConnection(endpoint, () => access.certificates, connected),
    readMetrics: (endpoint, roundTripMs) => readMetrics(endpoint, access.certificates, roundTripMs),
    readTimeMs: (endpoint) => readTimeMs(endpoint, access.certificates),
  };
}
