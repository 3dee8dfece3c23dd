/** The Raft engine in simulations. */

import { longestDelayMs } from '../../../../contracts/zones/zone-delay.js';
import { newConfiguration } from '../../../../protocols/consensus/configuration.js';
import { isJoint } from '../../../../protocols/consensus/member-change.js';
import { membersOf } from '../../../../protocols/consensus/quorum.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import type { RaftReplicaSettings } from '../../../../server/replica/engines/raft/raft-parts.js';
import { RaftReplica } from '../../../../server/replica/engines/raft/raft-replica.js';
import { RaftChecker } from '../../checkers/raft/invariants.js';
import { addressOf } from '../../faults/membership-goal.js';
import { foundersOf, nodeZonesOf, type Plan } from '../../plan.js';
import { ViolationError } from '../../violation.js';
import { SEGMENT_BYTES } from '../../world/replicas.js';
import type { SimulatedEngine } from './engine.js';

const MEBIBYTE = 1_048_576;
const LOG_MEMORY_BYTES = 200;
/** Elections may end in a split vote several times. */
const ELECTIONS_MAX = 30;
/** A node that is far behind may receive only one entry per round trip. */
const CATCH_UP_MS = 30_000;
const CATCH_UP_MESSAGES = 1_500;

export const raftEngine: SimulatedEngine = {
  recoversFrom: ['tail', 'disk'],
  openReplica: (plan, id, { makeCore }) => {
    return (host, clock, survivor) =>
      RaftReplica.open({ ...raftSettingsOf(plan, id), ...survivor }, host, makeCore?.(clock));
  },
  checker: (plan, nowMs) => new RaftChecker(plan.nodes, foundersOf(plan), nowMs),
  recoveryMs: (plan) =>
    CATCH_UP_MS +
    CATCH_UP_MESSAGES * longestDelayMs(plan) +
    ELECTIONS_MAX * 2 * plan.electionTimeoutTicks * plan.tickMs,
  membersAmong: (nodes) => {
    const cores = nodes.flatMap(({ raft }) => raft?.core ?? []);
    if (cores.length === 0) return nodes;
    const newest = cores.reduce((best, core) => (core.commitIndex > best.commitIndex ? core : best));
    const members = membersOf(newest.committedConfiguration);
    return nodes.filter(({ id }) => members.includes(id));
  },
  hasRecovered: (members) => {
    const replicas = members.flatMap(({ raft }) => raft ?? []);
    return replicas.length === members.length && haveSameState(replicas);
  },
};

/** Whether the replicas of one group are at rest at the same entry. Throws `ViolationError` if their data differs there. */
export function haveSameState(replicas: readonly RaftReplica[]): boolean {
  if (replicas.some(({ core }) => core.lost !== null)) return false;
  if (replicas.some(({ engine }) => isJoint(engine.configuration))) return false;
  const states = replicas.map(({ core, engine }) => `${engine.status().lastApplied} ${core.lastLogIndex}`);
  if (new Set(states).size > 1) return false;
  const digests = new Set<string>();
  // Virtual time stands still, so a long task is never interrupted.
  for (const { engine } of replicas) engine.digest((digest) => digests.add(digest));
  if (digests.size === 1) return true;
  throw new ViolationError('state machines agree', 'the state machines differ after the same entry');
}

export function raftSettingsOf(plan: Plan, id: NodeId): RaftReplicaSettings {
  const zones = nodeZonesOf(plan);
  // A node learns its own zone from its address, as a real one does.
  const located =
    zones && [...new Set([...foundersOf(plan), id])].map((each) => addressOf(each, zones[each]));
  return {
    id,
    bootstrap: newConfiguration(foundersOf(plan), located),
    dataFolder: `/${id}`,
    tickMs: plan.tickMs,
    leaseMs: plan.leaseMs,
    leasesToProxy: plan.sharding === undefined,
    idleHeartbeatMs: plan.idleHeartbeatMs,
    syncsInBackground: plan.syncsInBackground === true,
    isProxy: id === plan.proxy,
    requestTimeoutMs: plan.requestTimeoutMs,
    snapshotLogBytes: plan.snapshotLogBytes,
    segmentBytes: SEGMENT_BYTES,
    ...(plan.connections && { dataBytesMax: plan.connections.dataBytesMax }),
    raft: {
      electionTimeoutTicksMin: plan.electionTimeoutTicks,
      electionTimeoutTicksMax: 2 * plan.electionTimeoutTicks,
      heartbeatTicks: plan.heartbeatTicks,
      messageBytesMax: plan.messageBytesMax,
      inflightMessagesMax: plan.inflightMessagesMax,
      inflightBytesMax: MEBIBYTE,
      uncommittedBytesMax: MEBIBYTE,
      snapshotChunkBytesMax: plan.snapshotChunkBytesMax,
      // Tiny, so that most runs read entries back.
      logMemoryBytesMax: LOG_MEMORY_BYTES,
    },
  };
}
