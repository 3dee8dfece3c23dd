/** Draws a ring with the way of a key to its owner: as a circle, and as a magnified piece where the circle is too crowded. */
import type { Colour } from '../../base/text/paint.js';
import { toPrintableText } from '../../base/text/printable.js';
import { cut, type Line, padded, type Span, widthOf } from '../../base/text/span.js';
import { textWidth } from '../../base/text/text-width.js';
import { RING_SIZE, type Ring } from '../../protocols/ring/ring.js';
import { Canvas, DOTS_HIGH, DOTS_WIDE } from '../terminal/canvas.js';
import type { Glyphs } from '../terminal/glyphs.js';

/** Marked until the viewer chooses a key. */
export const EXAMPLE_KEY = 'user:23';

export interface RingDrawing {
  /** Has at least one node. */
  readonly ring: Ring;
  /** The arcs that had another owner on this ring are shaded. */
  readonly before: Ring | null;
  /** All nodes, in the order in which they get their colours. */
  readonly names: readonly string[];
  /** The key or shard whose way is shown. */
  readonly mark: { readonly label: string; readonly hash: number };
  readonly glyphs: Glyphs;
}

const COLOURS: readonly Colour[] = ['cyan', 'yellow', 'green', 'magenta', 'blue', 'red'];
/** With more ring tokens, the circle names only the one that the way leads to. */
const NAMED_TOKENS_MAX = 20;
/** With more, they would cover the whole circle. */
const DRAWN_TOKENS_MAX = 64;
/** The room for names on each side of the circle. */
const MARGIN_COLUMNS = 5;
const NAME_COLUMNS_MAX = 9;
/** Enough to reach every dot of the largest circle. */
const STEPS = 720;
/** The ring tokens in the magnified piece, counted from the one that the way leads to. */
const NEAR_TOKENS: readonly number[] = [-2, -1, 0, 1, 2, 3];

export function colourOfNode(names: readonly string[], name: string): Colour | undefined {
  return COLOURS[names.indexOf(name) % COLOURS.length];
}

export function isCrowded(ring: Ring): boolean {
  return ring.table.length > NAMED_TOKENS_MAX;
}

export function circleColumns(radius: number): number {
  return 4 * radius + 1 + 2 * MARGIN_COLUMNS;
}

/** The circle has `2 * radius + 3` rows. Hash 0 is at the top, and each arc has the colour of its owner. */
export function circleLines(drawing: RingDrawing, radius: number): readonly Line[] {
  const { before, glyphs, names, ring } = drawing;
  const circle = new Circle(radius);
  for (let step = 0; step < STEPS; step += 1) {
    const hash = Math.floor((step * RING_SIZE) / STEPS);
    const { owner } = tokenAfter(ring, hash);
    const colour = colourOfNode(names, owner);
    circle.dot(hash, colour);
    if (before !== null && !isCrowded(ring) && tokenAfter(before, hash).owner !== owner)
      circle.put(hash, { text: glyphs.compacted, colour });
  }
  drawWay(circle, drawing);
  // Without Braille, a thick dot would look like a ring token.
  return circle.canvas.lines({ ...glyphs, point: '.' });
}

/** Draws in the order of importance, because later signs cover earlier ones, while earlier names keep their room. */
function drawWay(circle: Circle, drawing: RingDrawing): void {
  const { glyphs, mark, names, ring } = drawing;
  const next = tokenAfter(ring, mark.hash);
  const colour = colourOfNode(names, next.owner);
  const end = circle.apartFrom(mark.hash, mark.hash + distance(mark.hash, next.token));
  for (let hash = mark.hash; hash < end; hash += RING_SIZE / STEPS) {
    const arrow = glyphs.arrows[Math.round((8 * hash) / RING_SIZE) % 8] ?? '';
    circle.put(hash, { text: arrow, colour, bold: true });
  }
  circle.name(end, { ...nameOf(drawing, next.owner), bold: true });
  for (const { owner, token } of ring.table.length > DRAWN_TOKENS_MAX ? [] : ring.arcs()) {
    if (token === next.token) continue;
    circle.put(token, { text: glyphs.point, colour: colourOfNode(names, owner) });
    if (!isCrowded(ring)) circle.name(token, nameOf(drawing, owner));
  }
  circle.put(end, { text: glyphs.point, colour, bold: true });
  circle.put(mark.hash, { text: glyphs.key, bold: true });
  circle.caption(
    [
      { text: `${glyphs.key} ${mark.label}`, bold: true },
      { text: `${glyphs.point} ring token`, dim: true },
      ...(drawing.before === null || isCrowded(ring)
        ? []
        : [{ text: `${glyphs.compacted} moves`, dim: true }]),
    ],
    glyphs.ellipsis,
  );
}

