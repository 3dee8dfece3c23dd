/** The output of `status`. */

import { formatCount, megabytes } from '../../../base/text/count.js';
import { durationText, formatUptime } from '../../../base/text/duration.js';
import type { Paint, Style } from '../../../base/text/paint.js';
import { type Column, fitsWidth, formatFittingTable } from '../../../base/text/table.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { clusterOption } from '../../../cluster/api/clusters.js';
import { bracketed } from '../../../cluster/api/environment.js';
import { describeGateways } from '../../../cluster/api/gateways.js';
import { describeUnfinished, finishingAdvice } from '../../../cluster/api/operation.js';
import { describeSharding, nameShards } from '../../../cluster/api/sharding.js';
import {
  type ClusterStatus,
  describeApplyingNodes,
  describeEndpoint,
  describeMode,
  describeOutOfSight,
  describeProxy,
  endpointState,
  isServing,
  isStopped,
  KEEPS_CONNECTIONS,
  killScriptCommand,
  type NodeProcessState,
  type NodeStatus,
  OUT_OF_SIGHT_HINT,
  type PartialMembership,
  type ProxyStatus,
} from '../../../cluster/api/status.js';
import { describeOtherVersion } from '../../../cluster/api/upgrade.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { describeLongScript } from '../../../contracts/report/long-script.js';
import { roundsPerOperation } from '../../../contracts/report/paxos-report.js';
import { isLongPause } from '../../../contracts/report/process-report.js';
import { OLD_LEADER, roleName } from '../../../contracts/report/role-name.js';
import { byZone } from '../../../contracts/zones/zones.js';
import { describeServing, formatShards, shardProblems } from './shards-text.js';
import { formatZones } from './zones-text.js';

/** A column with a value that only one engine has. */
interface EngineColumn extends Column {
  readonly text: (node: NodeStatus, paint: Paint, status: ClusterStatus) => string;
}

interface EngineText {
  readonly columns: readonly EngineColumn[];
  /** Describes the whole cluster. */
  readonly describe: (status: ClusterStatus, paint: Paint) => readonly string[];
}

const LED_COLUMNS: readonly EngineColumn[] = [
  {
    title: 'ROLE',
    text: ({ id, isPreCandidate, membership, role }, paint, { leader }) => {
      if (role === 'leader') return id === leader ? paint('bold', role) : paint('yellow', OLD_LEADER);
      return membership === 'none' || role === null ? '-' : roleName({ role, isPreCandidate });
    },
  },
  number('TERM', (node) => node.term),
  number('COMMIT', (node) => node.commitIndex),
  number('APPLIED', (node) => node.lastApplied),
  number('LAG', (node) => node.lag),
];

const ETCD_COLUMNS: readonly EngineColumn[] = [
  ...LED_COLUMNS,
  number('DATA', ({ etcd }) =>
    etcd === undefined ? null : etcd.dbSizeBytes === 0 ? 'unknown' : megabytes(etcd.dbSizeBytes),
  ),
  number('VERSION', ({ etcd }) => etcd?.version || null),
];

const PAXOS_COLUMNS: readonly EngineColumn[] = [
  number('BALLOT', ({ paxos }) => paxos?.ballotCounter ?? null),
  number('KEYS', ({ paxos }) => paxos?.keys ?? null),
  number('CHOSEN', ({ paxos }) => paxos?.chosen ?? null),
  number('CONFLICTS', ({ paxos }) => paxos?.conflicts ?? null),
  number('ROUNDS/OP', ({ paxos }) => (paxos ? roundsPerOperation(paxos) : null)),
  number('PROMISES', ({ paxos }) => paxos?.promises ?? null),
  number('ACCEPTED', ({ paxos }) => paxos?.acceptances ?? null),
];

function number(title: string, value: (node: NodeStatus) => number | string | null): EngineColumn {
  return { title, alignRight: true, text: (node) => String(value(node) ?? '-') };
}

/** Each engine reports different values. */
const ENGINE_TEXTS: Readonly<Record<EngineName, EngineText>> = {
  raft: { columns: LED_COLUMNS, describe: describeLed },
  paxos: { columns: PAXOS_COLUMNS, describe: describePaxos },
  etcd: { columns: ETCD_COLUMNS, describe: describeLed },
};

