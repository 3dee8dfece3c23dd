/** Checks how a new cluster is to be split into shards, for the commands and the library. */
import { usageError } from '../../base/errors/user-error.js';
import type { EngineName } from '../../contracts/report/engines.js';
import { DEFAULT_REPLICAS, type Sharding } from '../../contracts/shards/slots.js';

/** As the user gave it. */
export interface ShardingChoice {
  readonly shards?: number | undefined;
  readonly replicas?: number | undefined;
  readonly redirects?: boolean | undefined;
}

const REASONS: Readonly<Record<Exclude<EngineName, 'raft'>, string>> = {
  paxos: 'Paxos decides each key separately, so it has no log to split',
  etcd: 'etcd keeps all keys in one Raft group',
};

/** Undefined without `shards`. Checks the engine and the number of nodes if they are known. Throws usage errors. */
export function shardingOf(
  { redirects = false, replicas, shards }: ShardingChoice,
  {
    engine = 'raft',
    nodes,
  }: { readonly engine?: EngineName | undefined; readonly nodes?: number | undefined },
): Sharding | undefined {
  if (shards === undefined) {
    if (replicas === undefined && !redirects) return undefined;
    throw usageError(
      'USAGE',
      `${replicas === undefined ? '--redirects' : '--replicas'} needs --shards: without shards, every node has every key.`,
      'Add, for example: --shards 16',
    );
  }
  if (engine !== 'raft') {
    throw usageError(
      'USAGE',
      `Only a Raft cluster can have shards: ${REASONS[engine]}.`,
      'Leave out --shards, or use --engine raft.',
    );
  }
  if (replicas !== undefined && nodes !== undefined && replicas > nodes) {
    throw usageError(
      'USAGE',
      `${replicas} replicas of each shard need ${replicas} nodes, but the cluster would have ${nodes}.`,
      `Use --nodes ${replicas}, or --replicas ${nodes}.`,
    );
  }
  return { shards, replicas: replicas ?? DEFAULT_REPLICAS, redirects };
}
