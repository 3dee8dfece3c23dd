/** The ring of a cluster with shards: from a key to its slot, its shard and its nodes, the replicas of each node, and what moves. */
import { keySlot } from '../../../../base/resp/key-slot.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import { listed } from '../../../../base/text/count.js';
import { toPrintableText } from '../../../../base/text/printable.js';
import {
  BLANK,
  beside,
  cut,
  type Line,
  merged,
  padded,
  type Span,
  widthOf,
} from '../../../../base/text/span.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { shardOfKey } from '../../../../contracts/shards/slots.js';
import type { ShardWalk } from '../../../../contracts/shards/walks.js';
import { type CircleSize, circleColumns, circleWithin } from '../../../ring/circle.js';
import { colourOfNode } from '../../../ring/ring-drawing.js';
import { hintsOf } from '../../../ring/scene-lines.js';
import { type ShardDrawing, shardCircleLines, skipText, walkLines } from '../../../ring/shard-drawing.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import { shownPlacementChange, type ViewState } from '../../control/view-state.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { shardRingOf } from '../../model/shards/shard-ring.js';
import {
  isMoving,
  isPlacedOn,
  isServing,
  type ReplicaCondition,
  type ShardRow,
  shardRows,
} from '../../model/shards/shard-rows.js';
import type { Theme } from '../theme.js';
import { movedLines } from './moved-lines.js';
import { conditionIn, signOf, signsText } from './replica-signs.js';

/** The columns that the text keeps beside the circle. */
const TEXT_COLUMNS = 48;
const KEY_COLUMNS_MIN = 12;
/** The hints give way to a circle and a text of this many rows. */
const MIDDLE_ROWS_MIN = 11;
/** A node in one of these conditions has its replica, and serves it as far as the shard can. */
const USUAL: readonly ReplicaCondition[] = ['none', 'leader', 'follower', 'candidate', 'pre-candidate'];

export function shardRingLines(
  state: ClusterState,
  ui: Pick<ViewState, 'hiddenChange' | 'key' | 'playback' | 'selected' | 'shard'>,
  { glyphs }: Theme,
  { width, height }: { readonly width: number; readonly height: number },
  exampleKeys: readonly BinaryString[] = [],
): readonly Line[] {
  const rows = shardRows(state);
  const row = rows[ui.key === '' ? ui.shard : shardOfKey(toBinary(ui.key), rows.length)];
  const walk = row && state.placement?.walks[row.id];
  if (state.placement === null || row === undefined || walk === undefined) return [];
  const ring = shardRingOf(state, state.placement, shownPlacementChange(state, ui));
  const names = state.nodes.map(({ id }) => id);
  const drawing: ShardDrawing = { walks: state.placement.walks, shard: row.id, names, glyphs };
  const conditionOf = (id: string): string | null => unusualCondition(state, row, id);
  const paragraph = (text: string, columns: number, look: Omit<Span, 'text'> = {}): readonly Line[] =>
    text === '' ? [] : wrapWords(text, columns).map((wrapped) => [{ ...look, text: wrapped }]);
  const way = [...walkLines(drawing, conditionOf, width), ...paragraph(skipText(walk), width)];
  const hasHints = ui.playback === null && height - way.length - 2 >= MIDDLE_ROWS_MIN;
  const room = Math.max(0, height - 1 - way.length - Number(hasHints));
  const size = circleWithin(width - TEXT_COLUMNS - 1, room, true);
  const textAt = size === null ? 0 : circleColumns(size.radius) + 1;
  const trouble = paragraph(troubleText(row, conditionOf), width - textAt, { colour: 'yellow' });
  const moved = movedLines(ring, exampleKeys, glyphs, { width: width - textAt, rows: room - trouble.length });
  const table = nodeLines(state, walk, ui.selected, glyphs);
  // The table of the nodes gives way to the moves.
  const hasBoth = trouble.length + moved.length + 1 + table.length <= room;
  const text = [...trouble, ...(moved.length === 0 ? table : hasBoth ? [...moved, BLANK, ...table] : moved)];
  const circle = size === null ? [] : circleOf(drawing, size);
  // Text that has room to spare begins level with the top of the circle, below its row of names.
  const lowered = circle.length > 0 && text.length < room ? [BLANK, ...text] : text.slice(0, room);
  const middle = size === null ? lowered : beside(circle, lowered, textAt);
  const hints = hintsOf([
    ['/', 'key'],
    ['Up Down', 'shard'],
    ring.change === null ? ['v + -', 'change the picture, not the cluster'] : ['Esc', 'hide moves'],
  ]);
  return [chainLine(row, ui.key, glyphs, width), ...middle, ...way, ...(hasHints ? [hints] : [])];
}

let drawn: { readonly key: string; readonly lines: readonly Line[] } | null = null;

