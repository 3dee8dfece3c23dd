/** What `status` says about the shards of a cluster. */
import { sentence } from '../../../base/errors/user-error.js';
import { type Paint, visibleWidth } from '../../../base/text/paint.js';
import { formatTable } from '../../../base/text/table.js';
import { nameShards, shardsLack } from '../../../cluster/api/sharding.js';
import {
  type ClusterStatus,
  isServing,
  type NodeProcessState,
  type ShardStatus,
} from '../../../cluster/api/status.js';

const WIDTH_MAX = 80;
const GAP = '    ';
/** More rows than this are split into two columns, if those fit. */
const ROWS_MAX = 8;

const COLUMNS = [
  { title: 'SHARD', alignRight: true },
  { title: 'LEADER' },
  { title: 'TERM', alignRight: true },
  { title: 'COMMIT', alignRight: true },
  { title: 'REPLICAS' },
];

export function describeServing({ shards }: ClusterStatus, paint: Paint): string {
  const serving = shards.filter(isServing).length;
  return serving === shards.length
    ? paint('green', 'serving')
    : paint('red', `${serving} of ${shards.length} serving`);
}

/** What is wrong with shards and what helps, as lines. Empty if all is well. */
export function shardProblems(status: ClusterStatus, paint: Paint, option: string): readonly string[] {
  const { nodes, quorum, shards } = status;
  if (nodes.every(({ process }) => process === 'stopped')) return [];
  const stopped = shards.filter((shard) => !shard.quorum);
  const electing = shards.filter((shard) => shard.quorum && shard.leader === null);
  const moving = shards.filter(isMoving);
  const warnings = [
    ...(electing.length === 0 ? [] : [shardsLack(electing, 'leader at the moment')]),
    ...(moving.length === 0 ? [] : [`the replicas of ${nameShards(moving)} are moving`]),
    ...(quorum ? [] : ['changing the members and publishing messages need a majority of all nodes']),
  ];
  return [
    ...(stopped.length === 0
      ? []
      : [
          paint('red', sentence(shardsLack(stopped, 'quorum'))),
          `Run: ${remedyFor(stopped, status, option)}`,
        ]),
    ...warnings.map((text) => paint('yellow', sentence(text))),
  ];
}

/** Nodes that are still catching up have a plus, and those that are to leave a minus. */
export function formatShards({ nodes, shards }: ClusterStatus, paint: Paint): string {
  const silent = nodes.filter(({ reachable }) => !reachable).map(({ id }) => id);
  const rows = shards.map((shard) => {
    const { commitIndex, id, leader, planned, quorum, replicas, term } = shard;
    const named = (node: string): string => {
      const text = `${replicas.includes(node) ? (planned.includes(node) ? '' : '-') : '+'}${node}`;
      return silent.includes(node) ? paint('red', text) : text;
    };
    return [
      String(id),
      quorum ? (leader ?? paint('yellow', 'none')) : paint('red', 'down'),
      String(term ?? '-'),
      String(commitIndex ?? '-'),
      [...new Set([...replicas, ...planned])].sort().map(named).join(','),
    ];
  });
  return (rows.length > ROWS_MAX ? inTwoColumns(rows) : null) ?? formatTable(COLUMNS, rows);
}

function isMoving({ planned, replicas }: ShardStatus): boolean {
  return planned.length !== replicas.length || planned.some((node) => !replicas.includes(node));
}

/** Null if they would be too wide. */
function inTwoColumns(rows: readonly (readonly string[])[]): string | null {
  const half = Math.ceil(rows.length / 2);
  const [left = [], right = []] = [rows.slice(0, half), rows.slice(half)].map((part) =>
    formatTable(COLUMNS, part).trimEnd().split('\n'),
  );
  const width = Math.max(...left.map(visibleWidth));
  const lines = left.map((line, row) =>
    `${line}${' '.repeat(width - visibleWidth(line))}${GAP}${right[row] ?? ''}`.trimEnd(),
  );
  return lines.every((line) => visibleWidth(line) <= WIDTH_MAX) ? `${lines.join('\n')}\n` : null;
}

/** A status shows only the state of the processes; `doctor` finds other causes. */
function remedyFor(shards: readonly ShardStatus[], { nodes }: ClusterStatus, option: string): string {
  const command = (action: string, ...states: readonly NodeProcessState[]): readonly string[] => {
    const ids = nodes
      .filter(
        ({ id, process }) => states.includes(process) && shards.some(({ replicas }) => replicas.includes(id)),
      )
      .map(({ id }) => id);
    return ids.length === 0 ? [] : [`conclave node ${action} ${ids.join()}${option}`];
  };
  return (
    [...command('start', 'crashed', 'stopped'), ...command('resume', 'paused')].join(' ; ') ||
    'conclave doctor'
  );
}
