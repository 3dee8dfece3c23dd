/** Draws all tracks for the visible part of the run, whenever it or the size of the page changes. */
import type { Picture } from '../picture.js';
import { coloursOf } from './colours.js';
import type { Range } from './range.js';
import { Scale } from './scale.js';
import { drawBackdrop } from './tracks/backdrop.js';
import { CHARACTER_PX } from './tracks/rows.js';
import type { Frame, Track } from './tracks/track.js';

const FONT = '12px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace';
/** For the labels of the lanes and plots. */
const LABELS_PX = { least: 52, most: 130 } as const;

export class Chart {
  private isPlanned = false;
  private visible: Range;

  constructor(
    private readonly element: HTMLElement,
    private readonly picture: Picture,
    readonly tracks: readonly Track[],
  ) {
    this.visible = { fromMs: 0, untilMs: picture.endedMs };
    new ResizeObserver(() => this.redraw()).observe(element);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.redraw());
  }

  /** Directs keys to the chart. */
  focus(): void {
    this.element.focus({ preventScroll: true });
  }

  get range(): Range {
    return this.visible;
  }

  show(range: Range): void {
    this.visible = range;
    this.redraw();
  }

  /** The time axis as it is drawn now. */
  get scale(): Scale {
    return this.scaleOf(this.visible);
  }

  scaleOf(range: Range): Scale {
    const longest = this.picture.lanes.reduce((most, { length }) => Math.max(most, length), 0);
    const left = Math.min(Math.max(longest * CHARACTER_PX + 10, LABELS_PX.least), LABELS_PX.most);
    return new Scale(range, left, this.element.clientWidth);
  }

  /** Several changes within a frame are drawn once. */
  redraw(): void {
    if (this.isPlanned) return;
    this.isPlanned = true;
    requestAnimationFrame(() => {
      this.isPlanned = false;
      this.draw();
    });
  }

  private draw(): void {
    const { element, scale } = this;
    const colours = coloursOf(element);
    const heightPx = element.clientHeight;
    const whole = this.scaleOf({ fromMs: 0, untilMs: this.picture.endedMs });
    drawBackdrop(this.picture, heightPx, { colours, scale, pen: penOf('backdrop', scale.right, heightPx) });
    for (const track of this.tracks) {
      track.fit?.(whole);
      const pen = penOf(track.name, scale.right, track.heightPx);
      const frame: Frame = { colours, scale, pen };
      pen.textAlign = 'right';
      track.drawLabels?.(frame);
      pen.textAlign = 'left';
      pen.beginPath();
      pen.rect(scale.left, 0, scale.right - scale.left, track.heightPx);
      pen.clip();
      track.draw?.(frame);
    }
  }
}

/** An empty canvas with the resolution of the screen. Setting its size also resets the pen. */
function penOf(id: string, widthPx: number, heightPx: number): CanvasRenderingContext2D {
  const canvas = document.getElementById(id);
  const pen = canvas instanceof HTMLCanvasElement ? canvas.getContext('2d') : null;
  if (pen === null) throw new Error(`The page has no canvas ${id}.`);
  pen.canvas.width = Math.round(widthPx * devicePixelRatio);
  pen.canvas.height = Math.round(heightPx * devicePixelRatio);
  pen.canvas.style.height = `${heightPx}px`;
  pen.scale(devicePixelRatio, devicePixelRatio);
  pen.font = FONT;
  return pen;
}
