/** Maps a place on the ring to a character of a circle. Place 0 is at the top, and places increase clockwise. */
import { RING_SIZE } from './ring.js';

/** A character is about twice as high as it is wide. */
const COLUMNS_PER_ROW = 2;

/** The row and column where a place is drawn, one row inside a circle with this radius in rows. */
export function positionOnPicture(place: number, outerRadius: number): { row: number; column: number } {
  const angle = (place / RING_SIZE) * 2 * Math.PI;
  const radius = outerRadius - 1;
  return {
    row: Math.round(outerRadius - Math.cos(angle) * radius),
    column: Math.round(COLUMNS_PER_ROW * (outerRadius + Math.sin(angle) * radius)),
  };
}