const LAST_COLUMNS: readonly Column[] = [
  { title: 'PORT', alignRight: true },
  { title: 'PEER PORT', alignRight: true },
  { title: 'PID', alignRight: true },
  { title: 'UP', alignRight: true },
];

/** What a narrow terminal leaves out, in this order. */
const EXPENDABLE_COLUMNS = [
  'PEER PORT',
  'APPLIED',
  'PROMISES',
  'ACCEPTED',
  'VERSION',
  'ROUNDS/OP',
  'DATA',
  'UP',
  'PID',
  'LAG',
  'PORT',
];

const FACT_GAP = '   ';

const PROCESS_COLOURS: Readonly<Record<NodeProcessState, Style>> = {
  running: 'green',
  paused: 'yellow',
  stopped: 'dim',
  crashed: 'red',
};

/** One line about the cluster, then a table of its nodes, and what does not fit into it: several faults of one node, and long pauses. */
export function formatStatus(
  status: ClusterStatus,
  paint: Paint,
  option: string = clusterOption({ name: status.cluster }),
  width = Number.POSITIVE_INFINITY,
): string {
  const columns = status.sharding === undefined ? ENGINE_TEXTS[status.engine].columns : shardColumns(status);
  const last = LAST_COLUMNS.filter(({ title }) => title !== 'PEER PORT' || hasPeerPorts(status));
  const table = formatFittingTable(
    [
      { title: 'NODE' },
      ...(status.zones ? [{ title: 'ZONE' }] : []),
      { title: 'PROCESS' },
      ...columns,
      ...last,
    ],
    byZone(status.nodes, status.zones?.map(({ name }) => name) ?? []).map((node) =>
      formatNode(node, status, columns, paint),
    ),
    width,
    // The members of an attached etcd have nothing in these columns, so they go first.
    [...(status.nodes.every(({ pid }) => pid === null) ? ['PID', 'UP'] : []), ...EXPENDABLE_COLUMNS],
  );
  const notes = [
    ...longScriptNotes(status, option),
    ...status.nodes.flatMap((node) => notesOn(node, status)),
    ...proxyNotes(status, option),
  ];
  for (const { id, strikes = 0, text } of status.commandFaults ?? [])
    notes.push(`${id} has struck ${formatCount(strikes, 'time')}: ${text}`);
  notes.push(...describeApplyingNodes(status).map((text) => `${text}; its reads wait for that.`));
  for (const operation of status.unfinished ?? []) {
    const advice = operation.pid === null ? ` ${finishingAdvice(operation)}` : '';
    notes.push(describeUnfinished(status.cluster, operation) + advice);
  }
  for (const other of status.otherVersions ?? []) {
    const advice = other.command === null ? '' : ` Run: ${other.command}`;
    notes.push(`${describeOtherVersion(status.cluster, other)}${advice}`);
  }
  notes.push(...endpointVersionNotes(status, width));
  if (status.outOfSight) notes.push(describeOutOfSight(status.cluster), ...OUT_OF_SIGHT_HINT.split('\n'));
  else if (status.endpoint?.reachable === false && status.nodes.some(({ reachable }) => reachable))
    notes.push(
      `Applications are not served: ${describeEndpoint(status.endpoint)}. Run: conclave up${option}`,
    );
  for (const text of [...(status.warnings ?? []), ...(status.unknown ?? [])])
    notes.push(...wrapWords(text, width));
  const paragraph =
    notes.length === 0 ? '' : `\n${notes.map((text) => `${paint('yellow', text)}\n`).join('')}`;
  const mode = describeMode(status, status.engine, status.endpoint !== undefined && !status.skipsSync);
  const shards = status.sharding === undefined ? '' : `\n${formatShards(status, paint)}`;
  const gateways = status.gateways === undefined ? '' : `\n${describeGateways(status.gateways)}\n`;
  const head = `${formatHeadline(status, paint, option)}\n${formatEndpoint(status, paint)}${mode && `mode ${mode}\n`}${formatZones(status, paint, FACT_GAP, width)}`;
  return `${head.replaceAll(/.+/g, (line) => foldedFacts(line, width))}\n${table}${shards}${gateways}${paragraph}`;
}

