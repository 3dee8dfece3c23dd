/** The status of a cluster, as `status --json` prints it. Always live; nothing is cached. */

import { isProxyName } from '../../contracts/members/proxy-name.js';
import { type Applying, describeApplying } from '../../contracts/report/applying.js';
import { ENGINES, type EngineName } from '../../contracts/report/engines.js';
import type { Health } from '../../contracts/report/etcd-report.js';
import type { LongScript } from '../../contracts/report/long-script.js';
import type { PaxosFigures } from '../../contracts/report/paxos-report.js';
import type { RaftReport } from '../../contracts/report/raft-report.js';
import type { ShardingReport } from '../../contracts/report/shard-report.js';
import type { ShardState } from '../../contracts/report/shard-state.js';
import type { StoredSettings } from '../../contracts/settings/cluster-settings.js';
import type { ShardId, Sharding } from '../../contracts/shards/slots.js';
import type { ZoneStatus } from '../../contracts/zones/zone-loss.js';
import type { ClusterFault } from './faults/fault-control.js';
import type { PrefixGateways } from './gateways.js';
import type { UnfinishedOperation } from './operation.js';
import type { OtherVersion } from './upgrade.js';
import type { SeenZone } from './zone-outlook.js';

/** `stopped`: stopped on purpose, or never started. `crashed`: it should be running but is not. */
export type NodeProcessState = 'running' | 'paused' | 'stopped' | 'crashed';

/**
 * Why a node does not count: `joining` while it is being added and has no vote, or if that was interrupted; `none` if the
 * cluster does not know it.
 */
export type PartialMembership = 'joining' | 'none';

/** As the node reports it; null if it did not answer, or if its engine has no such value. */
type Reported = { readonly [Name in ReportedField]: RaftReport[Name] | null };
type ReportedField =
  | 'role'
  | 'term'
  | 'leader'
  | 'commitIndex'
  | 'lastApplied'
  | 'lastLogIndex'
  | 'uptimeMs'
  | 'rssBytes'
  | 'longestPauseMs';

/** Fields from the node's report are null if the node did not answer. */
export interface NodeStatus extends Reported {
  readonly id: string;
  /** Present in a cluster with zones, except for the proxy. */
  readonly zone?: string;
  readonly process: NodeProcessState;
  /** The node answered, and it is the right node of the right cluster. */
  readonly reachable: boolean;
  /** Present if its role is `candidate`, but it only asks for pre-votes and has not raised its term. */
  readonly isPreCandidate?: true;
  /** Entries that are known to be committed but not yet applied by this node. */
  readonly lag: number | null;
  /** Only under Paxos, where nodes have no role, term or commit index. */
  readonly paxos?: PaxosFigures | null;
  readonly pid: number | null;
  /** Present if it runs in another container or sandbox. If its process is hidden there, it counts as running, and has no pid. */
  readonly outOfSight?: true;
  readonly host: string;
  readonly port: number;
  /** Null on etcd: local members have sockets, and those of an attached etcd are not conclave's. */
  readonly peerPort: number | null;
  /** Only for a member of an attached etcd: whether it serves the calls of the gateway. */
  readonly health?: Health;
  /** Only under etcd: what the member beside the node, or behind the gateway, reports of its data. */
  readonly etcd?: {
    readonly version: string;
    readonly dbSizeBytes: number;
    /** `NOSPACE` or `CORRUPT`. */
    readonly alarms: readonly string[];
  };
  readonly faults: readonly string[];
  /** Present if the node answers and conclave started it. The cluster version rises once all members support the next one. */
  readonly versions?: { readonly conclave: string; readonly cluster: number };
  /** Present if the node answers but needs a different password than the one on record. */
  readonly wantsPassword?: true;
  /**
   * Present while the node is recovering, when it does not count toward a quorum: why it may have lost
   * acknowledged writes.
   */
  readonly recovering?: string;
  /** Present while the node has committed entries left to apply; its reads wait for them. With shards, the sums of its groups. */
  readonly applying?: Applying;
  /** Left out for members. */
  readonly membership?: PartialMembership;
}

/** The process that passes connections to a node that can serve. */
export type EndpointStatus = Pick<
  NodeStatus,
  'host' | 'port' | 'process' | 'reachable' | 'pid' | 'outOfSight'
> & {
  /** Present if it answers as one Redis without cluster support. */
  readonly standalone?: true;
  /** Present if it listens on this address as well as on loopback. Unlike `host`, it can be a wildcard. */
  readonly bind?: string;
  /** Present if it runs another version than the installed one. */
  readonly otherVersion?: OtherVersion;
  /** Present if it keeps its connections. */
  readonly proxy?: ProxyStatus;
};

/** The node without a vote that holds the connections of the endpoint. Only the status of a whole cluster has the fields of its report. */
export type ProxyStatus = Pick<NodeStatus, 'id' | 'pid' | 'port' | 'process'> & Partial<NodeStatus>;

