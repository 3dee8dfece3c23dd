/** The picture of the dashboard and of the tour: the ring, the share of each node, and the keys that a change moves. */

import type { BinaryString } from '../../base/resp/reply.js';
import { formatNumber } from '../../base/text/count.js';
import { percent } from '../../base/text/figures.js';
import { toPrintable, toPrintableText } from '../../base/text/printable.js';
import { BLANK, beside, cut, cutStart, type Line, padded, type Span } from '../../base/text/span.js';
import { balanceOf, movementBetween, Ring } from '../../protocols/ring/index.js';
import type { Glyphs } from '../terminal/glyphs.js';
import { type CircleSize, circleColumns, circleWithin, RADIUS_MIN } from './circle.js';
import { moduloOwner, movedByModulo, numberingOf } from './modulo.js';
import {
  circleLines,
  colourOfNode,
  EXAMPLE_KEY,
  isCrowded,
  magnifiedLines,
  type RingDrawing,
} from './ring-drawing.js';
import type { RingScene } from './what-if.js';
import { zonedWayLines } from './zoned-ring.js';

export interface SceneView {
  /** Empty: an example. */
  readonly key: string;
  /** The node that minus would remove; empty: none is pointed at. */
  readonly selected: string;
  /** The keys from which the samples are taken. Made-up ones are used if there are none. */
  readonly ownKeys?: readonly BinaryString[] | null;
  /** A lesson shows only what its text talks about: these lines stand beside the circle, in place of the shares and the moves. */
  readonly panel?: (width: number) => readonly Line[];
  /** As in `RingDrawing`. */
  readonly reach?: number;
  readonly glyphs: Glyphs;
  readonly width: number;
  readonly height: number;
}

const SAMPLES = 12;
const MADE_UP_KEYS: readonly BinaryString[] = Array.from({ length: 500 }, (_, index) => `user:${index + 1}`);
const TEXT_COLUMNS_MIN = 42;
const BAR_COLUMNS_MAX = 50;
const [KEY_COLUMNS_MIN, MOVE_COLUMNS] = [12, 14];
/** An empty line above the moves gives way to this many of their rows. */
const MOVE_ROWS_MIN = 6;
/** The magnified piece and the sentence about the key. */
const WAY_ROWS = 4;

export function sceneLines(scene: RingScene, view: SceneView): readonly Line[] {
  const { glyphs, height, panel, reach, width } = view;
  const { before, names, ring } = scene;
  if (ring.nodes.length === 0) return [[{ text: 'No node is on the ring.' }]];
  const key = view.key === '' ? EXAMPLE_KEY : view.key;
  const mark = { label: cut(toPrintableText(key), 24, glyphs.ellipsis), hash: ring.hashOf(key) };
  const drawing: RingDrawing = { ring, before, names, mark, reach, glyphs };
  const magnified = ring.zones
    ? zonedWayLines(drawing, width)
    : isCrowded(ring)
      ? magnifiedLines(drawing, width)
      : [];
  const way = [...magnified, waySentence(drawing, key, scene)];
  const circleAbove = (rows: number): CircleSize | null =>
    circleWithin(width - TEXT_COLUMNS_MIN - 1, height - rows, !isCrowded(ring));
  // The smallest circle matters more than the magnified piece.
  const size = circleAbove(way.length) ?? circleAbove(Math.max(1, height - 2 * RADIUS_MIN - 1));
  const textAt = size === null ? 0 : circleColumns(size.radius) + 1;
  const columns = width - textAt;
  const shares = panel?.(columns) ?? shareLines(scene, view, columns);
  const moves = panel ? [] : before === null ? keyLines(ring, mark) : moveLines(scene, view, columns);
  // The figures for all keys matter more than the magnified piece, and that more than the sample keys.
  const circle = size === null ? [] : circleLines(drawing, size);
  const figureRows = before === null && ring.zones ? 0 : 2;
  const room = height - Math.max(panel ? 0 : shares.length + figureRows, circle.length);
  // The magnified piece can do without its title, but its labels say nothing without its line.
  const below = way.slice(room < Math.max(WAY_ROWS, way.length) - 1 ? -1 : -room);
  const rows = Math.max(1, height - below.length);
  const gap = rows >= shares.length + 1 + Math.min(moves.length, MOVE_ROWS_MIN) ? [BLANK] : [];
  const text = [...shares, ...gap, ...moves].slice(0, rows);
  return [...(size === null ? text : beside(circle, text, textAt)), ...below];
}

