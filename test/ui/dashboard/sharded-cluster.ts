/** Reports of a cluster with shards, as test data for the model. */
import type { ReplicaReport } from '../../../src/contracts/report/shard-report.js';
import { placeShards, type ShardPlacement } from '../../../src/contracts/shards/placement.js';
import type { Observation } from '../../../src/ui/dashboard/model/observation.js';
import { membership, report, reported } from './cluster.js';

export interface ShardedScene {
  readonly nodes: number;
  readonly shards: number;
  readonly crashed?: readonly string[];
  /** Where the replicas are, if not yet where the ring of all nodes places them. */
  readonly actual?: ShardPlacement;
  readonly placementVersion?: number;
  /** Of the placement; 1 if left out. */
  readonly algorithm?: number;
  /** Changes the report of a replica. */
  readonly change?: (shard: number, node: string) => Partial<ReplicaReport>;
}

function holdersOf(nodes: number): readonly { readonly name: string; readonly weight: number }[] {
  return membership(nodes).nodes.map(({ id }) => ({ name: id, weight: 1 }));
}

export function placed(nodes: number, shards: number, algorithm = 1): ShardPlacement {
  return placeShards(holdersOf(nodes), { shards, replicas: 3 }, algorithm);
}

/** The first replica of each shard leads it in term 2, with the commit index 10. The metadata group is in term 3. */
export function shardedReports(scene: ShardedScene): readonly Observation[] {
  const {
    algorithm = 1,
    change,
    crashed = [],
    nodes,
    shards,
    actual = placed(nodes, shards, algorithm),
  } = scene;
  const holders = holdersOf(nodes);
  const voters = holders.map(({ name }) => name);
  return voters.map((id) => {
    if (crashed.includes(id)) return reported(id, null, 'crashed');
    const held = actual.flatMap((replicas, shard) =>
      replicas.includes(id) ? { ...replicaReport(shard, replicas, id), ...change?.(shard, id) } : [],
    );
    const sharding = {
      shards,
      replicas: 3,
      redirects: false,
      placementVersion: scene.placementVersion ?? 1,
      placementAlgorithm: algorithm,
      holders,
      held,
    };
    return reported(id, report({ voters, sharding, role: id === 'n1' ? 'leader' : 'follower' }));
  });
}

function replicaReport(shard: number, voters: readonly string[], node: string): ReplicaReport {
  const [leader = null] = voters;
  return {
    shard,
    role: node === leader ? 'leader' : 'follower',
    term: 2,
    leader,
    commitIndex: 10,
    lastApplied: 10,
    lastLogIndex: 10,
    lastLogTerm: 2,
    voters,
    learners: [],
    votersOutgoing: [],
    isRecovering: false,
    isCommitted: true,
    placementVersion: 1,
    dataBytes: 0,
    isPreCandidate: null,
    snapshotBytesSent: 0,
  };
}