export type ShardStatus = Omit<ShardState, 'candidates' | 'electorates' | 'reports'>;

/** The settings that change how a cluster answers. */
export interface Mode {
  /** Present if the nodes sync a write after they have acknowledged it, so that a power failure can lose about the last second. */
  readonly backgroundSync?: true;
  /** Present if the leader answers reads without asking the followers while it has a lease. */
  readonly leaseReads?: true;
  /** Present if an idle leader sends fewer heartbeats, and a leader whose process ends is replaced at once. */
  readonly adaptiveHeartbeat?: true;
  /** Present if a node without a vote holds the connections of the endpoint. */
  readonly keepConnections?: true;
  /** Present if applications must speak TLS. */
  readonly tls?: true;
}

export function modeOf({ adaptiveHeartbeat, keepsConnections, leaseReads, sync, tls }: StoredSettings): Mode {
  return {
    ...(sync === false && { backgroundSync: true }),
    ...(leaseReads && { leaseReads }),
    ...(adaptiveHeartbeat && { adaptiveHeartbeat }),
    ...(keepsConnections && { keepConnections: true }),
    ...(tls && { tls }),
  };
}

export const BACKGROUND_SYNC = 'background sync';

/** How the mode differs from the defaults of the engine; empty if it does not. */
export function describeMode(
  { adaptiveHeartbeat, backgroundSync, keepConnections, leaseReads }: Mode,
  engine: EngineName,
  hasLastingEndpoint = false,
): string {
  const { canAdaptHeartbeat, canLeaseReads } = ENGINES[engine];
  return [
    ...(backgroundSync ? [BACKGROUND_SYNC] : []),
    ...(hasLastingEndpoint && !keepConnections ? ['no kept connections'] : []),
    ...(canLeaseReads && !leaseReads ? ['no lease reads'] : []),
    ...(canAdaptHeartbeat && !adaptiveHeartbeat ? ['no adaptive heartbeat'] : []),
  ].join(', ');
}

/** With shards, `leader`, `term`, `commitIndex` and `quorum` are those of the metadata group, which has no keys. */
export interface ClusterStatus extends Mode {
  readonly cluster: string;
  readonly engine: EngineName;
  readonly leader: string | null;
  /** The newest term that a node reports; null if no node answers, and under Paxos. */
  readonly term: number | null;
  /** The highest commit index that a node reports; null if no node answers, and under Paxos. */
  readonly commitIndex: number | null;
  /** Only under Paxos: the totals of all nodes. */
  readonly paxos?: PaxosFigures | null;
  /** A majority of the nodes answers, is not recovering, and is not isolated. */
  readonly quorum: boolean;
  /** Present if nodes run in another container or sandbox. Other fields then say only what can be seen from here. */
  readonly outOfSight?: true;
  /** Present if the gateway to an attached etcd has found something to fix, such as a wrong clock. */
  readonly warnings?: readonly string[];
  /** Present if certificates or a password keep that gateway from etcd, which may have a quorum all the same. */
  readonly quorumUnknown?: true;
  /** Present if `leader` is null only because that gateway cannot see who leads. */
  readonly leaderUnknown?: true;
  /** Present if that gateway cannot see the leader, some members, the alarms or the quota: a sentence for each. */
  readonly unknown?: readonly string[];
  /** Present under etcd, if a member answers. */
  readonly gateways?: PrefixGateways['gateways'];
  /** The shortest time without a leader after which a node starts an election. */
  readonly electionTimeoutMs: number;
  /** Present if clients need a password. */
  readonly password?: true;
  /** Present if applications must show a certificate. */
  readonly clientCertificates?: true;
  /** Present if the nodes never sync: acknowledged writes survive killed nodes, but not a power failure. */
  readonly skipsSync?: true;
  /** Present if the cluster has an endpoint. */
  readonly endpoint?: EndpointStatus;
  /** Present while operations of several steps have begun and not ended. */
  readonly unfinished?: readonly UnfinishedOperation[];
  /** Present while nodes are busy with long scripts. Their figures are those that they have left for that time. */
  readonly longScripts?: readonly LongScript[];
  /** Present if nodes run another version of conclave than the installed one. */
  readonly otherVersions?: readonly OtherVersion[];
  /** Without the proxy, which belongs to `endpoint`. */
  readonly nodes: readonly NodeStatus[];
  /** Present if the cluster was created with zones. */
  readonly zones?: readonly (ZoneStatus & SeenZone)[];
  /** Present if messages between zones take time: the setting `zone-delay`. */
  readonly zoneDelay?: string;
  /** Present if the cluster was created with shards. */
  readonly sharding?: Sharding;
  /** With shards, if a node answers: the nodes of the ring that places them, with their weights. */
  readonly holders?: ShardingReport['holders'];
  /** Present with `holders`. It is 1 while the shards are where the first algorithm placed them, and otherwise 2. */
  readonly placementAlgorithm?: number;
  /** In order. A Raft cluster without shards has the one shard 0; the other engines have none. */
  readonly shards: readonly ShardStatus[];
  /** Present without shards, if faults cut the endpoint off from every majority. */
  readonly endpointCutOff?: true;
  /** Present with shards, if faults cut the endpoint off from the leaders of some: the ids of those shards. */
  readonly shardsCutOff?: readonly ShardId[];
  /** Present if faults for single commands are in force; each has its number of strikes. */
  readonly commandFaults?: readonly ClusterFault[];
}