/** Breaks a line that is too wide between its facts. */
function foldedFacts(line: string, width: number): string {
  return line.split(FACT_GAP).reduce((text, fact) => {
    const last = text.slice(text.lastIndexOf('\n') + 1);
    return text + (fitsWidth(last + FACT_GAP + fact, width) ? FACT_GAP : '\n') + fact;
  });
}

/** The role and log of a node are those of the metadata group, which say nothing about keys. */
function shardColumns({ shards }: ClusterStatus): readonly EngineColumn[] {
  return [
    number('SHARDS', ({ id }) => shards.filter(({ replicas }) => replicas.includes(id)).length),
    number('LEADS', ({ id }) => shards.filter((shard) => isServing(shard) && shard.leader === id).length),
  ];
}

function formatEndpoint({ endpoint }: ClusterStatus, paint: Paint): string {
  if (endpoint === undefined) return '';
  const { bind, host, pid, port, process, proxy, standalone } = endpoint;
  const state = endpointState(endpoint);
  const wildcard = bind === undefined || bind === host ? '' : `bound to ${bind}   `;
  return `endpoint ${bracketed(host)}:${port}   ${wildcard}${standalone ? 'standalone   ' : ''}${paint(state === 'no answer' || state === 'not visible' ? 'yellow' : PROCESS_COLOURS[state], state)}${pid === null ? '' : `   pid ${pid}`}${formatProxy(proxy, process, paint)}\n`;
}

function formatProxy(proxy: ProxyStatus | undefined, ofEndpoint: NodeProcessState, paint: Paint): string {
  if (proxy === undefined || (proxy.process === 'stopped' && ofEndpoint === 'stopped')) return '';
  const text = describeProxy(proxy);
  return FACT_GAP + (text === KEEPS_CONNECTIONS ? text : paint('yellow', text));
}

function proxyNotes(
  { endpoint, endpointCutOff, nodes, shards, shardsCutOff }: ClusterStatus,
  option: string,
): readonly string[] {
  const proxy = endpoint?.proxy;
  if (proxy === undefined) return [];
  const faults = (proxy.faults ?? []).map((fault) => `proxy: ${fault}`);
  if (endpointCutOff) faults.push('Applications get errors: the endpoint is cut off from a majority.');
  if (shardsCutOff !== undefined)
    faults.push(
      `Applications get errors: the endpoint is cut off from ${nameShards(shards.filter(({ id }) => shardsCutOff.includes(id)))}.`,
    );
  if (proxy.process === 'running' || !nodes.some(({ reachable }) => reachable)) return faults;
  return [...faults, `Without its proxy, the endpoint does not keep connections. Run: conclave up${option}`];
}

function endpointVersionNotes({ cluster, endpoint }: ClusterStatus, width: number): readonly string[] {
  const other = endpoint?.otherVersion;
  if (other === undefined) return [];
  const lines = wrapWords(describeOtherVersion(cluster, other), width);
  return other.command === null ? lines : [...lines, `Run: ${other.command}`];
}

function longScriptNotes({ longScripts = [] }: ClusterStatus, option: string): readonly string[] {
  if (longScripts.length === 0) return [];
  return [
    ...longScripts.map((script) => `${script.node} ${describeLongScript(script)}.`),
    'Other requests wait. To end it without any effect on the data, run:',
    `  ${killScriptCommand(option)}`,
  ];
}

function notesOn(
  { faults, id, longestPauseMs, role }: NodeStatus,
  { electionTimeoutMs, leader, longScripts = [] }: ClusterStatus,
): readonly string[] {
  const isBusy = longScripts.some(({ node }) => node === id);
  return [
    ...(role === 'leader' && id !== leader ? [`${id} cannot commit, because a later term has begun.`] : []),
    ...(faults.length > 1 ? faults.map((fault) => `${id}: ${fault}`) : []),
    ...(!isBusy && isLongPause(longestPauseMs, electionTimeoutMs)
      ? [`${id} did not respond for ${durationText(longestPauseMs)} within the last minute.`]
      : []),
  ];
}

