/** Where times are on the screen, and which of them get a label. */
import { seconds } from '../../../../base/text/figures.js';
import { lengthOf, type Range } from './range.js';

/** All lengths are in CSS pixels, from the left edge of the chart. */
export class Scale {
  constructor(
    readonly range: Range,
    /** The start of the time axis, after the labels of the lanes. */
    readonly left: number,
    readonly right: number,
  ) {}

  get pixelsPerMs(): number {
    return (this.right - this.left) / lengthOf(this.range);
  }

  xOf(ms: number): number {
    return this.left + (ms - this.range.fromMs) * this.pixelsPerMs;
  }

  msAt(x: number): number {
    return this.range.fromMs + (x - this.left) / this.pixelsPerMs;
  }

  shows(fromMs: number, untilMs: number): boolean {
    return untilMs >= this.range.fromMs && fromMs <= this.range.untilMs;
  }
}

export interface Tick {
  readonly ms: number;
  readonly label: string;
}

/** At round times, at least `gapPx` apart. */
export function ticksOf(scale: Scale, gapPx: number): readonly Tick[] {
  const leastMs = gapPx / scale.pixelsPerMs;
  const power = Math.floor(Math.log10(leastMs));
  const stepMs = [1, 2, 5, 10].map((factor) => factor * 10 ** power).find((ms) => ms >= leastMs) ?? leastMs;
  // A step of 1000 ms needs no decimals, one of 10 ms needs two.
  const digits = Math.max(0, 3 - Math.floor(Math.log10(stepMs) + 1e-9));
  const first = Math.ceil(scale.range.fromMs / stepMs);
  const count = Math.max(0, Math.floor(scale.range.untilMs / stepMs) - first + 1);
  return Array.from({ length: count }, (_, place) => {
    const ms = (first + place) * stepMs;
    return { ms, label: seconds(ms, digits) };
  });
}
