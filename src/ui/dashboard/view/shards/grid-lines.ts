/** The grid: a row for each shard, a column for each node, and the condition of each replica. */

import { toBinary } from '../../../../base/text/binary-text.js';
import { formatNumber } from '../../../../base/text/count.js';
import {
  cut,
  cutStart,
  type Line,
  merged,
  padded,
  plainText,
  type Span,
} from '../../../../base/text/span.js';
import { type ShardId, shardOfKey } from '../../../../contracts/shards/slots.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import { type ClusterState, isDown, isPresent, type NodeState } from '../../model/cluster-state.js';
import {
  type ReplicaCondition,
  type ShardCondition,
  type ShardRow,
  shardRows,
} from '../../model/shards/shard-rows.js';
import { ROLE_COLOURS, type Theme } from '../theme.js';
import { conditionIn, signOf, signsText } from './replica-signs.js';

export interface GridSelection {
  /** Null: no row is marked. */
  readonly shard: ShardId | null;
  readonly selected: string;
  /** The key whose shard is marked; empty or left out if there is none. */
  readonly key?: string;
}

/** The titles above the shards, and the totals and the legend below them. */
export const GRID_FRAME_ROWS = 3;

const [SHARD_COLUMNS, SLOTS_COLUMNS, TERM_COLUMNS, COMMIT_COLUMNS] = [7, 13, 5, 11];
const LEADER_COLUMNS = 8;
const KEY_COLUMNS_MAX = 24;
/** The width of `no majority`, and a gap. */
const STATE_COLUMNS = 13;
/** A sign between the brackets of the selection. */
const CELL_COLUMNS_MIN = 3;
const CELL_COLUMNS = 6;
/** From this width on, a cell has the term and the commit index of its replica. */
const DETAILED_CELL_COLUMNS = 17;

const STATE_STYLES: Readonly<Record<ShardCondition, Omit<Span, 'text'>>> = {
  serving: { dim: true },
  moving: { colour: 'cyan', bold: true },
  'no leader': { colour: 'yellow', bold: true },
  'cut off': { colour: 'yellow', bold: true },
  'no majority': { colour: 'red', bold: true },
};

interface Grid {
  readonly state: ClusterState;
  readonly selection: GridSelection;
  readonly glyphs: Glyphs;
  readonly hasSlots: boolean;
  /** On a narrow screen, leader, term and state give way to the columns of the nodes, whose signs show most of that. */
  readonly hasLeaders: boolean;
  readonly cellColumns: number;
}

/** At most `height` lines. The totals, and then the legend, give way if that shows all shards. If not all fit anyway, those around the selected one are shown. */
export function gridLines(
  state: ClusterState,
  selection: GridSelection,
  { glyphs }: Theme,
  size: { readonly width: number; readonly height: number },
): readonly Line[] {
  const [width, height] = [size.width, size.height - zoneRowsOf(state)];
  const all = shardRows(state);
  if (all.length === 0) return [];
  const grid = { state, selection, glyphs, ...layoutFor(width, state.nodes.length) };
  const room = all.length < height ? all.length : Math.max(1, height - GRID_FRAME_ROWS);
  const top = Math.max(0, Math.min(all.length - room, (selection.shard ?? 0) - Math.floor(room / 2)));
  const rows = all.slice(top, top + room);
  const place = rows.length === all.length ? '' : `${top}-${top + rows.length - 1} of ${all.length} shards`;
  const below = [totalsLine(grid, all, place), legendLine(grid, rows)];
  const lacking = place === '' ? Math.max(0, all.length + GRID_FRAME_ROWS - height) : 0;
  const titles = zoneRowsOf(state) === 0 ? [titleLine(grid)] : [zonesLine(grid), titleLine(grid)];
  return [...titles, ...rows.map((row) => rowLine(grid, row)), ...below.slice(lacking)];
}

/** The row above the titles that names the zones of the nodes. */
export function zoneRowsOf({ zones }: ClusterState): number {
  return zones === undefined ? 0 : 1;
}

/** A name that is too long loses its start, since names such as `us-east-1a` differ at their ends. */
function zonesLine(grid: Grid): Line {
  const { cellColumns, glyphs, state } = grid;
  const names = [...Map.groupBy(state.nodes, ({ zone = '' }) => zone)].flatMap(([zone, { length }]): Line => {
    const columns = length * cellColumns - 1;
    const text = cutStart(zone, columns, columns > glyphs.ellipsis.length ? glyphs.ellipsis : '');
    return [
      { text: ` ${text}`, bold: true },
      { text: glyphs.rule.repeat(columns - text.length), dim: true },
    ];
  });
  return [{ text: 'ZONE '.padStart(factColumns(grid)), dim: true }, ...names];
}

/** Left of the nodes. */
function factColumns({ hasLeaders, hasSlots }: Grid): number {
  const ofLeaders = hasLeaders ? LEADER_COLUMNS + TERM_COLUMNS : 0;
  return SHARD_COLUMNS + (hasSlots ? SLOTS_COLUMNS : 0) + ofLeaders + COMMIT_COLUMNS;
}

function layoutFor(width: number, nodes: number): Pick<Grid, 'cellColumns' | 'hasLeaders' | 'hasSlots'> {
  const room = width - SHARD_COLUMNS - LEADER_COLUMNS - TERM_COLUMNS - COMMIT_COLUMNS - STATE_COLUMNS;
  const hasSlots = room - SLOTS_COLUMNS >= nodes * (CELL_COLUMNS - 2);
  const hasLeaders = room + STATE_COLUMNS > nodes * CELL_COLUMNS_MIN;
  const each = Math.floor((room - (hasSlots ? SLOTS_COLUMNS : 0)) / nodes);
  if (each >= DETAILED_CELL_COLUMNS) return { hasLeaders, hasSlots, cellColumns: DETAILED_CELL_COLUMNS };
  return { hasLeaders, hasSlots, cellColumns: Math.max(CELL_COLUMNS_MIN, Math.min(CELL_COLUMNS, each)) };
}

