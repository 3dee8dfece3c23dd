/** What keeps nodes from taking part in their cluster, and the commands that help. */

import { UserError } from '../../../base/errors/user-error.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { PROXY_WORD, processName } from '../../../contracts/members/proxy-name.js';
import { hiddenLeaderReason, provenQuorum, unknownMembers } from '../../../contracts/report/attached-etcd.js';
import { isLeaderUnknown, refusesClients } from '../../../contracts/report/leadership.js';
import { cuttersOf } from '../../../contracts/report/links.js';
import type { NodeReport } from '../../../contracts/report/node-report.js';
import { clusterOption } from '../../api/clusters.js';
import { nameShards } from '../../api/sharding.js';
import { isStopped, OUT_OF_SIGHT_HINT } from '../../api/status.js';
import { kindOf, removalCommand } from '../registry/cluster-kind.js';
import {
  type ClusterRecord,
  idsOf,
  isMajority,
  roleIn,
  settledMembersOf,
} from '../registry/cluster-record.js';
import { PREFIX } from '../registry/etcd-settings.js';
import type { Home } from '../registry/home.js';
import { canStart, lossHint, withoutRemovedVoters } from '../registry/intact-data.js';
import { asSeen } from './observed-node.js';
import type { ShardGroup } from './shard-status.js';
import {
  electoratesAmong,
  hasQuorum,
  isIsolated,
  type ObservedNode,
  reportsOf,
  settledAmong,
} from './status.js';

/**
 * `locked`: it needs a different password than the record of the cluster has. `refusing`: an injected fault keeps all clients
 * out. `silent`: it runs but does not answer. `isolated`: it answers, but injected faults keep it out of every majority.
 * `unseen`: it runs in another container or sandbox, and does not answer here.
 * `failing`: a member of an attached etcd answers, but serves no call that needs a majority.
 * `recovering`: it may have lost acknowledged writes, and does not count toward a quorum until the others have restored them.
 */
export type Trouble = (typeof TROUBLES)[number];

export interface TroubledNodes {
  readonly trouble: Trouble;
  /** At least one. */
  readonly ids: readonly string[];
  /** The nodes to act on. For isolated nodes, these are the nodes with the faults. */
  readonly causes: readonly string[];
}

const TROUBLES = [
  'stopped',
  'crashed',
  'paused',
  'locked',
  'refusing',
  'silent',
  'unseen',
  'failing',
  'isolated',
  'recovering',
] as const;

const DESCRIPTIONS: Readonly<Record<Trouble, readonly [one: string, several: string]>> = {
  stopped: ['is stopped', 'are stopped'],
  crashed: ['crashed', 'crashed'],
  paused: ['is paused', 'are paused'],
  locked: [
    'uses a different password than the one on record',
    'use a different password than the one on record',
  ],
  refusing: ['refuses clients', 'refuse clients'],
  silent: ['does not answer', 'do not answer'],
  unseen: ['is not visible from here', 'are not visible from here'],
  failing: ['answers but does not serve', 'answer but do not serve'],
  isolated: ['is isolated', 'are isolated'],
  recovering: ['is recovering', 'are recovering'],
};

/** Null if the node can take part. */
export function troubleOf(node: ObservedNode, nodes: readonly ObservedNode[]): Trouble | null {
  if (node.process !== 'running') return node.process;
  if (node.wantsPassword) return 'locked';
  if (refusesClients(node)) return 'refusing';
  if (unknownMembers(nodes).includes(node.member.id)) return null;
  if (node.report === null) return node.outOfSight ? 'unseen' : 'silent';
  if (provenQuorum(nodes) === 'lost') return 'failing';
  if (isIsolated(node, nodes)) return 'isolated';
  return node.report.recovering === null ? null : 'recovering';
}

/** The nodes of `chosen`, by default all members, that cannot take part, grouped by reason. `nodes`: all nodes. */
export function groupTroubles(
  nodes: readonly ObservedNode[],
  chosen: readonly ObservedNode[] = settledAmong(nodes),
): readonly TroubledNodes[] {
  return TROUBLES.map((trouble) => {
    const ids = chosen.filter((node) => troubleOf(node, nodes) === trouble).map(({ member }) => member.id);
    if (trouble === 'recovering') return { trouble, ids, causes: fewestForMajority(nodes, ids) };
    return { trouble, ids, causes: trouble === 'isolated' ? cuttersOf(ids, reportsOf(nodes)) : ids };
  }).filter(({ ids }) => ids.length > 0);
}

/**
 * The recovering nodes with the newest logs that a majority needs. If more of them accepted their loss, they could outvote a
 * node that has lost nothing.
 */
