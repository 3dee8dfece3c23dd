/** What runs through all tracks: faults as bands, round times as lines, and the places of violations. */
import type { Picture } from '../../picture.js';
import { ticksOf } from '../scale.js';
import type { Frame } from './track.js';

const LINE_GAP_PX = 90;
const BAND_OPACITY = 0.13;

export function drawBackdrop({ faults, incidents }: Picture, heightPx: number, frame: Frame): void {
  const { colours, pen, scale } = frame;
  const line = (ms: number, colour: string, width: number): void => {
    pen.fillStyle = colour;
    pen.fillRect(Math.round(scale.xOf(ms)) - Math.floor(width / 2), 0, width, heightPx);
  };
  pen.save();
  pen.beginPath();
  pen.rect(scale.left, 0, scale.right - scale.left, heightPx);
  pen.clip();
  for (const { ms } of ticksOf(scale, LINE_GAP_PX)) line(ms, colours.line, 1);
  pen.globalAlpha = BAND_OPACITY;
  pen.fillStyle = colours.fault;
  for (const { fromMs, untilMs } of faults) {
    if (!scale.shows(fromMs, untilMs)) continue;
    pen.fillRect(scale.xOf(fromMs), 0, Math.max(1, (untilMs - fromMs) * scale.pixelsPerMs), heightPx);
  }
  pen.globalAlpha = 1;
  for (const { atMs } of incidents) line(atMs, colours.violation, 2);
  pen.restore();
}
