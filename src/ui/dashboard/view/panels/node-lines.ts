/** The table of nodes: state, progress, and time until each starts an election. */

import { formatNumber, megabytes } from '../../../../base/text/count.js';
import { formatUptime } from '../../../../base/text/duration.js';
import { cut, cutStart, type Line, type Span } from '../../../../base/text/span.js';
import { type FixedColumn, rowLine, tableWidth, titleLine } from '../../../../base/text/table.js';
import { type PaxosFigures, roundsPerOperation } from '../../../../contracts/report/paxos-report.js';
import { OLD_LEADER } from '../../../../contracts/report/role-name.js';
import { acceptorWords } from '../../../../contracts/trace/ballots/acceptor.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Selection } from '../../control/view-state.js';
import { acceptorOf } from '../../model/ballots.js';
import {
  type ClusterState,
  faultSubjects,
  figuresOfNode,
  hidesLeader,
  isIsolated,
  isMember,
  isOldLeader,
  isPresent,
  isRecovering,
  isUnknown,
  isUnknownMember,
  ledReport,
  type NodeState,
  raftReport,
  roleOf,
} from '../../model/cluster-state.js';
import { timeoutLeft } from '../../model/election-timer.js';
import { lagOf } from '../../model/lag.js';
import { ROLE_COLOURS, type Theme } from '../theme.js';
import { type Figure, figureText, UNKNOWN } from './figure-text.js';
import { choiceMark } from './partition-lines.js';

interface Row {
  readonly state: ClusterState;
  readonly node: NodeState;
  readonly glyphs: Glyphs;
}

const BAR_COLUMNS = 8;
/** The width of `heartbeat 500ms`. */
const TIMER_COLUMNS = 15;
/** The width of `was follower` and `not a member`. */
const ROLE_COLUMNS = 12;
/** Enough for a ballot such as `1073841827.n2`, which follows a change of the members. */
const PROMISED_COLUMNS = 13;
const ACCEPTED_COLUMNS = 27;
/** A longer name loses its start, since names such as `ap-southeast-1a` differ at their ends. */
const ZONE_COLUMNS_MAX = 13;
/** Left of the table, for the mark of the selected node. */
const MARK_COLUMNS = 2;

interface RankedColumn extends FixedColumn<Row> {
  /** 0 is the most important. If space is short, columns with the highest rank are dropped first. */
  readonly rank: number;
}

const FIRST_COLUMNS: readonly RankedColumn[] = [
  { rank: 0, title: 'NODE', width: 5, cell: ({ node }) => ({ text: node.id, bold: true }) },
  { rank: 0, title: 'PROCESS', width: 12, cell: processCell },
];

const LED_COLUMNS: readonly RankedColumn[] = [
  { rank: 0, title: 'ROLE', width: ROLE_COLUMNS, cell: roleCell },
  ledNumber(1, 'TERM', 5, 'term'),
  ledNumber(2, 'COMMIT', 10, 'commitIndex'),
  ledNumber(5, 'APPLIED', 10, 'lastApplied'),
  { rank: 3, title: 'LAG', width: 7, alignRight: true, cell: lagCell },
];

const TIMER_COLUMN: RankedColumn = {
  rank: 4,
  title: 'ELECTION TIMER',
  width: TIMER_COLUMNS,
  cell: timerCell,
};

const PAXOS_COUNTERS: readonly RankedColumn[] = [
  paxosNumber(1, 'KEYS', 7, ({ keys }) => keys),
  paxosNumber(2, 'PROPOSED', 8, ({ chosen }) => chosen),
  {
    rank: 3,
    title: 'ROUNDS/OP',
    width: 9,
    alignRight: true,
    cell: ({ node }) => ofReport(node, figuresOfNode(node), (figures) => roundsPerOperation(figures) ?? '-'),
  },
  { rank: 2, title: 'CONFLICTS', width: 9, alignRight: true, cell: conflictsCell },
];

/** Above the table of ballots, the counters matter less than the port. */
const PAXOS_COLUMNS: readonly RankedColumn[] = [
  { rank: 2, title: 'HAS PROMISED', width: PROMISED_COLUMNS, cell: (row) => acceptorCell(row, 'promised') },
  { rank: 1, title: 'HAS ACCEPTED', width: ACCEPTED_COLUMNS, cell: (row) => acceptorCell(row, 'accepted') },
  ...PAXOS_COUNTERS.map((column) => ({ ...column, rank: column.rank + 6 })),
];

const LAST_COLUMNS: readonly RankedColumn[] = [
  {
    rank: 6,
    title: 'PORT',
    width: 5,
    alignRight: true,
    cell: ({ node }) => ({ text: String(node.port ?? '-') }),
  },
  {
    rank: 8,
    title: 'PID',
    width: 7,
    alignRight: true,
    cell: ({ node }) => ({ text: String(node.pid ?? '-') }),
  },
  { rank: 9, title: 'MEMORY', width: 7, alignRight: true, cell: memoryCell },
  { rank: 7, title: 'UP', width: 6, alignRight: true, cell: uptimeCell },
];

