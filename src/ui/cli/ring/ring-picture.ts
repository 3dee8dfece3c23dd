/** Draws the ring as a circle of characters. Each shows the owner of the ring at its angle. */

import { visibleWidth } from '../../../base/text/paint.js';
import type { Ring } from '../../../protocols/ring/index.js';
import { ringPlaces } from '../../../protocols/ring/ring-places.js';
import type { NodeStyles } from './node-styles.js';

const OUTER_RADIUS = 9;

/** `caption`: lines for the centre. Ends with a line break. */
export function drawRing(ring: Ring, styles: NodeStyles, caption: readonly string[]): string {
  const places = ringPlaces(OUTER_RADIUS);
  const firstCaptionRow = OUTER_RADIUS - Math.floor(caption.length / 2);
  const lines = places.map((row, at) => drawRow(ring, styles, row, caption[at - firstCaptionRow] ?? ''));
  return `${lines.join('\n')}\n`;
}

function drawRow(
  { table }: Ring,
  styles: NodeStyles,
  places: readonly (number | null)[],
  caption: string,
): string {
  const captionWidth = visibleWidth(caption);
  const captionStart = Math.floor(places.length / 2) - Math.floor(captionWidth / 2);
  const cells = places.map((place) =>
    place === null ? ' ' : styles.mark(table.owners[table.positionOf(place)] ?? 0),
  );
  if (caption !== '') cells.splice(captionStart, captionWidth, caption);
  return cells.join('').trimEnd();
}
