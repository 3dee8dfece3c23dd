/** Moves the visible part of the run, smoothly unless the reader prefers less motion. */
import type { Picture } from '../picture.js';
import type { Chart } from './chart.js';
import { between, lengthOf, moved, type Range, within, zoomed } from './range.js';

const MOTION_MS = 300;

export class Journey {
  private readonly whole: Range;
  /** Where the current motion ends. Further steps start from there, so that none is lost. */
  private target: Range;

  constructor(
    private readonly chart: Chart,
    picture: Picture,
    private readonly announce: (range: Range) => void,
  ) {
    this.whole = { fromMs: 0, untilMs: picture.endedMs };
    this.target = this.whole;
  }

  /** What is visible once the current motion has ended. */
  get range(): Range {
    return this.target;
  }

  /** Zooms at once, to follow a pointer. The moment `aroundMs` stays in place. */
  zoom(factor: number, aroundMs: number): void {
    this.jump(zoomed(this.target, factor, aroundMs, this.whole));
  }

  /** Moves at once, to follow a pointer. */
  move(byMs: number): void {
    this.jump(moved(this.target, byMs, this.whole));
  }

  /** Zooms in or out of the middle. */
  zoomStep(factor: number): void {
    const { fromMs, untilMs } = this.target;
    this.travel(zoomed(this.target, factor, (fromMs + untilMs) / 2, this.whole));
  }

  /** Moves by a share of the visible time. */
  moveStep(share: number): void {
    this.travel(moved(this.target, share * lengthOf(this.target), this.whole));
  }

  showAll(): void {
    this.travel(this.whole);
  }

  travel(range: Range): void {
    const [from, to] = [this.chart.range, within(range, this.whole)];
    this.target = to;
    this.announce(to);
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
      this.chart.show(to);
      return;
    }
    let startMs: number | null = null;
    const frame = (nowMs: number): void => {
      // Another motion may have begun.
      if (this.target !== to) return;
      startMs ??= nowMs;
      const progress = Math.min(1, (nowMs - startMs) / MOTION_MS);
      this.chart.show(progress === 1 ? to : between(from, to, progress));
      if (progress < 1) requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  }

  private jump(range: Range): void {
    this.target = range;
    this.chart.show(range);
    this.announce(range);
  }
}
