/** The state of the nodes, beside the picture. With enough room, it has the names and numbers of the Raft paper. */
import {
  BLANK,
  beside,
  cut,
  type Line,
  type Size,
  type Span,
  spread,
  widthOf,
} from '../../../base/text/span.js';
import { padText, textWidth } from '../../../base/text/text-width.js';
import { type Frame, leaderIn, type NodeView } from '../../../verify/sim/scenario/frame.js';
import type { ClusterState } from '../../dashboard/model/cluster-state.js';
import {
  colourOfTerm,
  LANE_NAME_COLUMNS,
  laneLines,
  laneName,
} from '../../dashboard/view/panels/lane-lines.js';
import { ROLE_COLOURS, type Theme } from '../../dashboard/view/theme.js';
import { acceptorLines } from './paxos-lines.js';
import { wrapped } from './transcript.js';

/** `beside` puts at least one space after a name. */
const NAME_COLUMNS = LANE_NAME_COLUMNS + 1;
const ROLE_COLUMNS = 'pre-candidate'.length;
const VARIABLES = ['term', 'votedFor', 'nextIndex', 'matchIndex'] as const;
const FEW_VARIABLES = ['term', 'nextIndex'] as const;
const LOG_COLUMNS_MIN = 31;
/** The headings, the voters and a few messages in flight need these rows. */
const OTHER_ROWS = 10;
/** Commands get the first of these widths with which the logs fit. */
const COMMAND_COLUMNS = [24, 12, 10, 8, 6, 0];

type Variables = readonly (typeof VARIABLES)[number][];

interface TableLayout {
  readonly variables: Variables;
  /** Where the logs go in relation to the variables. */
  readonly place: 'below' | 'beside';
}

/** Null if there is only room for a letter for each entry. */
export function tableLayout(nodeCount: number, { height, width }: Size): TableLayout | null {
  if (width >= columnsOf(VARIABLES) && height >= 2 * nodeCount + OTHER_ROWS)
    return { variables: VARIABLES, place: 'below' };
  const variables = [VARIABLES, FEW_VARIABLES].find((each) => width >= columnsOf(each) + LOG_COLUMNS_MIN);
  return variables === undefined ? null : { variables, place: 'beside' };
}

function columnsOf(variables: Variables): number {
  return NAME_COLUMNS + headingOf(variables).length + 1;
}

function headingOf(variables: Variables): string {
  return ['role'.padEnd(ROLE_COLUMNS), ...variables].join(' ');
}

export function nodeTable(
  frame: Frame,
  state: ClusterState,
  selected: string,
  theme: Theme,
  size: Size,
): readonly Line[] {
  const rows =
    state.engine === 'raft'
      ? raftLines(frame, state, selected, theme, size)
      : acceptorLines(frame, selected, theme);
  return [...rows, ...jointLines(frame.nodes, size.width)];
}

function raftLines(
  { nodes }: Frame,
  state: ClusterState,
  selected: string,
  theme: Theme,
  size: Size,
): readonly Line[] {
  const { width } = size;
  const layout = tableLayout(nodes.length, size);
  if (layout === null) {
    const roles = nodes.map(
      (node): Line => [roleSpan(node), { text: node.isUp ? ` t${node.raft?.term}` : '' }],
    );
    const [ruler = BLANK, ...lanes] = laneLines(
      state,
      selected,
      theme,
      width - Math.max(...roles.map(widthOf)) - 2,
      false,
    );
    return [ruler, ...lanes.map((lane, at) => spread(lane, roles[at] ?? BLANK, width))];
  }
  const { place } = layout;
  const names = [BLANK, ...nodes.map(({ id, isUp }) => [laneName(id, selected, !isUp, theme)])];
  const variables = beside(names, variableLines(nodes, layout.variables), NAME_COLUMNS);
  const indent = place === 'below' ? NAME_COLUMNS : columnsOf(layout.variables);
  const logs = beside(place === 'below' ? names : variables, logLines(nodes, theme, width - indent), indent);
  const snapshot = nodes.some(({ raft }) => raft?.snapshotIndex) ? ', { } snapshot' : '';
  const legend = { text: `${' '.repeat(indent)}[ ] known as committed, ( ) not${snapshot}`, dim: true };
  const leaders = nodes.filter(({ isUp, raft }) => isUp && raft?.role === 'leader');
  const owner =
    leaders.length > 1
      ? [[{ text: `The table has the indexes that ${leaderIn(nodes)} keeps as leader.`, dim: true }]]
      : [];
  return place === 'below'
    ? [...variables, owner[0] ?? BLANK, ...logs, [legend]]
    : [...logs, [legend], ...owner];
}

