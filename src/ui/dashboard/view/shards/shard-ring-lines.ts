/** The ring of a cluster with shards: where each shard lies, which nodes have it, what moves, and where a key belongs. */
import { keySlot } from '../../../../base/resp/key-slot.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { toBinary } from '../../../../base/text/binary-text.js';
import {
  BLANK,
  beside,
  cut,
  type Line,
  merged,
  padded,
  plainText,
  type Span,
} from '../../../../base/text/span.js';
import { ringKeyOf } from '../../../../contracts/shards/placement.js';
import { SHARDS_MAX, shardIds, shardOfKey } from '../../../../contracts/shards/slots.js';
import { Ring } from '../../../../protocols/ring/index.js';
import { RING_SIZE } from '../../../../protocols/ring/ring.js';
import { positionOnPicture } from '../../../../protocols/ring/ring-places.js';
import { hintsOf } from '../../../ring/scene-lines.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { ViewState } from '../../control/view-state.js';
import type { ClusterState, NodeState } from '../../model/cluster-state.js';
import { isMoving, isPlacedOn, isServing, type ShardRow, shardRows } from '../../model/shards/shard-rows.js';
import type { Theme } from '../theme.js';
import { movedLines } from './moved-lines.js';
import { conditionIn, signOf } from './replica-signs.js';

const GAP = 2;
/** Enough for a closed circle at the largest radius. */
const DOTS = 48;
/** The columns that the text keeps, for the shards of each node. */
const TEXT_COLUMNS = 51;
const [RADIUS_MIN, RADIUS_MAX] = [4, 9];

/** With more shards, only the chosen one and those that move have their number. */
const NUMBERED_SHARDS_MAX = 24;

let places: readonly number[] | null = null;

/** The place of a shard does not depend on the nodes. */
function placeOf({ id }: ShardRow): number {
  if (places === null) {
    const ring = Ring.of(['any']);
    places = shardIds(SHARDS_MAX).map((shard) => ring.locate(ringKeyOf(shard)).hash);
  }
  return places[id] ?? 0;
}

export function shardRingLines(
  state: ClusterState,
  ui: Pick<ViewState, 'key' | 'playback' | 'selected' | 'shard'>,
  { glyphs }: Theme,
  { width, height }: { readonly width: number; readonly height: number },
  exampleKeys: readonly BinaryString[] = [],
): readonly Line[] {
  const rows = shardRows(state);
  const chosen = rows[ui.key === '' ? ui.shard : shardOfKey(toBinary(ui.key), rows.length)];
  if (chosen === undefined) return [];
  const above: readonly Line[] = [
    ...lookupLines(chosen, ui.key, glyphs),
    BLANK,
    [{ text: '  NODE   REPLICAS', dim: true }],
    ...state.nodes.map((node) => nodeLine(state, node, node.id === ui.selected, glyphs)),
    BLANK,
  ];
  const moving = rows.filter(isMoving).map((row) => moveLine(row, glyphs));
  const room = height - above.length - 1;
  const text: readonly Line[] = [
    ...above,
    ...(moving.length > 0 ? moving : movedLines(state, exampleKeys, glyphs, room)),
    ui.playback === null ? hintsOf([['v + -', 'what if the ring placed single keys']]) : BLANK,
  ];
  const radius = Math.min(RADIUS_MAX, Math.floor((height - 1) / 2), Math.floor((width - TEXT_COLUMNS) / 4));
  return radius < RADIUS_MIN
    ? text
    : beside(pictureLines(rows, chosen, radius, glyphs), text, 4 * radius + 1 + GAP);
}

function lookupLines(row: ShardRow, key: string, glyphs: Glyphs): readonly Line[] {
  const { condition, id, leader, replicas, slots, term } = row;
  const subject: Line =
    key === ''
      ? [
          { text: '/', bold: true },
          { text: ' looks up a key', dim: true },
        ]
      : [
          { text: cut(plainText(key), 30, glyphs.ellipsis), bold: true },
          { text: `: slot ${keySlot(toBinary(key))}` },
        ];
  return [
    subject,
    [
      { text: `${glyphs.key} shard ${id}`, bold: true },
      { text: `, slots ${slots.join('-')}`, dim: true },
    ],
    [{ text: `  replicas ${replicas.toSorted().join(', ')}` }],
    [
      isServing(row)
        ? { text: `  leader ${leader} in term ${term}` }
        : { text: `  ${condition}`, bold: true, colour: 'red' },
    ],
  ];
}