function fewestForMajority(nodes: readonly ObservedNode[], ids: readonly string[]): readonly string[] {
  const voters = new Set(electoratesAmong(nodes).flat());
  const termOf = (report: NodeReport): number => (report.engine === 'raft' ? report.lastLogTerm : 0);
  const recovering = reportsOf(nodes)
    .filter(({ id }) => ids.includes(id) && voters.has(id))
    .sort((one, other) => termOf(other) - termOf(one) || other.lastLogIndex - one.lastLogIndex);
  const needed = recovering.length - Math.floor((voters.size - 1) / 2);
  return needed > 0 ? recovering.slice(0, needed).map(({ id }) => id) : ids;
}

/** For example `n1, n2 are paused; n3 crashed`. */
export function describeTroubles(groups: readonly TroubledNodes[]): string {
  return groups
    .map(
      ({ trouble, ids }) =>
        `${ids.map(processName).join(', ')} ${DESCRIPTIONS[trouble][ids.length === 1 ? 0 : 1]}`,
    )
    .join('; ');
}

/** The commands, in order, that make the nodes take part again. `failed`: nodes to leave out, because they cannot start. */
export function remediesFor(
  record: ClusterRecord,
  groups: readonly TroubledNodes[],
  failed: readonly string[] = [],
): readonly string[] {
  const of = (...troubles: readonly Trouble[]): readonly string[] =>
    groups
      .filter(({ trouble }) => troubles.includes(trouble))
      .flatMap(({ causes }) => causes)
      .filter((id) => !failed.includes(id));
  const cluster = clusterOption(record);
  const command = (action: string, ids: readonly string[]): readonly string[] =>
    ids.length === 0
      ? []
      : [`conclave ${action} ${ids.map((id) => selectorOf(record, id)).join()}${cluster}`];
  const down = of('stopped', 'crashed');
  return [
    ...(down.length === settledMembersOf(record).length
      ? [`conclave up${cluster}`]
      : command('node start', down)),
    ...command('node resume', of('paused')),
    ...unlockingCommands(record, of('locked')),
    ...command('fault heal', of('refusing', 'isolated')),
    ...(kindOf(record).ownsNodes
      ? of('silent').map((id) => `conclave logs ${selectorOf(record, id)}${cluster}`)
      : []),
  ];
}

function selectorOf(record: ClusterRecord, id: string): string {
  return roleIn(record, id) === 'proxy' ? PROXY_WORD : id;
}

function unlockingCommands(record: ClusterRecord, ids: readonly string[]): readonly string[] {
  if (ids.length === 0) return [];
  const attaching = attachCommand(record);
  return attaching === null
    ? [`conclave node restart ${ids.join()}${clusterOption(record)}`]
    : [removalCommand(record), attaching];
}

/** The command that ends all faults that a node takes part in. */
export function healCommand(record: ClusterRecord, id: string): string {
  return `conclave fault heal ${selectorOf(record, id)}${clusterOption(record)}`;
}

export interface Diagnosis {
  readonly problem: string;
  readonly hint: string;
}

/** Whether the nodes that can take part are a quorum. Those that refuse clients can. */
export function canServe(nodes: readonly ObservedNode[]): boolean {
  return hasQuorum(
    nodes,
    nodes.filter((node) => refusesClients(node) || troubleOf(node, nodes) === null),
  );
}

/** Why a cluster has no quorum, and what to do about it; null if it has one. */
export function diagnose(
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
): Diagnosis | null {
  return canServe(nodes) ? null : describeProblem(home, record, groupTroubles(nodes));
}

/** The replicas of `shards` that cannot take part, grouped by reason. Each node is listed once for a reason. */
export function shardTroubles(shards: readonly ShardGroup[]): readonly TroubledNodes[] {
  const all = shards.flatMap(({ nodes }) => groupTroubles(nodes));
  return TROUBLES.map((trouble) => {
    const alike = all.filter((group) => group.trouble === trouble);
    const union = (field: 'causes' | 'ids'): readonly string[] =>
      [...new Set(alike.flatMap((group) => group[field]))].sort();
    return { trouble, ids: union('ids'), causes: union('causes') };
  }).filter(({ ids }) => ids.length > 0);
}

/** Why those of `shards` that have no quorum lack it, and what to do about it; null if no reason is known. */
export function diagnoseShards(
  home: Home,
  record: ClusterRecord,
  shards: readonly ShardGroup[],
): Diagnosis | null {
  const groups = shardTroubles(shards.filter(({ quorum }) => !quorum));
  return groups.length === 0 ? null : describeProblem(home, record, groups);
}

/** Describes the groups and the commands for all of them. `groups` must not be empty. */
export function describeProblem(
  home: Home,
  record: ClusterRecord,
  groups: readonly TroubledNodes[],
): Diagnosis {
  return { problem: describeTroubles(groups), hint: adviseFor(home, record, groups) };
}

