/** The time axis. It stays visible while the page scrolls. */
import type { Picture } from '../../picture.js';
import { ticksOf } from '../scale.js';
import type { Frame, Track } from './track.js';

const LABEL_GAP_PX = 90;
const INCIDENT_LABEL = '✗ violation';
const LABEL_SPACE_PX = 8;

export class Axis implements Track {
  readonly name = 'axis';
  readonly heightPx = 34;

  constructor(private readonly picture: Picture) {}

  /** The first label begins left of the axis. */
  drawLabels({ pen, scale, colours }: Frame): void {
    pen.textAlign = 'center';
    pen.fillStyle = colours.quiet;
    for (const { label, ms } of ticksOf(scale, LABEL_GAP_PX)) {
      const half = pen.measureText(label).width / 2;
      const x = Math.min(Math.max(scale.xOf(ms), half), scale.right - half);
      pen.fillText(label, x, this.heightPx - 4);
    }
    this.markIncidents({ pen, scale, colours });
  }

  /** Where violations are close to each other, only the first one has a label. */
  private markIncidents({ colours, pen, scale }: Frame): void {
    const half = pen.measureText(INCIDENT_LABEL).width / 2;
    const places = this.picture.incidents
      .filter(({ atMs }) => scale.shows(atMs, atMs))
      .map(({ atMs }) => Math.min(Math.max(scale.xOf(atMs), half), scale.right - half))
      .sort((one, other) => one - other);
    let end = Number.NEGATIVE_INFINITY;
    pen.fillStyle = colours.violation;
    for (const x of places) {
      if (x - half < end) continue;
      pen.fillText(INCIDENT_LABEL, x, 13);
      end = x + half + LABEL_SPACE_PX;
    }
  }
}
