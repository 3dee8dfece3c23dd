/** A circle on a canvas that is addressed by hashes. Hash 0 is at the top, and a character is about twice as high as it is wide. */
import { cut, type Line, type Span, widthOf } from '../../base/text/span.js';
import { textWidth } from '../../base/text/text-width.js';
import { RING_SIZE } from '../../protocols/ring/ring.js';
import { Canvas, DOTS_HIGH, DOTS_WIDE } from '../terminal/canvas.js';
import type { Glyphs } from '../terminal/glyphs.js';

export interface CircleSize {
  /** In rows. */
  readonly radius: number;
  /** It does without the row for names above the circle, and that below it. */
  readonly isTight?: boolean;
}

/** The room for names on each side of the circle. */
const MARGIN_COLUMNS = 5;
export const RADIUS_MIN = 3;
const RADIUS_MAX = 10;
/** Enough to reach every dot of the largest circle. */
const STEPS = 720;
const HASHES: readonly number[] = Array.from({ length: STEPS }, (_, step) =>
  Math.floor((step * RING_SIZE) / STEPS),
);

export function circleColumns(radius: number): number {
  return 4 * radius + 1 + 2 * MARGIN_COLUMNS;
}

/** The largest circle that fits; null if none does. One with many names is tight only if it could not be drawn otherwise. */
export function circleWithin(columns: number, rows: number, hasManyNames: boolean): CircleSize | null {
  const radius = Math.min(
    RADIUS_MAX,
    Math.floor((rows - (hasManyNames && rows >= 2 * RADIUS_MIN + 3 ? 3 : 1)) / 2),
    Math.floor((columns - circleColumns(0)) / 4),
  );
  return radius < RADIUS_MIN ? null : { radius, isTight: rows < 2 * radius + 3 };
}

/** Measured clockwise. */
export function distance(from: number, to: number): number {
  return (to - from + RING_SIZE) % RING_SIZE;
}

/** The arrow that points clockwise at a hash. */
export function arrowAt(hash: number, { arrows }: Glyphs): string {
  return arrows[Math.round((8 * hash) / RING_SIZE) % 8] ?? '';
}

/** A character on the line, and a hash that is drawn there. */
interface Cell {
  readonly hash: number;
  readonly column: number;
  readonly row: number;
}

/** Keeps the middle step of each character, and drops the corners of slopes, first those that the line hardly touches. */
function thinned(steps: readonly Cell[]): readonly Cell[] {
  const apart = (one?: Cell, other?: Cell): number =>
    one && other ? Math.max(Math.abs(one.column - other.column), Math.abs(one.row - other.row)) : 2;
  const runs: Cell[][] = [];
  for (const step of steps) {
    if (apart(runs.at(-1)?.[0], step) === 0) runs.at(-1)?.push(step);
    else runs.push([step]);
  }
  // The character at the top has the last steps as well as the first.
  runs[0]?.unshift(...(runs.pop() ?? []));
  for (const run of runs.toSorted((one, other) => one.length - other.length)) {
    const at = runs.indexOf(run);
    if (apart(runs.at(at - 1)?.[0], runs[(at + 1) % runs.length]?.[0]) === 1) runs.splice(at, 1);
  }
  return runs.flatMap((run) => run[Math.floor(run.length / 2)] ?? []);
}

export class Circle {
  private readonly canvas: Canvas;
  /** The characters for signs, clockwise. They form a line that is nowhere two characters thick. */
  private readonly track: readonly Cell[];
  private readonly signs: Cell[] = [];

  constructor(private readonly size: CircleSize) {
    this.canvas = new Canvas(circleColumns(size.radius), 2 * size.radius + (size.isTight ? 1 : 3));
    this.track = thinned(HASHES.map((hash) => this.cellOf(hash)));
  }

  /** How many signs it can show, with some of the line left between them. */
  get signsMax(): number {
    return Math.floor((2 * this.track.length) / 3);
  }

  /** Draws the line, except where `lookOf` returns null. */
  outline(lookOf: (hash: number) => Omit<Span, 'text'> | null): void {
    for (const hash of HASHES) {
      const [{ x, y }, look] = [this.pointOf(hash), lookOf(hash)];
      if (look !== null) this.canvas.dot(x * DOTS_WIDE, y * DOTS_HIGH, look, true);
    }
  }

  /** Shows where the hashes begin. Call it after `shade`, and before `put`, whose signs may cover it. */
  markZero(): void {
    const { column, row } = this.cellOf(0);
    this.canvas.write(column, row, { text: '0' });
  }

  /** Covers the line wherever `signOf` has a sign. */
  shade(signOf: (hash: number) => Span | null): void {
    for (const { column, hash, row } of this.track) {
      const sign = signOf(hash);
      if (sign !== null) this.canvas.write(column, row, sign);
    }
  }

