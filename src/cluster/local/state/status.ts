/** The current status of a cluster. Always queried live; nothing is cached. */

import type { ProcessIdentity } from '../../../base/process/process-identity.js';
import { progressedAtMs } from '../../../contracts/liveness/cluster-witness.js';
import { longScriptsIn } from '../../../contracts/liveness/script-files.js';
import { hiddenLeaderReason, unknownMembers } from '../../../contracts/report/attached-etcd.js';
import { isLedReport } from '../../../contracts/report/engines.js';
import type { EtcdReport } from '../../../contracts/report/etcd-report.js';
import { describeUnknownStorage, quotaWarnings } from '../../../contracts/report/etcd-storage.js';
import {
  countVotes,
  isLeaderUnknown,
  leadershipOf,
  shortfallOf,
} from '../../../contracts/report/leadership.js';
import { isCutOff } from '../../../contracts/report/links.js';
import {
  bestInformed,
  type Electorates,
  electoratesOf,
  membersOf,
} from '../../../contracts/report/membership.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import { figuresOf, sumOfFigures } from '../../../contracts/report/paxos-report.js';
import type { RaftReport } from '../../../contracts/report/raft-report.js';
import { roleName } from '../../../contracts/report/role-name.js';
import { newestSharding } from '../../../contracts/report/shard-state.js';
import { gatewaysAmong } from '../../api/gateways.js';
import { type ClusterStatus, modeOf, type NodeProcessState, type NodeStatus } from '../../api/status.js';
import type { ReportDetail } from '../../client/node-report.js';
import { readIfAllowed } from '../processes/node-files.js';
import { outOfSightAmong } from '../processes/out-of-sight.js';
import { processesOf } from '../processes/process-table.js';
import { kindOf } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  idsOf,
  joiningOf,
  type MemberAddress,
  proxyOf,
} from '../registry/cluster-record.js';
import { faultNames } from '../registry/fault-files.js';
import type { Home } from '../registry/home.js';
import { NO_PORT } from '../registry/node-ports.js';
import { unfinishedOf } from '../registry/operations.js';
import { membersBehind } from './member-reports.js';
import { type QueryOptions, queryNode, reportLeftIn } from './node-probe.js';
import {
  applyingOf,
  asSeen,
  hasStarted,
  isQuorumUnknown,
  type ObservedNode,
  reportsOf,
} from './observed-node.js';
import { otherVersionsOf } from './other-versions.js';
import { cutOffOfEndpoint, describeShards, zoneStatus } from './shard-status.js';

export { hasStarted, type ObservedNode, reportsOf };

/** Null if the node did not answer, or if its engine has no leader. */
export function ledReportOf(report: NodeReport | null): RaftReport | EtcdReport | null {
  return isLedReport(report) ? report : null;
}

/**
 * Queries all nodes in parallel; one that does not answer within `timeoutMs`, by default `answerTimeoutMs`, counts as unreachable. The nodes of an attached cluster
 * are the members of etcd.
 */
export async function observeNodes(
  home: Home,
  record: ClusterRecord,
  timeoutMs?: number,
  detail?: ReportDetail,
  isPolling?: boolean,
): Promise<readonly ObservedNode[]> {
  const nodes = await observeLocalNodes(home, record, timeoutMs, detail, isPolling);
  return withMembership(record, kindOf(record).ownsNodes ? nodes : nodes.flatMap(nodesBehind(record)));
}

/** Like `observeNodes`, but only what runs on this machine: of an attached cluster, the gateway to it. */
export async function observeLocalNodes(
  home: Home,
  record: ClusterRecord,
  timeoutMs?: number,
  detail?: ReportDetail,
  isPolling?: boolean,
): Promise<readonly ObservedNode[]> {
  const identities = await identitiesOf(home, record);
  const distances = await outOfSightAmong(home, record.name, [...identities.keys()]);
  const options = { timeoutMs, detail, isPolling };
  return Promise.all(
    record.members.map(async (member): Promise<ObservedNode> => {
      const distance = distances.get(member.id);
      const identity = distance === 'hidden' ? distance : (identities.get(member.id) ?? null);
      const node = await observeNode(home, record, member, identity, options);
      return distance === undefined ? node : { ...node, outOfSight: true };
    }),
  );
}

