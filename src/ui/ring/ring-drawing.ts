/** Draws a ring with the way of a key to its owner: as a circle, and as a magnified piece where the circle is too crowded. */
import type { Colour } from '../../base/text/paint.js';
import { toPrintableText } from '../../base/text/printable.js';
import { cut, type Line, padded, type Span } from '../../base/text/span.js';
import { textWidth } from '../../base/text/text-width.js';
import type { Ring } from '../../protocols/ring/ring.js';
import type { Glyphs } from '../terminal/glyphs.js';
import { arrowAt, Circle, type CircleSize, distance } from './circle.js';

/** Marked until the viewer chooses a key. */
export const EXAMPLE_KEY = 'user:23';

export interface RingDrawing {
  /** Has at least one node. */
  readonly ring: Ring;
  /** The arcs that had another owner on this ring are shaded. */
  readonly before: Ring | null;
  /** All nodes, in the order in which they get their colours. */
  readonly names: readonly string[];
  /** The key whose way is shown. */
  readonly mark: { readonly label: string; readonly hash: number };
  /** The number of ring tokens that the way leads to; one if left out. */
  readonly reach?: number | undefined;
  readonly glyphs: Glyphs;
}

/** A key, a shard or a ring token on a magnified piece of the ring. */
export interface Stop {
  readonly hash: number;
  readonly sign: Span;
  /** From the top down. */
  readonly labels: readonly Span[];
  /** Arrows lead to it from the stop before. */
  readonly isOnWay: boolean;
}

const COLOURS: readonly Colour[] = ['cyan', 'yellow', 'green', 'magenta', 'blue', 'red'];
/** With more ring tokens, the circle names only the one that the way leads to. */
const NAMED_TOKENS_MAX = 20;
const NAME_COLUMNS_MAX = 9;
const MAGNIFIED_COLUMNS_MAX = 110;
/** The ring tokens in the magnified piece, counted from the one that the way leads to. */
const NEAR_TOKENS: readonly number[] = [-2, -1, 0, 1, 2, 3];

export function colourOfNode(names: readonly string[], name: string): Colour | undefined {
  return COLOURS[names.indexOf(name) % COLOURS.length];
}

export function isCrowded(ring: Ring): boolean {
  return ring.table.length > NAMED_TOKENS_MAX;
}

/** Each arc has the colour of its owner. If there is no room for each ring token, they fill the whole line. */
export function circleLines(drawing: RingDrawing, size: CircleSize): readonly Line[] {
  const { glyphs, mark, names, reach = 1, ring } = drawing;
  const circle = new Circle(size);
  const isFull = isCrowded(ring) && ring.table.length > circle.signsMax;
  const drawn = isFull ? 1 : ring.table.length;
  const [key = mark, ...tokens] = circle.apart([
    { hash: mark.hash, owner: '' },
    ...Array.from({ length: drawn }, (_, offset) => tokenAfter(ring, mark.hash, offset)),
  ]);
  const before = isCrowded(ring) ? null : drawing.before;
  const colourAt = (hash: number): Colour | undefined => colourOfNode(names, tokenAfter(ring, hash).owner);
  const signAt = (hash: number): Span | null => {
    if (distance(key.hash, hash) < distance(key.hash, tokens[reach - 1]?.hash ?? 0))
      return { text: arrowAt(hash, glyphs), colour: colourAt(mark.hash), bold: true };
    if (isFull) return { text: glyphs.point, colour: colourAt(hash) };
    const moves = before !== null && tokenAfter(before, hash).owner !== tokenAfter(ring, hash).owner;
    return moves ? { text: glyphs.compacted, colour: colourAt(hash) } : null;
  };
  circle.outline((hash) => (signAt(hash) === null ? { colour: colourAt(hash) } : null));
  circle.shade(signAt);
  circle.markZero();
  circle.caption(
    [
      { text: `${glyphs.key} ${mark.label}`, bold: true },
      { text: `${glyphs.point} ring token`, dim: true },
      ...(before === null ? [] : [{ text: `${glyphs.compacted} moves`, dim: true }]),
    ],
    glyphs.ellipsis,
  );
  const gone = Array.from({ length: before?.table.length ?? 0 }, (_, offset) =>
    tokenAfter(before ?? ring, 0, offset),
  ).filter(({ owner }) => ring.nodes.every(({ name }) => name !== owner));
  for (const { hash } of gone) circle.put(hash, { text: glyphs.crashed, colour: 'red' });
  circle.put(key.hash, { text: glyphs.key, bold: true });
  for (const [at, { hash, owner }] of tokens.entries())
    circle.put(hash, { text: glyphs.point, colour: colourOfNode(names, owner), bold: at === 0 });
  for (const [at, { hash, owner }] of tokens.slice(0, isCrowded(ring) ? 1 : undefined).entries())
    circle.name(hash, { ...nameOf(drawing, owner), bold: at === 0 });
  for (const { hash, owner } of gone) circle.name(hash, nameOf(drawing, owner));
  return circle.lines(glyphs);
}

