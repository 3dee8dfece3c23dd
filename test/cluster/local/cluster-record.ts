/** The record of a cluster, as test data. */

import type { NodeAddress } from '../../../src/cluster/api/backend.js';
import type { MemberChange } from '../../../src/cluster/api/operation.js';
import { type ClusterRecord, recordFrom } from '../../../src/cluster/local/registry/cluster-record.js';
import type { StoredRoles } from '../../../src/cluster/local/registry/stored-members.js';
import { versionFor } from '../../../src/contracts/versions/formats.js';

export function clusterRecord(
  members: readonly NodeAddress[],
  changes: { readonly [Field in keyof ClusterRecord]?: ClusterRecord[Field] } & StoredRoles = {},
): ClusterRecord {
  return recordFrom({
    version: versionFor('cluster', changes),
    name: 'default',
    clusterId: 'c0ffee',
    clusterSecret: '',
    engine: 'raft',
    members: members.map((member) => ({ ...member, peerPort: member.clientPort + 100 })),
    heartbeatMs: 50,
    electionTimeoutMs: 300,
    messageDelayMs: 0,
    ephemeral: false,
    portsFixed: false,
    formed: true,
    createdMs: 1,
    ...changes,
  } as ClusterRecord);
}

/** What `conclave node add` saves for these new nodes. */
export function adding(...joining: readonly string[]): MemberChange {
  return { kind: 'node add', command: 'conclave node add', joining, nodes: [] };
}