/** The members of an attached cluster, in place of the gateway to them. */
function nodesBehind({ attached }: ClusterRecord): (gateway: ObservedNode) => readonly ObservedNode[] {
  return ({ member, outOfSight, report }) => {
    const gateway = report?.engine === 'etcd' ? report : null;
    return membersBehind(gateway, attached?.access.endpoints ?? []).map(
      ({ health, host, id, isHidden = false, port, report: own }) => ({
        member: { ...member, id },
        process: 'running',
        identity: null,
        report: own,
        ...(gateway?.rejected ? { wantsPassword: true } : {}),
        place: { host, port },
        isHidden,
        health,
        ...(outOfSight && { outOfSight }),
        warnings: gateway?.warnings ?? [],
        obstacle: gateway?.obstacle ?? undefined,
      }),
    );
  };
}

/** Marks the nodes that the cluster does not know, or not for certain. One that has a vote counts, whatever the record says. */
function withMembership(record: ClusterRecord, nodes: readonly ObservedNode[]): readonly ObservedNode[] {
  const members = membersAmong(nodes, record);
  const voters = electoratesAmong(nodes).flat();
  return nodes.map((node) => {
    const { id } = node.member;
    if (members?.includes(id) === false) return { ...node, membership: 'none' };
    return joiningOf(record).includes(id) && !voters.includes(id) ? { ...node, membership: 'joining' } : node;
  });
}

/** Without those that do not count. */
export function settledAmong(nodes: readonly ObservedNode[]): readonly ObservedNode[] {
  return nodes.filter(({ membership }) => membership === undefined);
}

export async function clusterStatus(
  home: Home,
  record: ClusterRecord,
  timeoutMs?: number,
  isPolling?: boolean,
): Promise<ClusterStatus> {
  const startedMs = home.machine.timeouts.nowMs();
  let nodes = await observeNodes(home, record, timeoutMs, 'without digest', isPolling);
  // If a leader stalls, the others answer before they replace it, and it answers afterwards: together they would show no leader.
  const isSkewed =
    home.machine.timeouts.nowMs() - startedMs > record.electionTimeoutMs &&
    nodes.every(({ process, report }) => report !== null || process !== 'running');
  if (isSkewed) nodes = await observeNodes(home, record, timeoutMs);
  const status = withUnfinished(home, record, summarize(record, nodes));
  const longScripts = longScriptsIn(home.clusterFolder(record.name));
  return longScripts.length === 0 ? status : { ...status, longScripts };
}

export function withUnfinished(home: Home, record: ClusterRecord, status: ClusterStatus): ClusterStatus {
  const unfinished = unfinishedOf(home, record);
  return unfinished.length === 0 ? status : { ...status, unfinished };
}

/** Checks only the process; does not use the network. */
export function nodeProcessState(home: Home, identity: ProcessIdentity | null): NodeProcessState {
  if (identity === null) return 'stopped';
  const state = home.machine.stateOf(identity);
  return state === 'ended' ? 'crashed' : state;
}

/**
 * Like `nodeProcessState`, but reliable about crashes. A stop is recorded before it happens, so this reads
 * the file again after the process has ended.
 */
export function nodeProcessStateNow(
  home: Home,
  cluster: string,
  node: string,
  identity: ProcessIdentity | null,
): NodeProcessState {
  const state = nodeProcessState(home, identity);
  if (state !== 'crashed') return state;
  const onFile = readIfAllowed(home, cluster, node);
  const stateOnFile = nodeProcessState(home, onFile);
  return stateOnFile === 'crashed' && onFile?.isStopping === true ? 'stopped' : stateOnFile;
}

export function findLeader(nodes: readonly ObservedNode[]): ObservedNode | null {
  const { leader } = leadershipOf(nodes.map(asSeen));
  return nodes.find(({ member }) => member.id === leader) ?? null;
}

/**
 * Whether the node answers, but injected faults keep it out of every majority. `nodes`: all nodes of the
 * cluster.
 */
export function isIsolated({ report }: ObservedNode, nodes: readonly ObservedNode[]): boolean {
  return report !== null && isCutOff(report, reportsOf(nodes), electoratesAmong(nodes));
}

/** Whether the nodes in `able` form a quorum without the other `nodes`. */
export function hasQuorum(nodes: readonly ObservedNode[], able: readonly ObservedNode[]): boolean {
  // Hidden members of etcd are never known to be able, so all reports are needed to vouch for them.
  const isVouchedFor = nodes.some(({ isHidden }) => isHidden) && findLeader(nodes) !== null;
  return shortfallOf(countVotes((isVouchedFor ? nodes : able).map(asSeen), electoratesAmong(nodes))) === 0;
}

export function electoratesAmong(nodes: readonly ObservedNode[]): Electorates {
  const report = bestInformed(reportsOf(nodes));
  return report === null ? [[]] : electoratesOf(report);
}