/** Three rows: a title, the ring around the mark as a straight line, and the names below it. */
export function magnifiedLines(drawing: RingDrawing, width: number): readonly Line[] {
  const { glyphs, mark, names, ring } = drawing;
  const tokens = NEAR_TOKENS.map((offset) => {
    const { owner, token } = tokenAfter(ring, mark.hash, offset);
    const sign: Span = { text: glyphs.point, colour: colourOfNode(names, owner), bold: offset === 0 };
    return { hash: token, sign, label: { ...nameOf(drawing, owner), bold: offset === 0 } };
  });
  const at = NEAR_TOKENS.indexOf(0);
  const label = { text: cut(mark.label, NAME_COLUMNS_MAX + 4, glyphs.ellipsis), bold: true };
  const stops = tokens.toSpliced(at, 0, { hash: mark.hash, sign: { text: glyphs.key, bold: true }, label });
  // Each stop gets room for its name. The other columns are shared in proportion to the distances.
  const gaps = stops.map(({ hash }, index) => distance(hash, stops[index + 1]?.hash ?? hash));
  const total = Math.max(
    1,
    gaps.reduce((sum, gap) => sum + gap),
  );
  const spare = Math.max(0, width - widthOf(stops.map((stop) => stop.label)) - 2 * stops.length);
  const [line, labels]: [Span[], Span[]] = [[], []];
  for (const [index, stop] of stops.entries()) {
    const columns = textWidth(stop.label.text) + 2 + Math.floor((spare * (gaps[index] ?? 0)) / total);
    const stroke = index === at ? (glyphs.arrows[0] ?? '') : glyphs.rule;
    const { colour } = tokens[index < at ? index + 1 : index]?.sign ?? {};
    line.push(stop.sign, { text: stroke.repeat(columns - 1), colour, bold: index === at });
    labels.push(padded(stop.label, columns, glyphs.ellipsis));
  }
  const title = `Magnified: ${tokens.length} of the ${ring.table.length} ring tokens. Clockwise is to the right.`;
  return [[{ text: title, dim: true }], line, labels];
}

function nameOf({ glyphs, names }: RingDrawing, name: string): Span {
  const text = cut(toPrintableText(name), NAME_COLUMNS_MAX, glyphs.ellipsis);
  return { text, colour: colourOfNode(names, name) };
}

/** The first ring token clockwise from a hash, or the one that is `offset` tokens further. */
function tokenAfter({ nodes, table }: Ring, hash: number, offset = 0): { token: number; owner: string } {
  const position = (table.positionOf(hash) + offset + table.length) % table.length;
  return { token: table.tokens[position] ?? 0, owner: nodes[table.owners[position] ?? 0]?.name ?? '' };
}

/** Measured clockwise. */
function distance(from: number, to: number): number {
  return (to - from + RING_SIZE) % RING_SIZE;
}

/** A canvas that is addressed by hashes. A character is about twice as high as it is wide. */
class Circle {
  readonly canvas: Canvas;

  /** The radius is in rows. */
  constructor(private readonly radius: number) {
    this.canvas = new Canvas(circleColumns(radius), 2 * radius + 3);
  }

  dot(hash: number, colour: Colour | undefined): void {
    const { x, y } = this.pointOf(hash);
    this.canvas.dot(x * DOTS_WIDE, y * DOTS_HIGH, { colour }, true);
  }

  put(hash: number, sign: Span): void {
    const { x, y } = this.pointOf(hash);
    this.canvas.write(Math.floor(x), Math.floor(y), sign);
  }

  /** The first hash at or after `to` that is not drawn in the same character as `from`. */
  apartFrom(from: number, to: number): number {
    const cellOf = (hash: number): string => Object.values(this.pointOf(hash)).map(Math.floor).join();
    let hash = to;
    while (cellOf(hash) === cellOf(from)) hash += RING_SIZE / STEPS;
    return hash;
  }

  /** Writes outside the circle, or inside if there is no room. A name that fits nowhere is left out. */
  name(hash: number, name: Span): void {
    const width = textWidth(name.text);
    for (const outward of [1, -1, 1.6, -1.6, -2.2]) {
      const { x, y } = this.pointOf(hash, outward);
      const side = Math.sign(outward) * Math.sin((2 * Math.PI * hash) / RING_SIZE);
      const [column, row] = [Math.floor(x - ((1 - side) * (width - 1)) / 2), Math.floor(y)];
      if (!this.canvas.isFree(column, row, width)) continue;
      // The space keeps the next name from touching this one.
      for (const beside of [column - 1, column + width])
        if (this.canvas.isFree(beside, row, 1)) this.canvas.write(beside, row, { text: ' ' });
      this.canvas.write(column, row, name);
      return;
    }
  }

  /** Writes rows into the middle. */
  caption(rows: readonly Span[], ellipsis: string): void {
    const shown = rows.map((row) => ({ ...row, text: cut(row.text, 4 * this.radius - 4, ellipsis) }));
    const column = Math.ceil((this.canvas.width - Math.max(...shown.map((row) => widthOf([row])))) / 2);
    for (const [index, row] of shown.entries()) this.canvas.write(column, this.radius + index, row);
  }

  /** In characters from the upper left corner; `outward` is the distance from the circle in rows. */
  private pointOf(hash: number, outward = 0): { x: number; y: number } {
    const angle = (2 * Math.PI * hash) / RING_SIZE;
    // A circle that ends exactly at the edge of a dot would have a bump there.
    const radius = this.radius + outward - 0.01;
    return {
      x: this.canvas.width / 2 + 2 * radius * Math.sin(angle),
      y: this.canvas.height / 2 - radius * Math.cos(angle),
    };
  }
}