function roleSpan({ isUp, membership, raft }: NodeView): Span {
  if (!isUp || raft === null)
    return { text: membership === 'voter' ? 'down' : `${membership}, down`, dim: true };
  const { role } = raft;
  if (membership !== 'voter' && role !== 'leader') return { text: membership, colour: 'yellow' };
  return { text: role, colour: role === 'leader' || role === 'candidate' ? ROLE_COLOURS[role] : undefined };
}

/** `nextIndex` and `matchIndex` are what the newest leader holds for the node of that row. */
function variableLines(nodes: readonly NodeView[], variables: Variables): readonly Line[] {
  const leader = leaderIn(nodes);
  const followers = nodes.find(({ id }) => id === leader)?.raft?.followers ?? [];
  const rows = nodes.map((node): Line => {
    const values = { ...node.raft, ...followers.find(({ id }) => id === node.id) };
    const role = roleSpan(node);
    return [
      { ...role, text: role.text.padEnd(ROLE_COLUMNS) },
      ...variables.map((name) => ({
        text: ` ${values[name] ?? '-'}`.padEnd(name.length + 1),
        dim: !node.isUp,
      })),
    ];
  });
  return [[{ text: headingOf(variables), dim: true }], ...rows];
}

/** The indexes, then a row for each node. Logs that are too long lose their commands first, and then their oldest entries. */
function logLines(nodes: readonly NodeView[], theme: Theme, width: number): readonly Line[] {
  const length = Math.max(1, ...nodes.map(({ raft }) => raft?.log.length ?? 0));
  let columns: Span[][] = [];
  const fits = (): boolean => widthOf(columns.flatMap((cells) => cells.slice(0, 1))) <= width;
  for (const commandColumns of COMMAND_COLUMNS) {
    columns = Array.from({ length }, (_, at) => {
      const cells = [
        { text: ` ${at + 1}`, dim: true },
        ...nodes.map((node) => entrySpan(node, at, commandColumns, theme)),
      ];
      const widest = Math.max(...cells.map(({ text }) => textWidth(text)));
      return cells.map((cell) => ({ ...cell, text: padText(cell.text, widest) }));
    });
    if (fits()) break;
  }
  while (!fits()) columns.shift();
  return Array.from({ length: nodes.length + 1 }, (_, row) => columns.flatMap((cells) => cells[row] ?? []));
}

function entrySpan({ isUp, raft }: NodeView, at: number, commandColumns: number, { glyphs }: Theme): Span {
  const term = raft?.log[at];
  if (raft === null || term === undefined) return { text: '' };
  if (at < raft.snapshotIndex) return { text: `{${term}}`, dim: true };
  const command =
    commandColumns === 0 ? '' : ` ${cut(raft.commands[at] ?? '', commandColumns, glyphs.ellipsis)}`;
  const text = at < raft.commitIndex ? `[${term}${command}]` : `(${term}${command})`;
  return { text, colour: colourOfTerm(term), dim: !isUp };
}

/** Each joint configuration, with the members that use it. */
function jointLines(nodes: readonly NodeView[], width: number): readonly Line[] {
  const users = new Map<string, string[]>();
  for (const { id, joint, membership } of nodes) {
    if (joint === null || membership === 'removed') continue;
    const halves = `old ${joint.oldVoters.join(' ')}, new ${joint.newVoters.join(' ')}`;
    users.set(halves, [...(users.get(halves) ?? []), id]);
  }
  return [...users]
    .flatMap(([halves, ids]) => {
      const heading = `JOINT on ${ids.join(' ')}:`;
      return heading.length + halves.length < width
        ? `${heading} ${halves}`
        : [heading, ...wrapped(halves, width)];
    })
    .map((text): Line => [{ text, colour: 'yellow' }]);
}