function waySentence(
  { before, glyphs, mark, names, ring }: RingDrawing,
  key: string,
  { down, isPast }: RingScene,
): Line {
  const owner = ring.lookup(key);
  const former = before?.lookup(key) ?? owner;
  const belongsTo = (node: string): Line => [
    { text: `${glyphs.key} ${mark.label}`, bold: true },
    { text: ' belongs to ' },
    { text: node, bold: true, colour: colourOfNode(names, node) },
  ];
  // A node that is down remains a member, so `ring lookup` names it too.
  if (down.includes(former))
    return [...belongsTo(former), { text: `, which is down, so ${owner} stands in.`, colour: 'yellow' }];
  return [
    ...belongsTo(owner),
    { text: ', which has the next ring token.' },
    { text: former === owner ? '' : ` It ${isPast ? 'moved' : 'moves'} from ${former}.`, colour: 'yellow' },
  ];
}

function keyLines(ring: Ring, { hash, label }: RingDrawing['mark']): readonly Line[] {
  return [
    [{ text: `  ${label}`, bold: true }],
    [{ text: `  hash ${formatNumber(hash)}`, dim: true }],
    [{ text: `  preference list: ${ring.preferenceListAt(hash, ring.nodes.length).join(', ')}`, dim: true }],
  ];
}

/** The key and the nodes in the order of their hashes. It suits a ring with one ring token for each node. */
export function positionLines(
  { before, names, ring }: RingScene,
  { glyphs, key }: SceneView,
): readonly Line[] {
  const has = (one: Ring | null, name: string): boolean =>
    (one ?? ring).nodes.some((node) => node.name === name);
  const nodes = names.map((name) => {
    const [sign, news] = has(ring, name)
      ? [glyphs.point, has(before, name) ? '' : 'joins']
      : [glyphs.crashed, 'removed'];
    const hash = Ring.of([name], { virtualNodes: 1 }).table.tokens[0] ?? 0;
    return { hash, label: { text: `${sign} ${name}`, colour: colourOfNode(names, name) }, news };
  });
  const mark = { hash: ring.hashOf(key), label: { text: `${glyphs.key} ${key}`, bold: true }, news: '' };
  return [
    [{ text: `  ${'CLOCKWISE FROM 0'.padEnd(21)}HASH`, dim: true }],
    ...[...nodes, mark]
      .sort((one, other) => one.hash - other.hash)
      .map(({ hash, label, news }) => [
        { text: '  ' },
        padded(label, 12, glyphs.ellipsis),
        { text: `${formatNumber(hash).padStart(13)}  ${news}` },
      ]),
  ];
}

/** A full bar is all keys, so that bars can be compared from one picture to the next. */
export function shareLines(
  { before, down, isPast, names, ring }: RingScene,
  { glyphs, selected }: SceneView,
  width: number,
): readonly Line[] {
  const shares = new Map(balanceOf(ring).nodes.map(({ name, share }) => [name, share]));
  const nameColumns = Math.min(10, Math.max(...names.map(({ length }) => length)));
  const barColumns = Math.max(1, Math.min(BAR_COLUMNS_MAX, width - nameColumns - 11));
  const rows = names.map((name): Line => {
    const [share, colour] = [shares.get(name), colourOfNode(names, name)];
    const start: Line = [
      { text: name === selected ? `${glyphs.selected} ` : '  ', bold: true },
      padded({ text: name, bold: true, colour }, nameColumns, glyphs.ellipsis),
    ];
    if (share === undefined)
      return [
        ...start,
        { text: `  ${glyphs.crashed} ${down.includes(name) ? 'off the ring' : 'removed'}`, colour: 'red' },
      ];
    const isNew = before?.nodes.every((node) => node.name !== name) === true;
    const news = isNew ? [{ text: isPast ? ' joined' : ' joins', bold: true }] : [];
    const bar = glyphs.block.repeat(Math.round(share * barColumns));
    return [...start, { text: `${percent(share).padStart(8)} ` }, { text: bar, colour }, ...news];
  });
  const each = ring.virtualNodes === 1 ? '1 ring token each' : `${ring.virtualNodes} virtual nodes each`;
  return [
    [
      { text: '  SHARE OF KEYS, ', dim: true },
      { text: each, bold: true },
    ],
    ...rows,
    [{ text: `  A fair share is ${percent(1 / shares.size, 0)}.`, dim: true }],
  ];
}