function formatHeadline(status: ClusterStatus, paint: Paint, option: string): string {
  const { password, sharding } = status;
  const cluster = [`cluster ${paint('bold', status.cluster)}`, `engine ${status.engine}`];
  const group = [
    ...ENGINE_TEXTS[status.engine].describe(status, paint),
    status.quorum ? paint('green', 'quorum') : paint('red', 'no quorum'),
  ];
  const options = [
    ...(sharding?.redirects ? ['redirects'] : []),
    ...(password ? ['password'] : []),
    ...(status.tls ? ['TLS'] : []),
    ...(status.skipsSync ? ['no disk sync'] : []),
  ];
  if (status.outOfSight && status.nodes.every(({ reachable }) => !reachable))
    return [...cluster, paint('yellow', 'not visible')].join(FACT_GAP);
  if (status.quorumUnknown)
    return [...cluster, paint('red', 'no connection'), 'quorum unknown'].join(FACT_GAP);
  if (isStopped(status))
    return [
      ...cluster,
      ...(sharding ? [describeSharding(sharding)] : []),
      paint('dim', 'stopped'),
      ...options,
    ].join(FACT_GAP);
  if (sharding === undefined) return [...cluster, ...group, ...options].join(FACT_GAP);
  return [
    [...cluster, describeSharding(sharding), describeServing(status, paint)].join(FACT_GAP),
    ['metadata group', ...group, ...options].join(FACT_GAP),
    ...shardProblems(status, paint, option),
  ].join('\n');
}

function describeLed(
  { commitIndex, leader, leaderUnknown, term }: ClusterStatus,
  paint: Paint,
): readonly string[] {
  const unnamed = leaderUnknown ? 'leader unknown' : paint('red', 'no leader');
  return [
    leader === null ? unnamed : `leader ${paint('bold', leader)}`,
    `term ${term ?? '-'}`,
    `commit ${commitIndex ?? '-'}`,
  ];
}

/** Totals of all proposers, because there is no leader. */
function describePaxos({ paxos }: ClusterStatus): readonly string[] {
  if (!paxos) return [];
  return [
    `chosen ${paxos.chosen}`,
    `conflicts ${paxos.conflicts}`,
    `rounds/op ${roundsPerOperation(paxos) ?? '-'}`,
  ];
}

function describeProcess(
  { health, outOfSight, process, reachable, wantsPassword }: NodeStatus,
  paint: Paint,
): string {
  if (outOfSight && process === 'running') return paint('yellow', 'not visible');
  if (wantsPassword) return paint('yellow', 'wrong password');
  if (health === 'unknown' && !reachable) return paint('dim', 'unknown');
  if (health === 'failing' && reachable) return paint('yellow', 'failing');
  const isUnresponsive = process === 'running' && !reachable;
  return isUnresponsive ? paint('yellow', 'no answer') : paint(PROCESS_COLOURS[process], process);
}

const MEMBERSHIPS: Readonly<Record<PartialMembership, string>> = { joining: 'joining', none: 'not a member' };

function conditionsOf({ etcd, faults, membership, recovering }: NodeStatus): readonly string[] {
  return [
    ...(etcd?.alarms ?? []).map((alarm) => `alarm ${alarm}`),
    ...(faults.length > 1 ? [formatCount(faults.length, 'fault')] : faults),
    ...(recovering === undefined ? [] : ['recovering']),
    ...(membership === undefined ? [] : [MEMBERSHIPS[membership]]),
  ];
}

function hasPeerPorts({ nodes }: ClusterStatus): boolean {
  return nodes.some(({ peerPort }) => peerPort !== null);
}

function formatNode(
  node: NodeStatus,
  status: ClusterStatus,
  columns: readonly EngineColumn[],
  paint: Paint,
): readonly string[] {
  // Any voter may be the leader that the gateway cannot see.
  const shown = status.leaderUnknown && node.role === 'follower' ? { ...node, role: null } : node;
  return [
    node.id,
    ...(status.zones ? [node.zone ?? '-'] : []),
    [describeProcess(node, paint), ...conditionsOf(node).map((text) => paint('yellow', text))].join(', '),
    ...columns.map((column) => column.text(shown, paint, status)),
    String(node.port),
    ...(hasPeerPorts(status) ? [String(node.peerPort ?? '-')] : []),
    String(node.pid ?? '-'),
    node.uptimeMs === null ? '-' : formatUptime(node.uptimeMs),
  ];
}