/** Replicas that move come first, in case the line is cut off. */
function nodeLine(state: ClusterState, node: NodeState, isSelected: boolean, glyphs: Glyphs): Line {
  const held = shardRows(state).filter((row) => isPlacedOn(row, node.id));
  const stays = ({ arriving, leaving }: ShardRow): number =>
    [...arriving, ...leaving].includes(node.id) ? 0 : 1;
  const replicas = held
    .toSorted((one, other) => stays(one) - stays(other))
    .map((row): Span => {
      const condition = conditionIn(state, row, node);
      const sign = signOf(condition, glyphs);
      return { ...sign, text: ` ${condition === 'follower' ? '' : sign.text}${row.id}` };
    });
  return merged([
    { text: isSelected ? `${glyphs.selected} ` : '  ', bold: true, colour: 'cyan' },
    padded({ text: node.id, bold: true }, 6, glyphs.ellipsis),
    { text: `${String(held.length).padStart(2)}:`, dim: true },
    ...replicas,
  ]);
}

function moveLine({ arriving, id, leaving }: ShardRow, { arrows }: Glyphs): Line {
  const from = leaving.length === 0 ? '' : ` from ${leaving.join(', ')}`;
  const to = arriving.length === 0 ? '' : ` to ${arriving.join(', ')}`;
  return [{ text: `${arrows[0]} shard ${id} moves${from}${to}`, colour: 'cyan' }];
}

/** A number whose place is taken moves towards the middle. The chosen shard and those that move are placed first. */
function pictureLines(
  rows: readonly ShardRow[],
  chosen: ShardRow,
  radius: number,
  glyphs: Glyphs,
): readonly Line[] {
  const blank: Span = { text: ' ' };
  const dot: Span = { text: glyphs.absent, dim: true };
  const cells = Array.from({ length: 2 * radius + 1 }, () => Array<Span>(4 * radius + 1).fill(blank));
  for (let at = 0; at < DOTS; at += 1) {
    const { row, column } = positionOnPicture((at * RING_SIZE) / DOTS, radius);
    cells[row]?.splice(column, 1, dot);
  }
  const isCrowded = rows.length > NUMBERED_SHARDS_MAX;
  const marks = new Set([blank, dot]);
  // A shard that fails covers one that serves.
  for (const shard of isCrowded
    ? [...rows.filter(isServing), ...rows.filter((row) => !isServing(row))]
    : []) {
    const { row, column } = positionOnPicture(placeOf(shard), radius);
    const mark = signOf(isServing(shard) ? 'follower' : 'down', glyphs);
    marks.add(mark);
    cells[row]?.splice(column, 1, mark);
  }
  for (const shard of new Set([chosen, ...rows.filter(isMoving), ...(isCrowded ? [] : rows)])) {
    const label = labelOf(shard, shard === chosen, glyphs);
    const letters = [...label.text].map((text) => ({ ...label, text }));
    for (let inward = 0; inward < radius - 1; inward += 1) {
      const { row, column } = positionOnPicture(placeOf(shard), radius - inward);
      const line = cells[row + inward] ?? [];
      const start = Math.max(
        0,
        Math.min(line.length - letters.length, column + 2 * inward - Math.floor(letters.length / 2)),
      );
      const around = line.slice(Math.max(0, start - 1), start + letters.length + 1);
      if (around.some((cell) => !marks.has(cell))) continue;
      line.splice(start, letters.length, ...letters);
      break;
    }
  }
  return cells.map(merged);
}

function labelOf(row: ShardRow, isChosen: boolean, glyphs: Glyphs): Span {
  const text = `${isChosen ? glyphs.key : ''}${row.id}`;
  const style = { bold: true, inverse: isChosen };
  if (!isServing(row)) return { ...style, text: `${text}${glyphs.crashed}`, colour: 'red' };
  return isMoving(row)
    ? { ...style, text: `${text}${glyphs.arrows[0]}`, colour: 'cyan' }
    : { ...style, text };
}
