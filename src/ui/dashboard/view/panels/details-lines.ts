/** Details of one node: its votes, the progress of its followers, its newest log entries and its log file. */

import { timeOfDay } from '../../../../base/system/date-time.js';
import { formatNumber } from '../../../../base/text/count.js';
import { durationText } from '../../../../base/text/duration.js';
import { BLANK, type Line, plainText } from '../../../../base/text/span.js';
import { type FixedColumn, rowLine, titleLine } from '../../../../base/text/table.js';
import type { Inspection } from '../../../../cluster/api/observation.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { FollowerProgress } from '../../../../contracts/report/raft-report.js';
import type { RoleName } from '../../../../contracts/report/role-name.js';
import { type ClusterState, faultsOf, isPresent, type NodeState, roleOf } from '../../model/cluster-state.js';
import type { EtcdReport, PaxosReport, RaftReport } from '../../model/observation.js';
import type { PaxosCounters } from '../../model/paxos-totals.js';
import type { Theme } from '../theme.js';
import { figureText, UNKNOWN } from './figure-text.js';

const FOLLOWER_COLUMNS: readonly FixedColumn<FollowerProgress>[] = [
  { title: 'FOLLOWER', width: 8, cell: ({ id }) => ({ text: id, bold: true }) },
  {
    title: 'STATE',
    width: 9,
    cell: ({ state }) => ({ text: state, colour: state === 'replicate' ? 'green' : 'yellow' }),
  },
  {
    title: 'MATCH',
    width: 11,
    alignRight: true,
    cell: ({ matchIndex }) => ({ text: formatNumber(matchIndex) }),
  },
  {
    title: 'NEXT',
    width: 11,
    alignRight: true,
    cell: ({ nextIndex }) => ({ text: formatNumber(nextIndex) }),
  },
  {
    title: 'IN FLIGHT',
    width: 9,
    alignRight: true,
    cell: ({ inflightMessages }) => ({ text: String(inflightMessages) }),
  },
  {
    title: 'ACTIVE',
    width: 7,
    cell: ({ recentlyActive }) =>
      recentlyActive ? { text: 'yes' } : { text: 'no', colour: 'red', bold: true },
  },
];

/** At most `rows` lines; the oldest are left out. */
export function detailsLines(
  state: ClusterState,
  selected: string,
  inspection: Inspection | null,
  canInspect: boolean,
  theme: Theme,
  rows: number,
): readonly Line[] {
  const node = state.nodes.find(({ id }) => id === selected);
  if (node === undefined) return [];
  const age: Line = isPresent(node) || node.asked === null ? BLANK : [{ text: 'Its last known state:' }];
  const facts = [headline(node), ...faultLines(node), age, ...reportLines(node, theme)];
  const room = Math.max(2, rows - facts.length - 3);
  // A replay cannot ask the node for more.
  if (!canInspect) return facts;
  if (!ENGINES[state.engine].hasSharedLog || !isPresent(node))
    return [...facts, BLANK, ...logFileLines(inspection, room)];
  const lines = logFileLines(inspection, Math.ceil(room / 2));
  const entries = entryLines(inspection, Math.max(1, room - lines.length));
  return [...facts, BLANK, ...entries, BLANK, ...lines];
}

function headline(node: NodeState): Line {
  const { id, process, pid, port } = node;
  const what = process === 'running' && !node.isReachable ? 'running, but does not answer' : process;
  return [
    { text: id, bold: true },
    { text: `  ${what}` },
    { text: `  pid ${pid ?? '-'}  port ${port ?? '-'}`, dim: true },
    ...(node.asked === null
      ? []
      : [{ text: `  ${isPresent(node) ? '' : 'last '}report ${timeOfDay(node.reportMs)}`, dim: true }]),
    ...pauseOf(node),
  ];
}

function faultLines(node: NodeState): readonly Line[] {
  return faultsOf(node).map((fault) => [{ text: `injected fault: ${fault}`, colour: 'yellow', bold: true }]);
}

/** A simulated node has no pauses to report. */
function pauseOf({ asked }: NodeState): Line {
  const pauseMs = asked?.longestPauseMs ?? null;
  return pauseMs === null ? [] : [{ text: `  longest pause ${durationText(pauseMs)}`, dim: true }];
}

/** Uses a single report and no later events, so that its numbers are consistent. */
function reportLines(node: NodeState, theme: Theme): readonly Line[] {
  const { asked: report, earlier } = node;
  if (report === null) return [[{ text: 'No report yet.', dim: true }]];
  if (report.engine === 'raft') return raftLines(report, roleOf({ ...node, report }) ?? report.role, theme);
  if (report.engine === 'etcd') return etcdLines(report);
  return earlier === null ? paxosLines(report) : [...paxosLines(report), earlierLine(earlier)];
}