const COLUMNS = {
  raft: [...FIRST_COLUMNS, ...LED_COLUMNS, TIMER_COLUMN, ...LAST_COLUMNS],
  paxos: [...FIRST_COLUMNS, ...PAXOS_COLUMNS, ...LAST_COLUMNS],
  etcd: [...FIRST_COLUMNS, ...LED_COLUMNS, ...LAST_COLUMNS],
} as const;

/** Without the table of ballots, nothing would say which key the acceptors' columns are about. */
const COLUMNS_ALONE = {
  ...COLUMNS,
  paxos: [
    ...FIRST_COLUMNS,
    paxosNumber(1, 'BALLOT', 7, ({ ballotCounter }) => ballotCounter),
    ...PAXOS_COUNTERS,
    ...LAST_COLUMNS,
  ],
} as const;

function ledNumber(rank: number, title: string, width: number, field: Figure): RankedColumn {
  const cell = ({ node }: Row): Span =>
    ofReport(node, ledReport(node), (report) => figureText(report, field));
  return { rank, title, width, alignRight: true, cell };
}

function paxosNumber(
  rank: number,
  title: string,
  width: number,
  read: (figures: PaxosFigures) => number,
): RankedColumn {
  const cell = ({ node }: Row): Span => ofReport(node, figuresOfNode(node), (one) => formatNumber(read(one)));
  return { rank, title, width, alignRight: true, cell };
}

/** The titles first, then one line per node; the selected one and those chosen for a partition are marked. `isAlone`: no other panel follows. */
export function nodeLines(
  state: ClusterState,
  selection: Selection,
  theme: Theme,
  width: number,
  isAlone = false,
): readonly Line[] {
  const { glyphs } = theme;
  const markOf = (id: string): string => {
    const pointer = id === selection.selected ? glyphs.selected : '';
    return pointer.padEnd(MARK_COLUMNS) + choiceMark(id, selection);
  };
  const blank = ' '.repeat(markOf('').length);
  const all = (isAlone ? COLUMNS_ALONE : COLUMNS)[state.engine].toSpliced(1, 0, ...zoneColumns(state));
  const columns = columnsFor(all, width - blank.length);
  const rows = state.nodes.map((node): Line => {
    const line = rowLine(columnsOfRow(columns, node), { state, node, glyphs }, glyphs.ellipsis);
    return [{ text: markOf(node.id), bold: true, colour: 'cyan' }, ...line];
  });
  return [[{ text: blank }, ...titleLine(columns)], ...rows];
}

/** None without zones. */
function zoneColumns({ nodes }: ClusterState): readonly RankedColumn[] {
  const widths = nodes.flatMap(({ zone }) => zone?.length ?? []);
  const width = Math.min(ZONE_COLUMNS_MAX, Math.max('ZONE'.length, ...widths));
  const cell = ({ glyphs, node }: Row): Span => ({ text: cutStart(node.zone ?? '', width, glyphs.ellipsis) });
  return widths.length === 0 ? [] : [{ rank: 0, title: 'ZONE', width, cell }];
}

/** `pre-candidate` borrows a blank from the term beside it. A wider column of roles would cost the ports their place at 80 columns. */
function columnsOfRow(columns: readonly RankedColumn[], node: NodeState): readonly RankedColumn[] {
  const term = columns.find(({ title }) => title === 'TERM');
  if (term === undefined || roleOf(node) !== 'pre-candidate') return columns;
  if (formatNumber(ledReport(node)?.term ?? 0).length >= term.width) return columns;
  return columns.map((column) => {
    if (column === term) return { ...column, width: column.width - 1 };
    return column.title === 'ROLE' ? { ...column, width: column.width + 1 } : column;
  });
}

function columnsFor(all: readonly RankedColumn[], width: number): readonly RankedColumn[] {
  let columns = all;
  while (columns.length > 1 && tableWidth(columns) > width) {
    const least = Math.max(...columns.map(({ rank }) => rank));
    columns = columns.filter(({ rank }, position) => rank !== least && position < columns.length);
  }
  return columns;
}

function processCell({ state, node, glyphs }: Row): Span {
  switch (node.process) {
    case 'unknown':
      return { text: `${glyphs.unknown} unknown`, dim: true };
    case 'paused':
      return { text: `${glyphs.paused} paused`, colour: 'yellow', bold: true };
    case 'stopped':
      return { text: `${glyphs.stopped} stopped`, dim: true };
    case 'crashed':
      return { text: `${glyphs.crashed} crashed`, colour: 'red', bold: true };
    case 'running':
      if (isIsolated(node, state)) return { text: `${glyphs.cut} isolated`, colour: 'yellow', bold: true };
      if (isRecovering(node)) return { text: `${glyphs.unknown} recovering`, colour: 'yellow', bold: true };
      if (isUnknownMember(node, state)) return { text: `${glyphs.unknown} unknown`, dim: true };
      if (!node.isReachable) return { text: `${glyphs.unknown} no answer`, colour: 'yellow', bold: true };
      return faultsSpan(node, glyphs) ?? { text: `${glyphs.running} running`, colour: 'green' };
  }
}

