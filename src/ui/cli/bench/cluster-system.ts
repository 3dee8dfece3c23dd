/** A conclave cluster as a system to measure. */
import { formatCount } from '../../../base/text/count.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { ClientError } from '../../../cluster/api/client-error.js';
import type { CountersReader } from '../../../cluster/api/observer.js';
import type { LoadTarget } from '../../../verify/bench/load/load-task.js';
import type { System, Usage } from '../../../verify/bench/measurement/system.js';

const UNKNOWN: Usage = { nodes: [], replication: null };

export interface ClusterSystemOptions {
  readonly backend: Backend;
  /** The number of the first key. */
  readonly firstKey: number;
  readonly isSpread: boolean;
  readonly timeoutMs: number;
}

/** Runs `work` with the cluster. Its counters stay unknown unless all nodes answer. */
export async function withClusterSystem<T>(
  options: ClusterSystemOptions,
  work: (system: System) => Promise<T>,
): Promise<T> {
  const { engine, nodes, sharding } = options.backend;
  const shards = sharding === null ? '' : `, ${formatCount(sharding.shards, 'shard')}`;
  const counters = await unlessUnanswered(options.backend.observer.counters(), null);
  try {
    return await work({
      name: 'conclave',
      description: `${engine}, ${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'}${shards}`,
      target: async () => ({
        ...(await (sharding === null ? targetOf(options) : shardedTargetOf(options))),
        firstKey: options.firstKey,
      }),
      usage: async () =>
        counters === null ? UNKNOWN : unlessUnanswered(usageOf(counters, options.backend), UNKNOWN),
    });
  } finally {
    counters?.close();
  }
}

/** The leader comes first, if there is one. */
async function targetOf({ backend, isSpread, timeoutMs }: ClusterSystemOptions): Promise<LoadTarget> {
  // All requests to an attached etcd go to its gateway, so a leader that is hidden does not matter.
  const isHidden = backend.isAttached && (await backend.describe(timeoutMs)).leaderUnknown;
  const leader = backend.traits.hasLeader && !isHidden ? (await backend.leader(timeoutMs)).leader : null;
  const ordered = [...backend.nodes].sort(
    (one, other) => Number(other.id === leader) - Number(one.id === leader),
  );
  const servers = ordered.map(({ host, clientPort }) => ({ host, port: clientPort }));
  return {
    protocol: 'redis',
    isConclave: true,
    tls: backend.linkTls,
    servers,
    isSpread: isSpread || leader === null,
    password: backend.password,
  };
}

/** Any node forwards the requests for a shard that has no leader now, or gets another one during the round. */
async function shardedTargetOf({ backend, isSpread, timeoutMs }: ClusterSystemOptions): Promise<LoadTarget> {
  const { nodes, password } = backend;
  const { shards } = await backend.describe(timeoutMs);
  const leaders = shards.map(({ leader }) =>
    Math.max(
      0,
      nodes.findIndex(({ id }) => id === leader),
    ),
  );
  return {
    protocol: 'redis',
    isConclave: true,
    tls: backend.linkTls,
    servers: nodes.map(({ host, clientPort }) => ({ host, port: clientPort })),
    isSpread,
    password,
    hasShards: true,
    shardLeaders: isSpread ? undefined : leaders,
  };
}

async function usageOf(counters: CountersReader, { traits }: Backend): Promise<Usage> {
  const nodes = await counters.readEach();
  if (!traits.hasOwnData) {
    const gateways = nodes.map((node) => ({ ...node, id: `${node.id} (gateway only)` }));
    return { nodes: gateways, isPartial: true, replication: null };
  }
  const total = (counter: 'fsyncs' | 'messagesSent' | 'bytesSent'): number =>
    nodes.reduce((sum, node) => sum + node[counter], 0);
  const replication = {
    fsyncs: total('fsyncs'),
    messages: total('messagesSent'),
    bytes: total('bytesSent'),
  };
  return { nodes, replication };
}

async function unlessUnanswered<T, Other>(reading: Promise<T>, otherwise: Other): Promise<T | Other> {
  try {
    return await reading;
  } catch (error) {
    if (error instanceof ClientError) return otherwise;
    throw error;
  }
}
