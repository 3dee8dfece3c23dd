/** Finds places for labels among circles and arrows. */
import type { Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { type Canvas, DOTS_HIGH, DOTS_WIDE } from '../../../terminal/canvas.js';
import type { Point } from './places.js';

export interface Cell {
  readonly column: number;
  readonly row: number;
}

/** What it costs to cover a cell, as a distance in dots. */
const COST = { way: 6, closed: 255 };
/** A shorter wording costs as much as this distance in dots. */
const SHORTER_COST = 7;
const ROWS_AROUND = 4;
const COLUMNS_AROUND = 12;

export class LabelRoom {
  private readonly costs: Uint8Array;
  private readonly closed = new Set<number>();

  constructor(private readonly canvas: Canvas) {
    this.costs = new Uint8Array(canvas.width * canvas.height);
  }

  /** The cell belongs to a node. */
  close(cell: Cell): void {
    this.closed.add(this.indexOf(cell));
    this.spare(cell, true);
  }

  isClosed(cell: Cell): boolean {
    return this.closed.has(this.indexOf(cell));
  }

  /** A label covers the cell only if it would otherwise be far away, or never. */
  spare(cell: Cell, isAlways = false): void {
    const index = this.indexOf(cell);
    this.costs[index] = Math.max(this.costs[index] ?? 0, isAlways ? COST.closed : COST.way);
  }

  /** Left out if the place is taken. */
  writeAt(cell: Cell, span: Span): void {
    if (this.costOf(cell, textWidth(span.text)) === 0) this.write(cell, span);
  }

  /** Writes one of the wordings, which go from the longest to the shortest. */
  writeNear({ x, y }: Point, spans: readonly Span[]): void {
    let best = { cost: Number.POSITIVE_INFINITY, write: (): void => undefined };
    const [nearColumn, nearRow] = [Math.floor(x / DOTS_WIDE), Math.floor(y / DOTS_HIGH)];
    spans.forEach((span, place) => {
      const width = textWidth(span.text);
      for (let row = nearRow - ROWS_AROUND; row <= nearRow + ROWS_AROUND; row += 1)
        for (
          let column = nearColumn - width - COLUMNS_AROUND;
          column <= nearColumn + COLUMNS_AROUND;
          column += 1
        ) {
          const offCentre = Math.abs((column + width / 2) * DOTS_WIDE - x);
          const across = Math.max(0, offCentre - (width * DOTS_WIDE) / 2);
          // Of places that are equally near, the most central one wins.
          const away =
            Math.hypot(across, (row + 0.5) * DOTS_HIGH - y) + offCentre / 100 + place * SHORTER_COST;
          if (away >= best.cost) continue;
          const cost = away + this.costOf({ column, row }, width);
          if (cost < best.cost) best = { cost, write: () => this.write({ column, row }, span) };
        }
    });
    best.write();
  }

  /** Text needs a blank between itself and other text or a node. */
  private costOf({ column, row }: Cell, width: number): number {
    const { height, width: columns } = this.canvas;
    if (row < 0 || row >= height || column < 0 || column + width > columns) return Number.POSITIVE_INFINITY;
    let sum = 0;
    for (let at = Math.max(0, column - 1); at <= Math.min(columns - 1, column + width); at += 1) {
      const cost = this.costs[row * columns + at] ?? 0;
      if (cost === COST.closed) return Number.POSITIVE_INFINITY;
      sum += cost;
    }
    return sum;
  }

  private write({ column, row }: Cell, span: Span): void {
    this.canvas.write(column, row, span);
    for (let at = 0; at < textWidth(span.text); at += 1) this.spare({ column: column + at, row }, true);
  }

  private indexOf({ column, row }: Cell): number {
    return row * this.canvas.width + column;
  }
}