/** What is faulty about the node itself, as in `! disk,clock`; null: nothing. */
function faultsSpan(node: NodeState, glyphs: Glyphs): Span | null {
  const subjects = faultSubjects(node);
  if (subjects.length === 0) return null;
  return { text: `${glyphs.faulty} ${subjects.join()}`, colour: 'yellow', bold: true };
}

function roleCell({ node, state, glyphs }: Row): Span {
  const report = ledReport(node);
  if (!isMember(node, state)) return { text: 'not a member', dim: true };
  if (isUnknown(node, 'role') || (report?.role === 'follower' && hidesLeader(state)))
    return { text: `  ${UNKNOWN}`, dim: true };
  if (report === null || !isPresent(node)) return ofReport(node, report, () => `was ${roleOf(node)}`);
  if (roleOf(node) === 'pre-candidate') return { text: 'pre-candidate', colour: ROLE_COLOURS.candidate };
  if (isOldLeader(node, state)) return { text: `  ${OLD_LEADER}`, colour: 'yellow' };
  if (report.role === 'leader')
    return { text: `${glyphs.leader} leader`, bold: true, colour: ROLE_COLOURS.leader };
  if (report.role === 'candidate')
    return { text: `${glyphs.pointer} candidate`, bold: true, colour: ROLE_COLOURS.candidate };
  return { text: `  ${roleOf(node)}` };
}

/** Values of a node that is down or does not answer are dim. */
function ofReport<Report>(node: NodeState, report: Report | null, read: (report: Report) => string): Span {
  return report === null ? { text: '-', dim: true } : { text: read(report), dim: !isPresent(node) };
}

/** For the key of the table of ballots. */
function acceptorCell({ glyphs, node, state }: Row, field: 'accepted' | 'promised'): Span {
  if (state.ballots.length === 0) return { text: '-', dim: true };
  const acceptor = acceptorOf(state, node.id);
  const room = ACCEPTED_COLUMNS - `"" in ${acceptor?.accepted}`.length;
  const words = acceptorWords(acceptor, (value) => cut(value, room, glyphs.ellipsis));
  return { text: words[field], dim: !isPresent(node) || !acceptor?.[field] };
}

function conflictsCell({ node }: Row): Span {
  const cell = ofReport(node, figuresOfNode(node), ({ conflicts }) => formatNumber(conflicts));
  return cell.text === '0' || cell.dim === true ? { ...cell, dim: true } : { ...cell, colour: 'yellow' };
}

function lagCell({ state, node }: Row): Span {
  const lag = lagOf(state, node);
  if (lag === null) return { text: '-', dim: true };
  return lag === 0 ? { text: '0', dim: true } : { text: formatNumber(lag), colour: 'yellow' };
}

/** Full while heartbeats arrive, empty when an election starts. A leader shows its heartbeat interval. */
function timerCell({ state, node, glyphs }: Row): Span {
  const report = raftReport(node);
  if (report?.role === 'leader' && isPresent(node)) {
    const intervalMs = Math.max(report.heartbeatMs, report.idleHeartbeatMs);
    return { text: `heartbeat ${shortMs(intervalMs)}`, dim: true };
  }
  const share = timeoutLeft(state, node, state.nowMs);
  if (share === null)
    return { text: isPresent(node) && isUnknown(node, 'electionTimeoutMs') ? UNKNOWN : '-', dim: true };
  return timerBar(share, glyphs, BAR_COLUMNS);
}

/** `share` is what is left of an election timeout. */
export function timerBar(share: number, glyphs: Glyphs, columns: number): Span {
  const left = Math.round(share * columns);
  const colour = share === 1 ? 'green' : left > columns / 2 ? 'yellow' : 'red';
  return { text: glyphs.barFull.repeat(left) + glyphs.barEmpty.repeat(columns - left), colour };
}

function shortMs(ms: number): string {
  if (ms === 0) return UNKNOWN;
  return ms >= 1000 ? `${Math.round(ms / 100) / 10}s` : `${ms}ms`;
}

function memoryCell({ node }: Row): Span {
  const bytes = node.report?.rssBytes ?? null;
  return bytes === null || !isPresent(node) ? { text: '-', dim: true } : { text: megabytes(bytes) };
}

/** It has no seconds, which would need a frame each. */
function uptimeCell({ node }: Row): Span {
  const uptimeMs = node.report?.uptimeMs ?? null;
  if (uptimeMs === null || !isPresent(node)) return { text: '-', dim: true };
  return { text: formatUptime(uptimeMs).replace(/\d+s$/, '') || '<1m' };
}