  put(hash: number, sign: Span): void {
    const cell = this.cellOf(hash);
    this.signs.push(cell);
    this.canvas.write(cell.column, cell.row, sign);
  }

  /**
   * Shifts signs along the line until each has a character of its own, as long as there are enough. They are given clockwise,
   * they keep their order, and the first one stays where it is.
   */
  apart<Sign extends { readonly hash: number }>(signs: readonly Sign[]): readonly Sign[] {
    const { track } = this;
    const origin = signs[0]?.hash ?? 0;
    const nearest = (hash: number): number => {
      const gaps = track.map((cell) => Math.min(distance(hash, cell.hash), distance(cell.hash, hash)));
      return gaps.indexOf(Math.min(...gaps));
    };
    const first = nearest(origin);
    let taken = -1;
    return signs.map((sign, at) => {
      const offset = (nearest(sign.hash) - first + track.length) % track.length;
      const wanted = offset === 0 && distance(origin, sign.hash) > RING_SIZE / 2 ? track.length : offset;
      const last = track.length - signs.length + at;
      taken = signs.length > track.length ? wanted : Math.min(Math.max(wanted, taken + 1), last);
      return { ...sign, hash: track[(first + taken) % track.length]?.hash ?? 0 };
    });
  }

  /** Writes next to the sign at `hash`: outside the circle, or inside if there is no room. A name that fits nowhere, or would pass for that of another sign, is left out. */
  name(hash: number, name: Span): void {
    const width = textWidth(name.text);
    const { column, row } = this.cellOf(hash);
    const angle = (2 * Math.PI * hash) / RING_SIZE;
    const hasSign = (at: number): boolean =>
      this.signs.some((sign) => sign.row === row && sign.column === at);
    const isUnambiguous = (start: number): boolean =>
      Array.from({ length: width }, (_, at) => start + at).every((at) => at === column || !hasSign(at));
    const placesTowards = (outward: number): readonly (readonly [column: number, row: number])[] => {
      const [right, down] = [outward * Math.sin(angle), -outward * Math.cos(angle)];
      const aside = [2, 3, 4].map(
        (gap) => [right > 0 ? column + gap : column - gap + 1 - width, row] as const,
      );
      // A name above or below its sign leans away from a neighbouring one.
      const leansRight = hasSign(column - 1) || (right > 0 && !hasSign(column + 1));
      const starts = leansRight
        ? [column, column + 1, column - width + 1]
        : [column - width + 1, column - width, column];
      const across = starts.filter(isUnambiguous).map((start) => [start, row + Math.sign(down)] as const);
      const isHidden = [1, 2].some((gap) => hasSign(column + gap * Math.sign(right)));
      return Math.abs(right) > 0.45 && !isHidden ? [...aside, ...across] : across;
    };
    const places = [...placesTowards(1), ...placesTowards(-1)].filter(
      ([start, at]) =>
        this.canvas.isFree(start, at, width) &&
        !this.canvas.hasText(start - 1, at) &&
        !this.canvas.hasText(start + width, at),
    );
    // It touches the line only if it has to.
    const place = places.find(([start, at]) => this.canvas.isFree(start - 1, at, width + 2)) ?? places[0];
    if (place !== undefined) this.canvas.write(...place, name);
  }

  /** Writes rows into the middle. Call it before `name`, which then keeps clear of them. */
  caption(rows: readonly Span[], ellipsis: string): void {
    const shown = rows.map((row) => ({ ...row, text: cut(row.text, 4 * this.size.radius - 2, ellipsis) }));
    const column = Math.ceil((this.canvas.width - Math.max(...shown.map((row) => widthOf([row])))) / 2);
    const top = Math.ceil((this.canvas.height - rows.length) / 2);
    for (const [index, row] of shown.entries()) this.canvas.write(column, top + index, row);
  }

  lines(glyphs: Glyphs): readonly Line[] {
    // Without Braille, a thick dot would look like a ring token.
    return this.canvas.lines({ ...glyphs, point: '.' });
  }

  private cellOf(hash: number): Cell {
    const { x, y } = this.pointOf(hash);
    return { hash, column: Math.floor(x), row: Math.floor(y) };
  }

  /** In characters from the upper left corner. */
  private pointOf(hash: number): { x: number; y: number } {
    const angle = (2 * Math.PI * hash) / RING_SIZE;
    // A circle that ends exactly at the edge of a dot would have a bump there.
    const radius = this.size.radius - 0.01;
    return {
      x: this.canvas.width / 2 + 2 * radius * Math.sin(angle),
      y: this.canvas.height / 2 - radius * Math.cos(angle),
    };
  }
}