/** Under load, every report causes a frame, but hardly any changes the circle. */
function circleOf(drawing: ShardDrawing, size: CircleSize): readonly Line[] {
  const key = JSON.stringify([drawing.walks[drawing.shard], drawing.names, drawing.glyphs.key, size]);
  if (drawn?.key !== key) drawn = { key, lines: shardCircleLines(drawing, size) };
  return drawn.lines;
}

/** It ends at the nodes that have the shard now, wherever the ring wants it. */
function chainLine(row: ShardRow, key: string, { arrows, ellipsis }: Glyphs, width: number): Line {
  const arrow: Span = { text: ` ${arrows[0]} `, dim: true };
  const nodes = row.replicas
    .toSorted()
    .map((node) => (node === row.leader && isServing(row) ? `${node} (leader)` : node));
  const lineWith = (label: string, hasSlots: boolean): Line => [
    ...(key === ''
      ? []
      : [
          { text: 'key ' },
          { text: label, bold: true },
          arrow,
          { text: `slot ${keySlot(toBinary(key))}` },
          arrow,
        ]),
    { text: `shard ${row.id}`, bold: true },
    { text: hasSlots ? ` (slots ${row.slots.join('-')})` : '', dim: true },
    arrow,
    { text: `on ${nodes.join(', ')}`, bold: true },
  ];
  const label = toPrintableText(key);
  if (widthOf(lineWith(label, true)) <= width) return lineWith(label, true);
  return lineWith(
    cut(label, Math.max(KEY_COLUMNS_MIN, width - widthOf(lineWith('', false))), ellipsis),
    false,
  );
}

function unusualCondition(state: ClusterState, row: ShardRow, id: string): ReplicaCondition | null {
  const node = state.nodes.find((one) => one.id === id);
  const condition = node === undefined ? 'none' : conditionIn(state, row, node);
  if (!USUAL.includes(condition)) return condition;
  // A leader may be leaving, and so may a node that is no member any more.
  return row.leaving.includes(id) ? 'leaving' : row.arriving.includes(id) ? 'arriving' : null;
}

/** How the shard differs from what the ring wants; empty if it does not. */
function troubleText(row: ShardRow, conditionOf: (node: string) => string | null): string {
  const nodes = [...row.planned, ...row.leaving].sort();
  const conditions = [...new Set(nodes.flatMap((node) => conditionOf(node) ?? []))];
  const clauses = conditions.map((condition) => {
    const concerned = nodes.filter((node) => conditionOf(node) === condition);
    return `${listed(concerned)} ${concerned.length === 1 ? 'is' : 'are'} ${condition}`;
  });
  const isLost = conditions.includes('down') && !isMoving(row);
  return [
    ...(isServing(row) ? [] : [`Shard ${row.id} has ${row.condition}.`]),
    ...(clauses.length === 0 ? [] : [`${isMoving(row) ? `Shard ${row.id}: ` : ''}${clauses.join(', ')}.`]),
    ...(isLost ? ['A crash moves no replica.'] : []),
  ].join(' ');
}

/** A title, the shards of each node, and a legend. Replicas that move come first, in case a line is cut off. */
function nodeLines(state: ClusterState, walk: ShardWalk, selected: string, glyphs: Glyphs): readonly Line[] {
  const names = state.nodes.map(({ id }) => id);
  const conditions = new Set<ReplicaCondition>();
  const lines = state.nodes.map((node): Line => {
    const held = shardRows(state).filter((row) => isPlacedOn(row, node.id));
    const stays = ({ arriving, leaving }: ShardRow): number =>
      [...arriving, ...leaving].includes(node.id) ? 0 : 1;
    const replicas = held
      .toSorted((one, other) => stays(one) - stays(other))
      .map((row): Span => {
        const condition = conditionIn(state, row, node);
        const sign = signOf(condition, glyphs);
        if (condition !== 'follower') conditions.add(condition);
        return { ...sign, text: ` ${condition === 'follower' ? '' : sign.text}${row.id}` };
      });
    const { max = 0, min = 0 } = walk.stops.find((stop) => stop.node === node.id)?.bounds ?? {};
    return merged([
      { text: node.id === selected ? `${glyphs.selected} ` : '  ', bold: true },
      padded({ text: node.id, bold: true, colour: colourOfNode(names, node.id) }, 5, glyphs.ellipsis),
      { text: String(held.length).padStart(9) },
      { text: `  ${min === max ? max : `${min}-${max}`}`.padEnd(8), dim: true },
      ...replicas,
    ]);
  });
  return [
    [{ text: '  NODE  REPLICAS  FAIR   SHARDS', dim: true }],
    ...lines,
    [{ text: `  ${signsText([...conditions].sort(), glyphs)}`, dim: true }],
  ];
}