/** All members, as a node that is one of them knows them; null if no such node answers. */
export function membersAmong(
  nodes: readonly ObservedNode[],
  record: ClusterRecord,
): readonly string[] | null {
  const report = bestInformed(reportsOf(nodes));
  if (report === null) return null;
  // Gateways do not know the proxy beside them.
  const unknown = kindOf(record).runsEtcd ? idsOf(record, ({ role }) => role === 'proxy') : [];
  return [...new Set([...membersOf(report), ...unknown])];
}

/** Those of the gateway to an attached etcd. A local etcd can only run out of room. */
export function warningsAmong(nodes: readonly ObservedNode[]): readonly string[] {
  return nodes[0]?.warnings ?? quotaWarnings(etcdMembersAmong(nodes));
}

function etcdMembersAmong(nodes: readonly ObservedNode[]): EtcdReport['etcdMembers'] {
  return reportsOf(nodes).find((report) => report.engine === 'etcd')?.etcdMembers ?? [];
}

/** Sentences on what the gateway to an attached etcd cannot see. */
function describeUnknown(nodes: readonly ObservedNode[]): readonly string[] {
  const hidden = unknownMembers(nodes);
  return [
    ...(isLeaderUnknown(nodes.map(asSeen)) ? [`The leader is unknown: ${hiddenLeaderReason(nodes)}.`] : []),
    ...(hidden.length === 0
      ? []
      : [`The health of ${hidden.join(', ')} is unknown: no endpoint of the gateway leads there.`]),
    ...describeUnknownStorage(etcdMembersAmong(nodes)),
  ];
}

/** The log of etcd is never empty, so a member with an index of 0 has not shown its indexes to the gateway. */
function indexesOf(report: ObservedNode['report']): ReturnType<typeof ledReportOf> {
  return report?.engine === 'etcd' && 'isOfMember' in report && report.commitIndex === 0
    ? null
    : ledReportOf(report);
}

/** The proxy is among its nodes, until `withEndpoint` puts it where users see it. */
export function summarize(record: ClusterRecord, nodes: readonly ObservedNode[]): ClusterStatus {
  const commits = nodes.flatMap(({ report }) => indexesOf(report)?.commitIndex ?? []);
  const commitIndex = commits.length === 0 ? null : Math.max(...commits);
  const described = nodes.map((node) => describeNode(record, node, commitIndex));
  const otherVersions = otherVersionsOf(record, reportsOf(nodes));
  const warnings = warningsAmong(nodes);
  const unknown = kindOf(record).ownsNodes ? [] : describeUnknown(nodes);
  const figures = described.flatMap(({ paxos }) => paxos ?? []);
  const gateways = reportsOf(nodes).filter((report) => report.engine === 'etcd');
  const proxy = nodes.find(({ member }) => member.id === proxyOf(record));
  const ring = record.sharding && newestSharding(reportsOf(nodes));
  const status = {
    cluster: record.name,
    engine: record.engine,
    ...leadershipOf(nodes.map(asSeen)),
    commitIndex,
    ...(record.engine === 'paxos' ? { paxos: sumOfFigures(figures) } : {}),
    quorum: hasQuorum(nodes, nodes),
    ...(nodes.some(({ outOfSight }) => outOfSight) && { outOfSight: true as const }),
    ...(warnings.length === 0 ? {} : { warnings }),
    ...(unknown.length === 0 ? {} : { unknown }),
    ...(isQuorumUnknown(nodes) ? { quorumUnknown: true as const } : {}),
    ...(isLeaderUnknown(nodes.map(asSeen)) && { leaderUnknown: true as const }),
    electionTimeoutMs: record.electionTimeoutMs,
    ...(record.password === undefined ? {} : { password: true as const }),
    ...(record.skipsSync ? { skipsSync: true as const } : {}),
    ...modeOf(record),
    ...(record.tlsCaCertFile !== undefined && { clientCertificates: true as const }),
    ...(otherVersions.length === 0 ? {} : { otherVersions }),
    ...(gateways.length > 0 && gatewaysAmong(gateways, proxy?.identity?.pid)),
    nodes: described,
    ...(record.sharding === undefined ? {} : { sharding: record.sharding }),
    ...(ring ? { holders: ring.holders, placementAlgorithm: ring.placementAlgorithm } : {}),
  };
  const shards = describeShards(record, nodes, status);
  return {
    ...status,
    ...zoneStatus(record, nodes, electoratesAmong(nodes)),
    shards,
    ...cutOffOfEndpoint(record, nodes, shards),
  };
}

/**
 * The process of each node: the recorded one if it runs, else any other that was started for the node.
 * Searches the process table only if a recorded process does not run.
 */