export function moveLines(
  { isPast, ring: after, ...scene }: RingScene,
  { glyphs, ownKeys }: SceneView,
  width: number,
): readonly Line[] {
  const before = scene.before ?? after;
  const numbering = numberingOf(before, after);
  const { moved } = movementBetween(before, after);
  const samples = sampleKeys(before, after, moved, ownKeys?.length ? ownKeys : MADE_UP_KEYS);
  const longest = Math.max(...samples.map(({ label }) => label.length + 1));
  const keyColumns = Math.max(KEY_COLUMNS_MIN, Math.min(longest, width - 2 * MOVE_COLUMNS));
  const row = (subject: Span, onRing: Span, byModulo: Span): Line => [
    { text: '  ' },
    padded(subject, keyColumns - 1, glyphs.ellipsis),
    { text: ' ' },
    padded(onRing, MOVE_COLUMNS, glyphs.ellipsis),
    byModulo,
  ];
  const title = (text: string): Span => ({ text, dim: true });
  const total = (fraction: number): Span => ({ text: percent(fraction), bold: true });
  const move = (from: string, to: string): Span =>
    from === to
      ? { text: isPast ? 'stayed' : 'stays', dim: true }
      : { text: `${from} ${glyphs.arrows[0]} ${to}`, colour: 'yellow' };
  return [
    row(title(isPast ? 'WHAT MOVED' : 'WHAT MOVES'), title('ring'), title('hash mod N')),
    row({ text: 'all keys', bold: true }, total(moved), total(movedByModulo(numbering))),
    ...(ownKeys?.length === 0 ? [[title('  Database 0 is empty. For example:')]] : []),
    ...samples.map(({ from, hash, label, to }) => {
      const byModulo = move(moduloOwner(numbering.before, hash), moduloOwner(numbering.after, hash));
      // The keys of an application mostly differ at their ends.
      return row({ text: cutStart(label, keyColumns - 1, glyphs.ellipsis) }, move(from, to), byModulo);
    }),
  ];
}

interface SampleKey {
  readonly label: string;
  readonly hash: number;
  readonly from: string;
  readonly to: string;
}

/** A few keys taken by chance often mislead. However many of these fit on the screen, about the true share of them moves. */
function sampleKeys(
  before: Ring,
  after: Ring,
  moved: number,
  keys: readonly BinaryString[],
): readonly SampleKey[] {
  const all = keys.map((key): SampleKey => {
    const bytes = Buffer.from(key, 'latin1');
    return {
      label: toPrintable(key),
      hash: after.hashOf(bytes),
      from: before.lookup(bytes),
      to: after.lookup(bytes),
    };
  });
  const moving = all.filter(({ from, to }) => from !== to);
  const staying = all.filter(({ from, to }) => from === to);
  return Array.from({ length: SAMPLES }, (_, row) => {
    const moves = Math.round((row + 1) * moved) > Math.round(row * moved);
    return (moves ? moving : staying).shift() ?? (moves ? staying : moving).shift() ?? [];
  }).flat();
}

/** The keys that change the picture. */
export const WHAT_IF_HINTS: Line = hintsOf([
  ['v', 'virtual nodes'],
  ['+ -', 'add or remove a node'],
  ['/', 'key'],
]);

export function hintsOf(hints: readonly (readonly [keys: string, effect: string])[]): Line {
  return hints.flatMap(
    ([keys, effect]): Line => [
      { text: keys, bold: true },
      { text: ` ${effect}  `, dim: true },
    ],
  );
}
