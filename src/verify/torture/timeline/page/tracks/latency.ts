/** Median, 99th percentile and maximum of the latency, on a logarithmic scale. */
import { seconds } from '../../../../../base/text/figures.js';
import type { Picture } from '../../picture.js';
import { lengthText } from '../../time-text.js';
import type { Scale } from '../scale.js';
import type { Frame, Hint, Track } from './track.js';

/** The thickness of the lines for the median and the 99th percentile. The maximum is the top of a pale column. */
const LINE_PX = [3, 1] as const;
const COLUMN_OPACITY = 0.2;

export class Latency implements Track {
  readonly name = 'latency';
  readonly heightPx = 90;
  /** Powers of ten, in milliseconds. */
  private readonly least: number;
  private readonly most: number;

  constructor(private readonly picture: Picture) {
    const latenciesMs = picture.slices.flatMap(({ latencyMs }) => latencyMs ?? []).filter((ms) => ms > 0);
    this.least = Math.floor(Math.log10(latenciesMs.reduce((one, other) => Math.min(one, other), 1)));
    this.most = Math.ceil(Math.log10(latenciesMs.reduce((one, other) => Math.max(one, other), 1.1)));
  }

  draw({ colours, pen, scale }: Frame): void {
    pen.fillStyle = colours.line;
    for (const power of this.powers()) pen.fillRect(scale.left, this.yOf(10 ** power), scale.right, 1);
    const { sliceMs, slices } = this.picture;
    const width = Math.max(1, sliceMs * scale.pixelsPerMs);
    pen.fillStyle = colours.ink;
    slices.forEach(({ latencyMs }, slice) => {
      if (latencyMs === null || !scale.shows(slice * sliceMs, (slice + 1) * sliceMs)) return;
      const x = scale.xOf(slice * sliceMs);
      const [median, , max] = latencyMs;
      pen.globalAlpha = COLUMN_OPACITY;
      pen.fillRect(x, this.yOf(max), width, this.yOf(median) - this.yOf(max));
      pen.globalAlpha = 1;
      LINE_PX.forEach((thickness, place) => {
        pen.fillRect(x, this.yOf(latencyMs[place] ?? 0) - thickness / 2, width, thickness);
      });
    });
  }

  drawLabels({ colours, pen, scale }: Frame): void {
    pen.fillStyle = colours.quiet;
    for (const power of this.powers())
      pen.fillText(lengthText(10 ** power), scale.left - 6, this.yOf(10 ** power) + 4);
  }

  hintAt(x: number, _y: number, scale: Scale): Hint | null {
    const { sliceMs, slices } = this.picture;
    const number = Math.floor(scale.msAt(x) / sliceMs);
    const latencyMs = slices[number]?.latencyMs ?? null;
    if (latencyMs === null) return null;
    const [median, high, max] = latencyMs.map(lengthText);
    return [
      `${seconds(number * sliceMs, 3)} to ${seconds((number + 1) * sliceMs, 3)}`,
      `median ${median}`,
      `99 % within ${high}`,
      `maximum ${max}`,
    ];
  }

  private powers(): readonly number[] {
    return Array.from({ length: this.most - this.least + 1 }, (_, place) => this.least + place);
  }

  private yOf(ms: number): number {
    const share = (Math.log10(Math.max(ms, 10 ** this.least)) - this.least) / (this.most - this.least);
    return 6 + (1 - share) * (this.heightPx - 12);
  }
}