async function identitiesOf(
  home: Home,
  record: ClusterRecord,
): Promise<ReadonlyMap<string, ProcessIdentity | null>> {
  const ids = idsOf(record);
  const onFile = new Map(ids.map((id) => [id, readIfAllowed(home, record.name, id)]));
  await home.machine.refreshStates(onFile.values());
  const allRun = [...onFile.values()].every(
    (identity) => identity !== null && home.machine.stateOf(identity) !== 'ended',
  );
  if (allRun) return onFile;
  const found = processesOf(home, record.name, ids);
  return new Map(ids.map((id) => [id, found.get(id)?.[0] ?? onFile.get(id) ?? null]));
}

async function observeNode(
  home: Home,
  record: ClusterRecord,
  member: MemberAddress,
  seen: ProcessIdentity | 'hidden' | null,
  options: QueryOptions,
): Promise<ObservedNode> {
  const identity = seen === 'hidden' ? null : seen;
  let process: NodeProcessState = 'running';
  const isRunning = (): boolean => {
    // A node that was seen paused stays so in this observation: if it has resumed since, it had no chance to answer.
    if (process === 'running' && seen !== 'hidden')
      process = nodeProcessStateNow(home, record.name, member.id, identity);
    return process === 'running';
  };
  const folder = home.nodeFolder(record.name, member.id);
  let left: NodeReport | null = null;
  const isFree = (): boolean => {
    if (options.detail !== 'with digest') left = reportLeftIn(folder, record);
    return left === null;
  };
  const answer =
    (await queryNode(home, record, member, { ...options, isRunning: () => isRunning() && isFree() })) ?? left;
  if (answer === 'wrong password') return { member, process, identity, report: null, wantsPassword: true };
  // The query may have failed because the process ended.
  if (answer === null) isRunning();
  const atMs = process === 'running' ? progressedAtMs(folder) : 0;
  const node = { member, process, identity, report: answer, ...(atMs > 0 && { progressedAtMs: atMs }) };
  return answer !== null ? node : { ...node, savedFaults: faultNames(home, record.name, member.id) };
}

function describeNode({ engine }: ClusterRecord, node: ObservedNode, commitIndex: number | null): NodeStatus {
  const { member, process, identity, report, savedFaults, wantsPassword, membership, place } = node;
  const applying = applyingOf(node);
  const isAlive = process === 'running' || process === 'paused';
  const led = ledReportOf(report);
  const indexes = indexesOf(report);
  // The process of a gateway says nothing about a node elsewhere.
  const ofProcess = place === undefined ? report : null;
  return {
    id: member.id,
    ...(member.zone !== undefined && { zone: member.zone }),
    process,
    reachable: report !== null,
    ...(node.health && { health: node.health }),
    role: led?.role ?? null,
    ...(led !== null && roleName(led) === 'pre-candidate' && { isPreCandidate: true }),
    term: led?.term ?? null,
    leader: led?.leader ?? null,
    commitIndex: indexes?.commitIndex ?? null,
    lastApplied: indexes?.lastApplied ?? null,
    lastLogIndex: report?.lastLogIndex ?? null,
    lag: indexes === null ? null : Math.max(0, (commitIndex ?? 0) - indexes.lastApplied),
    ...(engine === 'paxos' ? { paxos: report?.engine === 'paxos' ? figuresOf(report) : null } : {}),
    pid: isAlive ? (identity?.pid ?? null) : null,
    ...(node.outOfSight && { outOfSight: true }),
    host: place?.host ?? member.host,
    port: place?.port ?? member.clientPort,
    peerPort: place === undefined && member.peerPort !== NO_PORT ? member.peerPort : null,
    ...(report?.engine === 'etcd' ? { etcd: storageOf(report) } : {}),
    uptimeMs: ofProcess?.uptimeMs ?? null,
    rssBytes: ofProcess?.rssBytes ?? null,
    longestPauseMs: ofProcess?.longestPauseMs ?? null,
    faults: report?.faults ?? savedFaults ?? [],
    ...(ofProcess && {
      versions: { conclave: ofProcess.conclaveVersion, cluster: ofProcess.clusterVersion },
    }),
    ...(wantsPassword ? { wantsPassword } : {}),
    ...(report?.recovering ? { recovering: report.recovering } : {}),
    ...(applying && { applying }),
    ...(membership === undefined ? {} : { membership }),
  };
}

function storageOf({ alarms, dbSizeBytes, version }: EtcdReport): NonNullable<NodeStatus['etcd']> {
  return { version, dbSizeBytes, alarms };
}
