/** Draws the ring as a circle of characters: maps each character to a place on the ring. */
import { RING_SIZE } from './ring.js';

const BAND_ROWS = 2;
/** A character is about twice as high as it is wide. */
const COLUMNS_PER_ROW = 2;

/**
 * A grid of rows for a circle with this radius, measured in rows. Each cell has the place on the ring that
 * its character covers, or null if it is inside or outside the circle. Place 0 is at the top, and places
 * increase clockwise.
 */
export function ringPlaces(outerRadius: number): readonly (readonly (number | null)[])[] {
  const columns = COLUMNS_PER_ROW * outerRadius;
  return range(-outerRadius, outerRadius).map((row) =>
    range(-columns, columns).map((column) => placeAt(row, column / COLUMNS_PER_ROW, outerRadius)),
  );
}

/** The row and column in `ringPlaces` where a place is drawn, in the middle of the band. */
export function positionOnPicture(place: number, outerRadius: number): { row: number; column: number } {
  const angle = (place / RING_SIZE) * 2 * Math.PI;
  const radius = outerRadius - BAND_ROWS / 2;
  return {
    row: Math.round(outerRadius - Math.cos(angle) * radius),
    column: Math.round(COLUMNS_PER_ROW * (outerRadius + Math.sin(angle) * radius)),
  };
}

function placeAt(down: number, right: number, outerRadius: number): number | null {
  const radius = Math.hypot(down, right);
  // Extends the radius by half a row, which makes the circle look round.
  if (radius < outerRadius - BAND_ROWS || radius > outerRadius + 0.5) return null;
  const turn = (Math.atan2(right, -down) / (2 * Math.PI) + 1) % 1;
  return Math.floor(turn * RING_SIZE);
}

function range(from: number, to: number): readonly number[] {
  return Array.from({ length: to - from + 1 }, (_, step) => from + step);
}
