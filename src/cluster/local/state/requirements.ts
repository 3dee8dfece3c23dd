/** What each condition of `wait` requires of the nodes of one group: a cluster, or one of its shards. */

import { usageError } from '../../../base/errors/user-error.js';
import { processName } from '../../../contracts/members/proxy-name.js';
import {
  isProxied,
  memberReportsAmong,
  provenQuorum,
  unknownMembers,
} from '../../../contracts/report/attached-etcd.js';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import { type Condition, DIFFERENT_STATES } from '../../api/condition.js';
import { type ClusterStatus, settledNodesOf } from '../../api/status.js';
import type { RoundScope } from './confirm.js';
import { nodesNotFullyConnected } from './observed-node.js';
import { findLeader, ledReportOf, type ObservedNode } from './status.js';

/** What a condition requires of the nodes. */
export interface Requirement {
  /** The condition as the user writes it. */
  readonly name: string;
  /** The only shard that it is about, as the user writes it. */
  readonly shard?: string | undefined;
  /** Without `shard`: it is about every shard as well as the metadata group. */
  readonly coversShards?: boolean;
  /** Whether the nodes must have the same data. Compared last, since they have to read all of it. */
  readonly sameData?: true;
  /** Whether the endpoint must answer, if the cluster has one. */
  readonly needsEndpoint?: boolean;
  /** What a round has to confirm once nothing is missing, since the reports may already be out of date. */
  readonly round?: RoundScope;
  /** What to do after a time-out, if no node has a problem. */
  readonly hint?: string;
  /** Null if it holds, else what is missing. */
  readonly missing: (nodes: readonly ObservedNode[], status: ClusterStatus) => string | null;
}

/** Throws a usage error if the condition makes no sense for `engine`. */
export function requirementOf(condition: Condition, engine: EngineName): Requirement {
  const { text: name, type } = condition;
  if (ENGINES[engine].hasLeader) {
    return { ...sharedLogRequirement(condition), shard: condition.shard, coversShards: type !== 'commit' };
  }
  if (type === 'healthy')
    return { name, round: 'every node', needsEndpoint: true, missing: missingConnections };
  throw usageError(
    'BAD_CONDITION',
    `Cannot wait for "${name}": a Paxos cluster has no leader, no shared log and no commit index.`,
    'Wait for "healthy" instead: every node answers and is connected to every other.',
  );
}

function sharedLogRequirement(condition: Condition): Requirement {
  const { text: name } = condition;
  switch (condition.type) {
    case 'commit':
      return { name, missing: (_, status) => missingCommit(status, condition.index) };
    case 'leader':
      return { name, round: 'leader', missing: missingLeader };
    case 'healthy':
      return { name, round: 'every node', needsEndpoint: true, missing: missingHealth };
    case 'converged':
      return {
        name,
        sameData: true,
        round: 'every node',
        needsEndpoint: true,
        missing: missingConvergence,
        hint: 'Nodes converge only after the last write. If clients are still writing, wait for "healthy" instead.',
      };
  }
}

function missingConnections(nodes: readonly ObservedNode[], status: ClusterStatus): string | null {
  const apart = nodesNotFullyConnected(nodes);
  if (apart.length === 0) return missingAnswers(nodes) ?? missingRecovery(status);
  return (
    missingAnswers(nodes) ??
    `${namesOf(apart)} ${apart.length === 1 ? 'is' : 'are'} not connected to every other node`
  );
}

export function missingAnswers(nodes: readonly ObservedNode[]): string | null {
  const unknown = unknownMembers(nodes);
  const silent = nodes
    .filter((node) => node.report === null)
    .map((node) => node.member.id)
    .filter((id) => !unknown.includes(id));
  return silent.length === 0 ? null : `${namesOf(silent)} ${silent.length === 1 ? 'does' : 'do'} not answer`;
}

function missingLeader(nodes: readonly ObservedNode[], status: ClusterStatus): string | null {
  if (status.leaderUnknown) return provenQuorum(nodes) === 'confirmed' ? null : 'the leader is unknown';
  return findLeader(nodes) === null ? 'there is no leader' : null;
}

function missingRecovery(status: ClusterStatus): string | null {
  const recovering = settledNodesOf(status)
    .filter((node) => node.recovering !== undefined)
    .map(({ id }) => id);
  return recovering.length === 0
    ? null
    : `${namesOf(recovering)} ${recovering.length === 1 ? 'is' : 'are'} still recovering lost data`;
}

function missingHealth(nodes: readonly ObservedNode[], status: ClusterStatus): string | null {
  const silence = missingAnswers(nodes);
  if (silence !== null) return silence;
  const notFollowing = nodes
    .filter((node) => node.report !== null && ledReportOf(node.report)?.leader !== status.leader)
    .map((node) => node.member.id);
  if (status.leader === null && !status.leaderUnknown) return 'there is no leader';
  const failing = nodes.filter(({ health }) => health === 'failing').map(({ member }) => member.id);
  if (failing.length > 0) return `${namesOf(failing)} ${failing.length === 1 ? 'does' : 'do'} not serve`;
  const recovery = missingRecovery(status);
  if (recovery !== null) return recovery;
  return notFollowing.length > 0
    ? `${namesOf(notFollowing)} ${notFollowing.length === 1 ? 'does' : 'do'} not follow the leader yet`
    : null;
}

function missingConvergence(nodes: readonly ObservedNode[], status: ClusterStatus): string | null {
  const health = missingHealth(nodes, status);
  if (health !== null) return health;
  // An index of 0 stands for one that etcd does not show.
  if (
    isProxied(nodes) ||
    unknownMembers(nodes).length > 0 ||
    memberReportsAmong(nodes).some(({ lastApplied }) => lastApplied === 0)
  )
    return 'the gateway cannot see what every member has applied';
  const reports = nodes.map(({ member, report }) => ({ id: member.id, report: ledReportOf(report) }));
  const most = Math.max(
    ...reports.flatMap(({ report }) => [report?.lastApplied ?? 0, report?.lastLogIndex ?? 0]),
  );
  const behind = reports.filter(({ report }) => report?.lastApplied !== most).map(({ id }) => id);
  if (behind.length > 0)
    return `${namesOf(behind)} ${behind.length === 1 ? 'has' : 'have'} not applied index ${most} yet`;
  const digests = new Set(reports.map(({ report }) => (report?.engine === 'raft' ? report.digest : null)));
  return digests.size > 1 ? DIFFERENT_STATES : null;
}

function missingCommit(status: ClusterStatus, wanted: number): string | null {
  if (!status.quorum) return 'no majority of the nodes answers';
  const index = status.commitIndex ?? 0;
  return index >= wanted ? null : `the commit index is ${index}`;
}

/** Requires that `node` leads, confirmed by a round. `shard`: left out for the metadata group. */
export function leadershipOf(node: string, shard?: ShardId): Requirement {
  return {
    name: `${node} leads`,
    shard: shard?.toString(),
    round: 'leader',
    missing: (nodes) => {
      const leader = findLeader(nodes)?.member.id ?? null;
      return leader === node ? null : leader === null ? 'there is no leader' : `${leader} leads`;
    },
  };
}

function namesOf(ids: readonly string[]): string {
  return ids.map(processName).join(', ');
}