function earlierLine({ chosen, rounds, conflicts }: PaxosCounters): Line {
  const text = `Counted since the last restart. Before it: ${formatNumber(chosen)} chosen in ${formatNumber(rounds)} rounds, ${formatNumber(conflicts)} lost.`;
  return [{ text, dim: true }];
}

function paxosLines(report: PaxosReport): readonly Line[] {
  const count = (value: number): string => formatNumber(value);
  const prepared = report.roundsWithoutPrepare;
  const texts = [
    `as proposer: ${count(report.chosen)} operations chosen in ${count(report.rounds)} rounds, ${count(prepared)} without a prepare`,
    `             rounds lost to higher ballots: ${count(report.conflicts)}, operations of unknown outcome: ${count(report.unanswered)}`,
    `             operations in progress: ${count(report.requests)}, registers that need no prepare: ${count(report.prepared)}`,
    `as acceptor: ${count(report.promises)} promises, ${count(report.acceptances)} acceptances, ${count(report.rejections)} rejections`,
    `             registers: ${count(report.registers)}, keys: ${count(report.keys)}, tombstones: ${count(report.tombstones)} (collected: ${count(report.collected)})`,
  ];
  return [
    [
      { text: `newest ballot ${count(report.ballotCounter)}`, bold: true },
      { text: '  proposer and acceptor' },
    ],
    ...texts.map((text): Line => [{ text }]),
  ];
}

function etcdLines({ commitIndex, endpoint, lastApplied, role, term, version }: EtcdReport): readonly Line[] {
  return [
    [{ text: `${role} in term ${term}`, bold: true }, { text: `  etcd ${version}` }],
    [{ text: `commit ${formatNumber(commitIndex)}  applied ${formatNumber(lastApplied)}` }],
    [{ text: `calls ${endpoint ?? 'no member: none answers'}` }],
  ];
}

function raftLines(report: RaftReport, role: RoleName, theme: Theme): readonly Line[] {
  const { term, votedFor, leader, votesGranted, votesRefused } = report;
  if (report.unknown?.includes('role'))
    return [[{ text: 'Its messages have not told its state yet.', dim: true }]];
  const isInferred = report.unknown !== undefined;
  const noVote = isInferred ? 'no vote seen in this term' : 'has not voted in this term';
  const vote = votedFor === null ? noVote : `voted for ${votedFor}`;
  const following = leader === null ? '  no known leader' : `  follows ${leader}`;
  const campaign = [
    ...votesGranted.map((voter) => `${voter} yes`),
    ...votesRefused.map((voter) => `${voter} no`),
  ];
  const last = `commit ${figureText(report, 'commitIndex')}  applied ${figureText(report, 'lastApplied')}  last entry ${figureText(report, 'lastLogIndex')}  snapshot ${isInferred ? UNKNOWN : formatNumber(report.snapshotIndex)}`;
  return [
    [
      { text: `${role} in term ${term}`, bold: true },
      { text: `  ${vote}${role === 'leader' ? '' : following}` },
    ],
    ...(campaign.length === 0
      ? []
      : [[{ text: `${role === 'pre-candidate' ? 'pre-votes' : 'election votes'}: ${campaign.join(', ')}` }]]),
    [{ text: last }],
    ...followerLines(report.followers, theme),
  ];
}

function followerLines(followers: readonly FollowerProgress[], { glyphs }: Theme): readonly Line[] {
  if (followers.length === 0) return [];
  return [
    BLANK,
    titleLine(FOLLOWER_COLUMNS),
    ...followers.map((one) => rowLine(FOLLOWER_COLUMNS, one, glyphs.ellipsis)),
  ];
}

function entryLines(inspection: Inspection | null, rows: number): readonly Line[] {
  const entries = (inspection?.entries ?? []).slice(-rows);
  const width = Math.max(5, ...entries.map(({ index }) => formatNumber(index).length));
  return [
    [{ text: `${'INDEX'.padStart(width)}  TERM  NEWEST LOG ENTRIES`, dim: true }],
    ...entries.map(
      ({ index, term, text }): Line => [
        { text: `${formatNumber(index).padStart(width)}  ${String(term).padStart(4)}  `, dim: true },
        { text: plainText(text) },
      ],
    ),
  ];
}

function logFileLines(inspection: Inspection | null, rows: number): readonly Line[] {
  const lines = (inspection?.lines ?? []).slice(-rows);
  return [
    [{ text: 'LOG FILE', dim: true }],
    ...lines.map(
      ({ timeMs, text, isBad }): Line => [
        { text: `${timeOfDay(timeMs)}  `, dim: true },
        { text: plainText(text), colour: isBad ? 'yellow' : undefined, bold: isBad },
      ],
    ),
  ];
}