/** Does not suggest to start nodes that would fail again; `doctor` says what each of them needs. */
function adviseFor(home: Home, record: ClusterRecord, groups: readonly TroubledNodes[]): string {
  if (groups.some(({ trouble }) => trouble === 'unseen')) return OUT_OF_SIGHT_HINT;
  const failed = groups
    .filter(({ trouble }) => trouble === 'stopped' || trouble === 'crashed')
    .flatMap(({ ids }) => ids.filter((id) => !canStart(home, record, id)));
  const remedies = remediesFor(record, groups, failed);
  const intact = idsOf(record).filter((id) => !failed.includes(id));
  const isQuorumLost = !isMajority(withoutRemovedVoters(home, record), intact);
  if (failed.length > 0 && (isQuorumLost || remedies.length === 0)) {
    return lossHint(home, record) ?? 'Run: conclave doctor';
  }
  if (remedies.length > 0) return `Run: ${remedies.join(' ; ')}`;
  const recovering = groups.find(({ trouble }) => trouble === 'recovering');
  return recovering === undefined
    ? `Run: conclave status${clusterOption(record)}`
    : adviseRecovery(record, recovering.causes.join(','));
}

/**
 * For when all nodes run, but too many are recovering. If they really lost writes, only the user can decide
 * what to do.
 */
function adviseRecovery(record: ClusterRecord, ids: string): string {
  const option = clusterOption(record);
  return (
    `Try again in a moment. If they are still recovering then, a majority may have lost acknowledged writes: restore ` +
    `their data from good copies, or continue without those writes: conclave node stop ${ids}${option} ; conclave node start ${ids} --accept-loss${option}`
  );
}

/** The error for a cluster, or one of its shards, without a leader; `nodes` show the reason. */
export function noLeaderError(
  home: Home,
  record: ClusterRecord,
  nodes: readonly ObservedNode[],
  shard?: ShardGroup,
): UserError {
  if (isLeaderUnknown(nodes.map(asSeen)))
    return new UserError(
      'NO_LEADER',
      `The leader of "${record.name}" is unknown: ${hiddenLeaderReason(nodes)}.`,
      "Ask a member directly, as etcd's user root: etcdctl endpoint status --cluster",
    );
  const diagnosis =
    shard === undefined ? diagnose(home, record, nodes) : diagnoseShards(home, record, [shard]);
  const whole = record.sharding === undefined ? 'The cluster' : 'The metadata group of';
  const subject = shard === undefined ? whole : `${nameShards([shard]).replace('s', 'S')} of`;
  const reason = diagnosis === null ? '' : `: ${diagnosis.problem}`;
  return new UserError(
    'NO_LEADER',
    isStopped({ nodes })
      ? `The cluster "${record.name}" is stopped, so it has no leader.`
      : `${subject} "${record.name}" has no leader right now${reason}.`,
    diagnosis?.hint ?? `Wait for one with: conclave wait --for leader${clusterOption(record)}`,
  );
}

/** Attaches the cluster again, with another user or password; null if it is not attached. Words in capitals are for the reader to fill in. */
function attachCommand(record: ClusterRecord): string | null {
  const { attached } = record;
  if (attached === undefined) return null;
  const { caFile, certificateFile, endpoints, keyFile, prefix, prefixOrigin, user } = attached.access;
  const options: readonly (readonly [flag: string, value: string | null])[] = [
    ['--etcd', endpoints.join()],
    ['--cacert', caFile],
    ['--cert', certificateFile],
    ['--key', keyFile],
    ['--prefix', prefix === PREFIX && prefixOrigin !== 'given' ? null : prefix],
    ['--user', user ?? 'USER'],
    ['--tls-cert-file', record.tlsCertFile ?? null],
    ['--tls-key-file', record.tlsKeyFile ?? null],
    ['--tls-ca-cert-file', record.tlsCaCertFile ?? null],
  ];
  return [
    'conclave attach',
    ...options.flatMap(([flag, value]) => (value === null ? [] : [flag, shellWord(value)])),
    '--password-file FILE',
    ...(record.password === undefined ? [] : ['--client-password-file CLIENT_FILE']),
    ...(attached.isGatewayKept ? ['--gateway'] : []),
    ...(attached.isStandalone ? ['--standalone'] : []),
    ...(record.tls ? ['--tls'] : []),
  ]
    .join(' ')
    .concat(clusterOption(record));
}

/** A change may need a node or a link that the present majority can do without. */
export function stalledHint(
  { home, record }: { readonly home: Home; readonly record: ClusterRecord },
  nodes: readonly ObservedNode[],
): string {
  const groups = groupTroubles(nodes);
  if (groups.length > 0) return describeProblem(home, record, groups).hint;
  return reportsOf(nodes).some(({ faults }) => faults.length > 0)
    ? `Injected faults are in effect. Run: conclave fault heal${clusterOption(record)}`
    : 'Allow more time with --timeout.';
}
