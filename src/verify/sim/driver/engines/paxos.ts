/** The Paxos engine in simulations. */
import { longestDelayMs } from '../../../../contracts/zones/zone-delay.js';
import { newConfiguration } from '../../../../protocols/consensus/configuration.js';
import { isJoint } from '../../../../protocols/consensus/member-change.js';
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { PaxosReplicaSettings } from '../../../../server/replica/engines/paxos/paxos-parts.js';
import { PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';
import { PaxosInvariants } from '../../checkers/paxos/invariants.js';
import { foundersOf, type Plan } from '../../plan.js';
import { SEGMENT_BYTES } from '../../world/replicas.js';
import type { SimulatedEngine } from './engine.js';

/**
 * Removing tombstones may fail a few times before it succeeds, or be left to another node, which starts late.
 */
const COLLECTIONS_MAX = 4;
const WAITS_MAX = 4;
const REQUESTS_MAX = 8;

export const paxosEngine: SimulatedEngine = {
  recoversFrom: ['tail'],
  openReplica: (plan, id, { makePaxosCore }) => {
    return (host, _clock, survivor) =>
      PaxosReplica.open({ ...settingsOf(plan, id), ...survivor }, host, makePaxosCore);
  },
  checker: () => new PaxosInvariants(),
  recoveryMs: ({ paxos, requestTimeoutMs, tickMs }) => {
    return COLLECTIONS_MAX * (WAITS_MAX * paxos.collectAfterTicks * tickMs + REQUESTS_MAX * requestTimeoutMs);
  },
  membersAmong: (nodes) => {
    const cores = nodes.flatMap(({ replica }) => (replica instanceof PaxosReplica ? replica.core : []));
    if (cores.length === 0) return nodes;
    const newest = cores.reduce((best, core) =>
      core.configurationVersion > best.configurationVersion ? core : best,
    );
    const members = membersOf(newest.configuration);
    return nodes.filter(({ id }) => members.includes(id));
  },
  /** No requests are pending, every node has recovered, and no tombstones are left. */
  hasRecovered: (nodes) =>
    nodes.every(({ replica }) => {
      if (!(replica instanceof PaxosReplica) || replica.core.requestCount > 0) return false;
      if (isJoint(replica.engine.configuration)) return false;
      return !replica.core.isRecovering && replica.core.durable.tombstones.size === 0;
    }),
};

function settingsOf(plan: Plan, id: NodeId): PaxosReplicaSettings {
  const { paxos, requestTimeoutMs, snapshotLogBytes, tickMs } = plan;
  return {
    id,
    configuration: newConfiguration(foundersOf(plan)),
    dataFolder: `/${id}`,
    tickMs,
    messageDelayMs: longestDelayMs(plan),
    requestTimeoutMs,
    ...(plan.connections && { dataBytesMax: plan.connections.dataBytesMax }),
    snapshotLogBytes,
    segmentBytes: SEGMENT_BYTES,
    paxos: { ...paxos, requestTicks: Math.ceil(requestTimeoutMs / tickMs) },
  };
}