/** Three rows: a title, the ring around the mark as a straight line, and the names below it. */
export function magnifiedLines(drawing: RingDrawing, width: number): readonly Line[] {
  const { glyphs, mark, names, ring } = drawing;
  const tokens = NEAR_TOKENS.map((offset): Stop => {
    const { hash, owner } = tokenAfter(ring, mark.hash, offset);
    const isOnWay = offset === 0;
    const sign: Span = { text: glyphs.point, colour: colourOfNode(names, owner), bold: isOnWay };
    return { hash, sign, labels: [{ ...nameOf(drawing, owner), bold: isOnWay }], isOnWay };
  });
  const label = { text: cut(mark.label, NAME_COLUMNS_MAX + 4, glyphs.ellipsis), bold: true };
  const key = { hash: mark.hash, sign: { text: glyphs.key, bold: true }, labels: [label], isOnWay: false };
  const title = `Magnified: ${tokens.length} of the ${ring.table.length} ring tokens. Clockwise is to the right.`;
  const stops = tokens.toSpliced(NEAR_TOKENS.indexOf(0), 0, key);
  return [[{ text: title, dim: true }], ...straightLines(stops, glyphs, width)];
}

/** The columns that the labels of the stops need at least. */
export function columnsOf(stops: readonly Stop[]): number {
  return stops.reduce((sum, stop) => sum + labelColumns(stop) + 2, 0);
}

/** A piece of the ring as a straight line, clockwise from left to right, and the rows of its labels. */
export function straightLines(stops: readonly Stop[], glyphs: Glyphs, width: number): readonly Line[] {
  // Each stop gets room for its labels. The other columns are shared in proportion to the distances.
  const gaps = stops.map(({ hash }, index) => distance(hash, stops[index + 1]?.hash ?? hash));
  const total = Math.max(
    1,
    gaps.reduce((sum, gap) => sum + gap),
  );
  const spare = Math.min(width, MAGNIFIED_COLUMNS_MAX) - columnsOf(stops);
  const line: Span[] = [];
  const rows = Array.from(
    { length: Math.max(...stops.map(({ labels }) => labels.length)) },
    (): Span[] => [],
  );
  for (const [index, stop] of stops.entries()) {
    const next = stops[index + 1];
    const room =
      spare < 0 ? Number(next !== undefined) : 2 + Math.floor((spare * (gaps[index] ?? 0)) / total);
    const columns = labelColumns(stop) + room;
    const isOnWay = next?.isOnWay === true;
    const stroke = isOnWay ? (glyphs.arrows[0] ?? '') : glyphs.rule;
    line.push(stop.sign, { text: stroke.repeat(columns - 1), colour: next?.sign.colour, bold: isOnWay });
    for (const [at, row] of rows.entries())
      row.push(padded(stop.labels[at] ?? { text: '' }, columns, glyphs.ellipsis));
  }
  return [line, ...rows];
}

function labelColumns({ labels }: Stop): number {
  return Math.max(1, ...labels.map(({ text }) => textWidth(text)));
}

export function nameOf({ glyphs, names }: Pick<RingDrawing, 'glyphs' | 'names'>, name: string): Span {
  const text = cut(toPrintableText(name), NAME_COLUMNS_MAX, glyphs.ellipsis);
  return { text, colour: colourOfNode(names, name) };
}

/** The first ring token clockwise from a hash, or the one that is `offset` tokens further. */
function tokenAfter({ nodes, table }: Ring, hash: number, offset = 0): { hash: number; owner: string } {
  const position = (table.positionOf(hash) + offset + table.length) % table.length;
  return { hash: table.tokens[position] ?? 0, owner: nodes[table.owners[position] ?? 0]?.name ?? '' };
}
