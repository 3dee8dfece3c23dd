/** Observations of a cluster of three nodes, as test data for the model. */

import type { ClusterEvent } from '../../../src/contracts/trace/events.js';
import { type ClusterState, emptyState, raftReport } from '../../../src/ui/dashboard/model/cluster-state.js';
import type {
  EtcdReport,
  Membership,
  NodeReport,
  Observation,
  PaxosReport,
  ProcessState,
  RaftReport,
} from '../../../src/ui/dashboard/model/observation.js';
import { observe } from '../../../src/ui/dashboard/model/observe.js';

export function membership(
  count = 3,
  engine: Membership['engine'] = 'raft',
  zones?: readonly string[],
): Membership {
  const nodes = Array.from({ length: count }, (_, place) => ({ id: `n${place + 1}`, port: 7401 + place }));
  if (zones === undefined) return { cluster: 'default', engine, nodes };
  const located = nodes.map((node, place) => ({ ...node, zone: zones[place % zones.length] }));
  return { cluster: 'default', engine, nodes: located, zones: zones.join(), zoneDelay: '2ms' };
}

/** Noon in local time, so that the dashboard shows the same time in every time zone. */
export const NOON_MS = new Date(2026, 0, 1, 12, 0, 0).getTime();

export function report(changes: Partial<RaftReport> = {}): RaftReport {
  return {
    engine: 'raft',
    id: 'n1',
    role: 'follower',
    term: 3,
    votedFor: 'n1',
    leader: 'n1',
    commitIndex: 17,
    lastApplied: 17,
    lastLogIndex: 17,
    lastLogTerm: 3,
    firstLogIndex: 1,
    snapshotIndex: 0,
    voters: ['n1', 'n2', 'n3'],
    learners: [],
    votersOutgoing: [],
    snapshotsSent: [],
    sharding: null,
    recovering: null,
    uncommittedBytes: 0,
    usesLeases: false,
    usesAdaptiveHeartbeat: false,
    idleHeartbeatMs: 0,
    termRuns: [
      { term: 1, firstIndex: 1 },
      { term: 3, firstIndex: 9 },
    ],
    heartbeatMs: 50,
    electionElapsedMs: 20,
    electionTimeoutMs: 400,
    votesGranted: [],
    isPreCandidate: null,
    votesRefused: [],
    followers: [],
    peers: ['n1', 'n2', 'n3'].map((id) => ({
      id,
      connected: true,
      sending: 'ok' as const,
      receiving: 'ok' as const,
    })),
    faults: [],
    uptimeMs: 61_000,
    rssBytes: 61_000_000,
    longestPauseMs: 320,
    ...changes,
  };
}

export function leaderReport(changes: Partial<RaftReport> = {}): RaftReport {
  const followers = ['n2', 'n3'].map((id) => ({
    id,
    state: 'replicate' as const,
    matchIndex: 17,
    nextIndex: 18,
    inflightMessages: 0,
    recentlyActive: true,
  }));
  return report({ role: 'leader', followers, ...changes });
}

export function paxosReport(changes: Partial<PaxosReport> = {}): PaxosReport {
  return {
    engine: 'paxos',
    id: 'n1',
    leader: null,
    nodes: ['n1', 'n2', 'n3'],
    voters: ['n1', 'n2', 'n3'],
    votersOutgoing: [],
    configurationVersion: 0,
    scanned: 0,
    toScan: 0,
    recovering: null,
    ballotCounter: 9,
    age: 0,
    lastLogIndex: 12,
    learned: 0,
    registers: 4,
    keys: 3,
    tombstones: 1,
    requests: 0,
    prepared: 3,
    collected: 2,
    chosen: 100,
    unanswered: 1,
    rounds: 104,
    roundsWithoutPrepare: 90,
    conflicts: 4,
    promises: 220,
    acceptances: 210,
    rejections: 6,
    peers: ['n1', 'n2', 'n3'].map((id) => ({
      id,
      connected: true,
      sending: 'ok' as const,
      receiving: 'ok' as const,
    })),
    faults: [],
    uptimeMs: 61_000,
    rssBytes: 61_000_000,
    longestPauseMs: 320,
    ...changes,
  };
}

export function reported(
  node: string,
  nodeReport: NodeReport | null,
  process: ProcessState = 'running',
  timeMs = NOON_MS,
): Observation {
  const own = nodeReport === null ? null : { ...nodeReport, id: node };
  return { type: 'report', node, timeMs, process, pid: 4242, report: own };
}

/** The report of a gateway to an etcd that n1 leads. The members in `failing` answer, but serve no reads. */
export function gateway(id: string, failing: readonly string[] = []): Observation {
  const member = (name: string) => ({
    ...{ id: name, name, endpoint: `unix://${name}`, reachable: true, leader: 'n1', term: 3 },
    health: failing.includes(name) ? 'failing' : 'healthy',
    ...{ raftIndex: 17, raftAppliedIndex: 17, dbSizeBytes: 1, isLearner: false, version: '3.5.16' },
    ...{ alarms: [], alarmsKnown: true, quotaBytes: 100 },
  });
  const own = {
    engine: 'etcd',
    quorum: 'confirmed',
    version: '3.5.16',
    endpoint: `unix://${id}`,
    alarms: [],
    warnings: [],
  };
  const base = report({ role: id === 'n1' ? 'leader' : 'follower' });
  return reported(id, { ...base, ...own, etcdMembers: base.voters.map(member) } as unknown as EtcdReport);
}

type EventFields = Omit<ClusterEvent, 'time' | 'sequence'>;

let sequence = 0;

/** `afterMs`: the time after noon. */
export function event<Fields extends EventFields>(fields: Fields, afterMs = 0): Observation {
  sequence += 1;
  return {
    type: 'event',
    event: { ...fields, time: NOON_MS + afterMs, sequence } as unknown as ClusterEvent,
  };
}

export function stateAfter(...observations: readonly Observation[]): ClusterState {
  return observations.reduce(observe, emptyState(membership()));
}

/** The Raft report of the node at an index. */
export function raftAt(state: ClusterState, place: number): RaftReport | null {
  const node = state.nodes[place];
  return node === undefined ? null : raftReport(node);
}

/** Like `stateAfter`, but for a Paxos cluster. */
export function paxosStateAfter(...observations: readonly Observation[]): ClusterState {
  return observations.reduce(observe, emptyState(membership(3, 'paxos')));
}

/** A Paxos cluster in which every node has proposed. */
export const LEADERLESS: readonly Observation[] = ['n1', 'n2', 'n3'].map((id) => reported(id, paxosReport()));

/** n1 leads, n2 and n3 follow. */
export const HEALTHY: readonly Observation[] = [
  reported('n1', leaderReport()),
  reported('n2', report()),
  reported('n3', report()),
];
