/** Checks how a new cluster is to be split into shards, and names shards in messages. */

import { UserError, usageError } from '../../base/errors/user-error.js';
import { formatCount, listed } from '../../base/text/count.js';
import { canShard, type EngineName, type EngineWith } from '../../contracts/report/engines.js';
import type { ClusterSettings } from '../../contracts/settings/cluster-settings.js';
import { DEFAULT_REPLICAS, type Sharding } from '../../contracts/shards/slots.js';
import type { NamedCluster } from './backend.js';
import { clusterOption } from './clusters.js';
import { asFlag } from './endpoint.js';
import type { ShardStatus, ShardTransfer } from './status.js';

export type ShardingChoice = Pick<ClusterSettings, 'shards' | 'replicas' | 'redirects'>;

const REASONS: Readonly<Record<Exclude<EngineName, EngineWith<'canShard'>>, string>> = {
  paxos: 'Paxos decides each key separately, so it has no log to split',
  etcd: 'etcd keeps all keys in one Raft group',
};

/**
 * Undefined without `shards`. Checks the engine and the number of nodes if they are known. Throws usage errors, in which `written` shows
 * a choice as the user would write it.
 */
export function shardingOf(
  { redirects = false, replicas, shards }: ShardingChoice,
  {
    engine = 'raft',
    nodes,
  }: { readonly engine?: EngineName | undefined; readonly nodes?: number | undefined },
  written = asFlag,
): Sharding | undefined {
  if (shards === undefined) {
    if (replicas === undefined && !redirects) return undefined;
    throw usageError(
      'USAGE',
      `${written(replicas === undefined ? 'redirects' : 'replicas')} needs ${written('shards')}: without shards, every node has every key.`,
      `Add, for example, ${written('shards', 16)}.`,
    );
  }
  if (!canShard(engine)) {
    throw usageError(
      'USAGE',
      `Only a Raft cluster can have shards: ${REASONS[engine]}.`,
      `Leave out ${written('shards')}, or use ${written('engine', 'raft')}.`,
    );
  }
  if (replicas !== undefined && nodes !== undefined && replicas > nodes) {
    throw usageError(
      'USAGE',
      `${replicas} replicas of each shard need ${replicas} nodes, but the cluster would have ${nodes}.`,
      `Use ${written('nodes', replicas)}, or ${written('replicas', nodes)}.`,
    );
  }
  return { shards, replicas: replicas ?? DEFAULT_REPLICAS, redirects };
}

/** Such as `16 shards of 3 replicas`. */
export function describeSharding({ replicas, shards }: Sharding): string {
  return `${formatCount(shards, 'shard')} of ${formatCount(replicas, 'replica')}`;
}

/** The flags that create such a cluster. */
export function shardingFlags({ redirects, replicas, shards }: Sharding): string {
  return `--shards ${shards}${replicas === DEFAULT_REPLICAS ? '' : ` --replicas ${replicas}`}${redirects ? ' --redirects' : ''}`;
}

/** `shard 3 (n1, n2, n4)`, or `shards 1, 3 and 7`. There must be at least one. */
export function nameShards(shards: readonly Pick<ShardStatus, 'id' | 'replicas'>[]): string {
  const [only] = shards;
  if (only !== undefined && shards.length === 1)
    return `shard ${only.id} (${only.replicas.toSorted().join(', ')})`;
  return `shards ${listed(shards.map(({ id }) => String(id)))}`;
}

/** Such as `shards 1 and 3 have no leader`. */
export function shardsLack(shards: readonly Pick<ShardStatus, 'id' | 'replicas'>[], what: string): string {
  return `${nameShards(shards)} ${shards.length === 1 ? 'has' : 'have'} no ${what}`;
}

/** Why some shards have not got one of the chosen leaders; null if all have. */
export function transferFailure(
  transfers: readonly ShardTransfer[],
  cluster: NamedCluster,
): UserError | null {
  const failed = transfers.filter(({ outcome }) => outcome === 'failed');
  if (failed.length === 0) return null;
  const sentences = [...Map.groupBy(failed, ({ reason }) => reason)].map(([reason, shards]) => {
    const ids = listed(shards.map(({ shard }) => String(shard)));
    return `${shards.length === 1 ? `Shard ${ids} was` : `Shards ${ids} were`} not transferred: ${reason}.`;
  });
  return new UserError('NO_SUCCESSOR', sentences.join('\n'), `See: conclave status${clusterOption(cluster)}`);
}

export function requireTransferred(transfers: readonly ShardTransfer[], cluster: NamedCluster): void {
  const failure = transferFailure(transfers, cluster);
  if (failure !== null) throw failure;
}
