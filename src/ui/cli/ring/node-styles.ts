/** Gives each node a letter and, on a terminal with colours, a colour. */

import type { Paint, Style } from '../../../base/text/paint.js';
import type { Glyphs } from '../../terminal/glyphs.js';

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
const COLOURS: readonly Style[] = ['cyan', 'yellow', 'green', 'red'];

export class NodeStyles {
  /** Whether `paint` adds colours. */
  private readonly isColoured: boolean;

  constructor(
    private readonly count: number,
    private readonly glyphs: Glyphs,
    private readonly paint: Paint,
  ) {
    this.isColoured = paint('bold', 'x') !== 'x';
  }

  /** The character for the node at this position in the list. */
  mark(rank: number): string {
    return this.colour(rank, this.hasOwnColours ? this.glyphs.block : this.letter(rank));
  }

  bar(rank: number, length: number): string {
    return this.colour(rank, this.glyphs.block.repeat(length));
  }

  /** With few nodes, each has its own colour and needs no letter. */
  private get hasOwnColours(): boolean {
    return this.isColoured && this.count <= COLOURS.length;
  }

  private letter(rank: number): string {
    return LETTERS[rank] ?? this.glyphs.absent;
  }

  private colour(rank: number, text: string): string {
    return this.paint(COLOURS[rank % COLOURS.length] ?? 'bold', text);
  }
}
