/** The number of operations that ended per second, by outcome. */
import { seconds } from '../../../../../base/text/figures.js';
import { OUTCOMES, type Picture } from '../../picture.js';
import type { Scale } from '../scale.js';
import type { Frame, Hint, Track } from './track.js';

/** There are so many of these that they would outshine the others. */
const ACKNOWLEDGED_OPACITY = 0.6;
/** So that a single operation can be seen among thousands. */
const LEAST_PX = 2;

export class Throughput implements Track {
  readonly name = 'throughput';
  readonly heightPx = 64;
  private readonly most: number;

  constructor(private readonly picture: Picture) {
    this.most = Math.max(1, ...picture.slices.flatMap(({ counts }) => counts));
  }

  draw({ colours, pen, scale }: Frame): void {
    const { sliceMs, slices } = this.picture;
    const width = Math.max(1, sliceMs * scale.pixelsPerMs);
    OUTCOMES.forEach((outcome, place) => {
      pen.fillStyle = colours[outcome];
      pen.globalAlpha = outcome === 'acknowledged' ? ACKNOWLEDGED_OPACITY : 1;
      slices.forEach(({ counts }, slice) => {
        const count = counts[place] ?? 0;
        if (count === 0 || !scale.shows(slice * sliceMs, (slice + 1) * sliceMs)) return;
        const height = Math.max(LEAST_PX, (count / this.most) * (this.heightPx - 1));
        pen.fillRect(scale.xOf(slice * sliceMs), this.heightPx - height, width, height);
      });
    });
  }

  drawLabels({ colours, pen, scale }: Frame): void {
    pen.fillStyle = colours.quiet;
    pen.fillText(this.perSecond(this.most), scale.left - 6, 11);
    pen.fillText('0', scale.left - 6, this.heightPx - 2);
  }

  hintAt(x: number, _y: number, scale: Scale): Hint | null {
    const { sliceMs, slices } = this.picture;
    const number = Math.floor(scale.msAt(x) / sliceMs);
    const slice = slices[number];
    if (slice === undefined) return null;
    return [
      `${seconds(number * sliceMs, 3)} to ${seconds((number + 1) * sliceMs, 3)}`,
      ...OUTCOMES.map(
        (outcome, place) => `${this.perSecond(slice.counts[place] ?? 0)} ${outcome} per second`,
      ),
    ];
  }

  private perSecond(count: number): string {
    return Math.round((count * 1000) / this.picture.sliceMs).toLocaleString('en');
  }
}