/** Every process that a node's name selects: the nodes, and then the proxy. */
export function nodesAndProxyOf({ endpoint, nodes }: ClusterStatus): readonly ProxyStatus[] {
  return endpoint?.proxy === undefined ? nodes : [...nodes, endpoint.proxy];
}

export function describeOutOfSight(cluster: string): string {
  return `"${cluster}" is not visible; it may run in another container or sandbox.`;
}

/** `option` names the cluster, if it has to be named. */
export function killScriptCommand(option: string): string {
  return `conclave exec${option} SCRIPT KILL`;
}

export const OUT_OF_SIGHT_HINT =
  'Run the command where the cluster was started, or stop it there first.\nFor a separate cluster here, choose another name with --cluster.';

/** The state of an endpoint in a word or two, for tables. */
export function endpointState({
  outOfSight,
  process,
  reachable,
}: EndpointStatus): NodeProcessState | 'no answer' | 'not visible' {
  if (outOfSight) return 'not visible';
  return process === 'running' && !reachable ? 'no answer' : process;
}

/** For example `keeps connections` or `proxy crashed`. */
export function describeProxy({ process, reachable }: ProxyStatus): string {
  if (process !== 'running') return `proxy ${process}`;
  return reachable === false ? 'proxy does not answer' : KEEPS_CONNECTIONS;
}

export const KEEPS_CONNECTIONS = 'keeps connections';

const ENDPOINT_TROUBLES: Readonly<Record<NodeProcessState, string>> = {
  running: 'does not answer',
  paused: 'is paused',
  stopped: 'is stopped',
  crashed: 'has crashed',
};

/** Such as `the endpoint on port 7404 has crashed`. */
export function describeEndpoint({ outOfSight, port, process, reachable }: EndpointStatus): string {
  const trouble = outOfSight ? 'is not visible from here' : ENDPOINT_TROUBLES[process];
  return `the endpoint on port ${port} ${reachable ? 'answers' : trouble}`;
}

/** Without nodes that are not members, or not for certain. */
export function settledNodesOf({ nodes }: ClusterStatus): readonly NodeStatus[] {
  return nodes.filter(({ membership }) => membership === undefined);
}

/** For example `n1 is applying its log (entry 120 of 1000)`, for each node that is. */
export function describeApplyingNodes({ nodes }: ClusterStatus): readonly string[] {
  return nodes.flatMap(({ applying, id }) =>
    applying === undefined ? [] : `${id} is ${describeApplying(applying)}`,
  );
}

/** The leader and its term. */
export interface Leadership {
  readonly leader: string;
  readonly term: number | null;
}

/** What a transfer has done with one shard. `unchanged`: one of the chosen nodes led it already. */
export interface ShardTransfer extends Pick<ShardStatus, 'leader' | 'term'> {
  readonly shard: ShardId;
  readonly outcome: 'moved' | 'unchanged' | 'failed';
  /** Why it has failed. */
  readonly reason?: string;
}

/** No node runs, and none has crashed. */
export function isStopped({ nodes }: { readonly nodes: readonly Pick<NodeStatus, 'process'>[] }): boolean {
  return nodes.length > 0 && nodes.every(({ process }) => process === 'stopped');
}

export function isServing({ leader, quorum }: ShardStatus): boolean {
  return quorum && leader !== null;
}

/** Whether an application could read and write any key now. Nodes may be missing, as long as the others do without them. */
export function canServe(status: ClusterStatus): boolean {
  const {
    endpoint,
    engine,
    leader,
    leaderUnknown = false,
    longScripts,
    nodes,
    quorum,
    sharding,
    shards,
  } = status;
  const isLed = !ENGINES[engine].hasLeader || leader !== null || leaderUnknown;
  // An alarm of any member makes etcd refuse writes.
  const isBlocked = longScripts !== undefined || nodes.some(({ etcd }) => (etcd?.alarms.length ?? 0) > 0);
  const hasAllShards = sharding === undefined || shards.every(isServing);
  const isCutOff = status.endpointCutOff === true || status.shardsCutOff !== undefined;
  return quorum && isLed && hasAllShards && !isBlocked && !isCutOff && endpoint?.reachable !== false;
}

/** For example `2 of 3 nodes answer`. The status of a start still has the proxy among its nodes. */
export function describeAnswers(status: ClusterStatus): string {
  const nodes = settledNodesOf(status).filter(({ id }) => !isProxyName(id));
  return `${nodes.filter(({ reachable }) => reachable).length} of ${nodes.length} nodes answer`;
}
