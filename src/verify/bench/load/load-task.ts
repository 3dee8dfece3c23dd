/** What the load generator is asked to do, and what it reports: plain data that can be copied between threads. */
import type { LinkTarget } from '../../../base/host/link.js';
import type { ProtocolName } from '../protocols/protocols.js';
import type { Workload } from '../workload.js';

type ServerAddress =
  | { readonly host: string; readonly port: number; readonly path?: undefined }
  | { readonly path: string; readonly port?: undefined };

/** Where the load goes. */
export interface LoadTarget {
  readonly protocol: ProtocolName;
  /** A client that loses its server continues with the next one. */
  readonly servers: readonly ServerAddress[];
  /** Clients are spread over all servers; otherwise they start with the first. */
  readonly isSpread: boolean;
  /** One character per byte; null: none. */
  readonly password: string | null;
  readonly tls?: LinkTarget['tls'];
  /** The number of the first key; 0 if left out. */
  readonly firstKey?: number | undefined;
  /** The servers are conclave's nodes. They are told that the load is no application, so faults for single commands leave it alone. */
  readonly isConclave?: boolean;
  /** A cluster with shards. Its nodes are told to forward what is not theirs, instead of answering MOVED. */
  readonly hasShards?: boolean;
  /** By shard, the position of its leader in `servers`. With it, each request goes to the leader of its key. */
  readonly shardLeaders?: readonly number[] | undefined;
}

export interface LoadTask extends LoadTarget, Workload {
  /** `each once`: puts every key a single time, in order; not with `shardLeaders`. */
  readonly keyOrder: 'random' | 'each once';
}

/** Requests that took at least `fromMs` and less than `toMs`. */
export interface LatencyBucket {
  readonly fromMs: number;
  readonly toMs: number;
  readonly requests: number;
}

export interface Latency {
  readonly p50Ms: number;
  readonly p90Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}

/** Counts only requests that succeeded, unless it says otherwise. */
export interface LoadResult {
  readonly durationMs: number;
  readonly requests: number;
  readonly puts: number;
  readonly requestsPerSecond: number;
  /** Null if no request succeeded. */
  readonly latency: Latency | null;
  readonly histogram: readonly LatencyBucket[];
  readonly throughput: {
    readonly bucketMs: number;
    readonly requestsPerSecond: readonly number[];
  };
  /** How many requests failed, by the kind of error. */
  readonly errors: Readonly<Record<string, number>>;
}

/** Any number of `progress`, followed by `done`. */
export type LoadReport =
  | { readonly type: 'progress'; readonly requests: number }
  | { readonly type: 'done'; readonly result: LoadResult };
