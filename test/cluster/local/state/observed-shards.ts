/** The nodes of a cluster with shards as they would answer, as test data. */
import { packageVersion } from '../../../../src/base/system/package-version.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { ObservedNode } from '../../../../src/cluster/local/state/observed-node.js';
import type { NodeReport } from '../../../../src/contracts/report/node-report.js';
import type { ReplicaReport } from '../../../../src/contracts/report/shard-report.js';
import { placeShards } from '../../../../src/contracts/shards/placement.js';
import { clusterRecord } from '../cluster-record.js';

const SHARDING = { shards: 16, replicas: 3, redirects: false };
const IDS = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
const HOLDERS = IDS.map((name) => ({ name, weight: 1 }));
const PLACEMENT = placeShards(HOLDERS, SHARDING, 1);

/** The shard of the key `user:1001`. It is on n6, which leads, n4 and n2. */
export const SHARD = 5;

export const RECORD: ClusterRecord = clusterRecord(
  IDS.map((id, place) => ({ id, host: '127.0.0.1', clientPort: 7401 + place })),
  { sharding: SHARDING, leaseReads: true, adaptiveHeartbeat: true },
);

interface Scene {
  readonly crashed?: readonly string[];
  /** Pairs of nodes whose link is cut. */
  readonly cut?: readonly (readonly [string, string])[];
  /** What differs in the replica of `SHARD` on a node; null if it has none. */
  readonly replica?: (id: string) => Partial<ReplicaReport> | null;
}

export function observed({
  crashed = [],
  cut = [],
  replica = () => ({}),
}: Scene = {}): readonly ObservedNode[] {
  return RECORD.members.map((member) => {
    const { id } = member;
    if (crashed.includes(id)) return { member, process: 'crashed', identity: null, report: null };
    const held = PLACEMENT.flatMap((voters, shard) => {
      const changes = shard === SHARD ? replica(id) : {};
      return changes === null || !voters.includes(id)
        ? []
        : { ...groupReport(id, voters), shard, ...changes };
    });
    const peers = IDS.filter((peer) => peer !== id).map((peer) => {
      const link = cut.some((pair) => pair.includes(id) && pair.includes(peer)) ? 'cut' : 'ok';
      return { id: peer, connected: true, sending: link, receiving: link };
    });
    const report = {
      ...groupReport(id, IDS),
      ...{ engine: 'raft', id, peers, faults: [], recovering: null, conclaveVersion: packageVersion() },
      snapshotsSent: [],
      sharding: { ...SHARDING, placementVersion: 1, placementAlgorithm: 1, holders: HOLDERS, held },
    };
    return { member, process: 'running', identity: null, report: report as unknown as NodeReport };
  });
}

function groupReport(id: string, voters: readonly string[]): object {
  return {
    ...{ role: voters[0] === id ? 'leader' : 'follower', leader: voters[0], term: 2, lastLogTerm: 2 },
    ...{ commitIndex: 123_456, lastApplied: 123_456, lastLogIndex: 123_456 },
    ...{
      voters,
      learners: [],
      votersOutgoing: [],
      isRecovering: false,
      isCommitted: true,
      placementVersion: 1,
    },
  };
}