type Facts = Readonly<Record<'shard' | 'slots' | 'leader' | 'term' | 'commit' | 'state', Span>>;

function lineOf({ glyphs, hasLeaders, hasSlots }: Grid, facts: Facts, cells: readonly Span[]): Line {
  const right = (span: Span, columns: number): Span => padded(span, columns, glyphs.ellipsis, true);
  const left = (span: Span, columns: number): Span =>
    padded({ ...span, text: `  ${span.text}` }, columns, glyphs.ellipsis);
  return merged([
    right(facts.shard, SHARD_COLUMNS),
    ...(hasSlots ? [left(facts.slots, SLOTS_COLUMNS)] : []),
    ...(hasLeaders ? [left(facts.leader, LEADER_COLUMNS), right(facts.term, TERM_COLUMNS)] : []),
    right(facts.commit, COMMIT_COLUMNS - 1),
    { text: ' ' },
    ...cells,
    ...(hasLeaders ? [{ ...facts.state, text: `  ${facts.state.text}` }] : []),
  ]);
}

function titleLine(grid: Grid): Line {
  const title = (text: string): Span => ({ text, dim: true });
  const cells = grid.state.nodes.flatMap(({ id }) => {
    const isSelected = id === grid.selection.selected;
    return cellOf(grid, { text: id, bold: true, inverse: isSelected }, false);
  });
  const [shard, slots, leader] = [title('SHARD'), title('SLOTS'), title('LEADER')];
  return lineOf(
    grid,
    { shard, slots, leader, term: title('TERM'), commit: title('COMMIT'), state: title('STATE') },
    cells,
  );
}

function rowLine(grid: Grid, row: ShardRow): Line {
  const { glyphs, selection, state } = grid;
  const isSelected = row.id === selection.shard;
  const cells = state.nodes.flatMap((node) => {
    const sign = signOf(conditionIn(state, row, node), glyphs);
    const report = grid.cellColumns === DETAILED_CELL_COLUMNS ? row.reports.get(node.id) : undefined;
    const text =
      report === undefined ? sign.text : `${sign.text} t${report.term} ${formatNumber(report.commitIndex)}`;
    return cellOf(grid, { ...sign, text }, isSelected && node.id === selection.selected);
  });
  const figure = (value: number | null): Span => ({
    text: value === null ? '-' : formatNumber(value),
    dim: row.reports.size === 0,
  });
  const id = `${row.id === markedShard(grid) ? `${glyphs.key} ` : ''}${row.id}`;
  const facts = {
    shard: isSelected
      ? { text: `${glyphs.selected} ${id.padStart(SHARD_COLUMNS - 2)}`, bold: true, colour: 'cyan' as const }
      : { text: id },
    slots: { text: row.slots.join('-'), dim: true },
    leader:
      row.leader === null ? { text: '-', dim: true } : { text: row.leader, colour: ROLE_COLOURS.leader },
    term: figure(row.term),
    commit: figure(row.commitIndex),
    state: { ...STATE_STYLES[row.condition], text: row.condition },
  };
  return lineOf(grid, facts, cells);
}

/** How many shards each node leads, or why it does not answer. */
function totalsLine(grid: Grid, rows: readonly ShardRow[], place: string): Line {
  const totalOf = (node: NodeState): Span => {
    if (isPresent(node))
      return { text: String(rows.filter(({ leader }) => leader === node.id).length), dim: true };
    return signOf(isDown(node) ? 'down' : node.process === 'paused' ? 'paused' : 'silent', grid.glyphs);
  };
  // A narrow grid has room for only one of the two.
  if (!grid.hasLeaders && place !== '') return [{ text: `  ${place}`, bold: true }];
  const title = 'leads ';
  return [
    padded({ text: `  ${place}`, bold: true }, factColumns(grid) - title.length, grid.glyphs.ellipsis),
    { text: title, dim: true },
    ...grid.state.nodes.flatMap((node) => cellOf(grid, totalOf(node), false)),
  ];
}

/** Only the signs on the screen, since all of them do not fit a line. */
function legendLine(grid: Grid, rows: readonly ShardRow[]): Line {
  const { glyphs, selection, state } = grid;
  const shown = rows.flatMap((row) => state.nodes.map((node) => conditionIn(state, row, node)));
  const conditions = new Set<ReplicaCondition>(['leader', 'follower', ...shown.sort()]);
  conditions.delete('none');
  const key = cut(plainText(selection.key ?? ''), KEY_COLUMNS_MAX, glyphs.ellipsis);
  return [
    ...(key === '' ? [] : [{ text: `  ${glyphs.key} shard of ${key} `, bold: true }]),
    { text: `  ${signsText([...conditions], glyphs)}`, dim: true },
  ];
}

function markedShard({ selection: { key }, state: { shards } }: Grid): ShardId | null {
  return key && shards !== null ? shardOfKey(toBinary(key), shards) : null;
}

function cellOf({ cellColumns, glyphs }: Grid, content: Span, isSelected: boolean): readonly Span[] {
  const [open = '', close = ''] = isSelected ? '[]' : ' ';
  const { text } = padded(
    content,
    cellColumns - 1 - close.length,
    glyphs.ellipsis.length > 1 ? '' : glyphs.ellipsis,
  );
  const shown = text.trimEnd();
  const mark = { bold: isSelected, colour: isSelected ? ('cyan' as const) : undefined };
  return [
    { ...mark, text: open },
    { ...content, text: shown },
    { ...mark, text: close + text.slice(shown.length) },
  ];
}
