/**
 * Turns positions into scores and back, as Redis does. The map is halved 26 times in both directions, and a score interleaves the bits of a
 * cell's column and row. So each cell of a coarser level is one range of scores.
 */

export const LONGITUDE_MAX = 180;
/** The Mercator map ends here. */
export const LATITUDE_MAX = 85.05112878;
export const FINEST_LEVEL = 26;

const WORD = 0x1_0000_0000;
const GEOHASH_DIGITS = '0123456789bcdefghjkmnpqrstuvwxyz';

/** Both are in degrees. */
export interface Position {
  readonly longitude: number;
  readonly latitude: number;
}

/** A level has 2^level columns and rows. A position on the eastern or northern edge of the map gets a cell beyond them. */
export interface Cell {
  readonly level: number;
  readonly column: number;
  readonly row: number;
}

export type Edges = Readonly<Record<'west' | 'east' | 'south' | 'north', number>>;

export function cellAt(
  { latitude, longitude }: Position,
  level: number,
  latitudeMax: number = LATITUDE_MAX,
): Cell {
  const indexOf = (degrees: number, max: number): number =>
    Math.floor(((degrees + max) / (2 * max)) * (1 << level));
  return { level, column: indexOf(longitude, LONGITUDE_MAX), row: indexOf(latitude, latitudeMax) };
}

export function edgesOf({ column, level, row }: Cell): Edges {
  const degreesAt = (index: number, max: number): number => (index / (1 << level)) * (2 * max) - max;
  return {
    west: degreesAt(column, LONGITUDE_MAX),
    east: degreesAt(column + 1, LONGITUDE_MAX),
    south: degreesAt(row, LATITUDE_MAX),
    north: degreesAt(row + 1, LATITUDE_MAX),
  };
}

export function isOnMap({ column, level, row }: Cell): boolean {
  return Math.max(column, row) < 1 << level;
}

/** The quarters are in the order of their scores. */
export function quartersOf({ column, level, row }: Cell): readonly Cell[] {
  return [0, 1, 2, 3].map((at) => ({
    level: level + 1,
    column: 2 * column + (at >> 1),
    row: 2 * row + (at & 1),
  }));
}

/** The scores of a cell, without `end`. */
export function scoresOf({ column, level, row }: Cell): { readonly start: number; readonly end: number } {
  const side = 1 << (FINEST_LEVEL - level);
  const high = (2 * spread(column >>> 16) + spread(row >>> 16)) * WORD;
  const low = 2 * spread(column & 0xffff) + spread(row & 0xffff);
  return { start: (high + low) * side * side, end: (high + (low + 1)) * side * side };
}

export function scoreAt(position: Position): number {
  return scoresOf(cellAt(position, FINEST_LEVEL)).start;
}

/** The middle of a score's cell. ZADD can store any score, which is cut to 64 bits as in Redis on x86-64. */
export function positionOf(score: number): Position {
  const bits = score >= WORD * WORD ? 0 : Math.trunc(Math.max(score, (-WORD * WORD) / 2));
  const high = Math.floor(bits / WORD);
  const { east, north, south, west } = edgesOf({
    level: FINEST_LEVEL,
    column: gather(high >>> 1) * 0x1_0000 + gather(bits >>> 1),
    row: gather(high) * 0x1_0000 + gather(bits),
  });
  return {
    longitude: Math.min((west + east) / 2, LONGITUDE_MAX),
    latitude: Math.min((south + north) / 2, LATITUDE_MAX),
  };
}

/** A standard geohash has a map that reaches the poles. A score has the bits for ten digits, and Redis appends a zero. */
export function geohashOf(position: Position): string {
  const digits = scoresOf(cellAt(position, FINEST_LEVEL - 1, 90)).start / 4;
  const text = digits.toString(32).padStart(10, '0').slice(-10);
  return `${Array.from(text, (digit) => GEOHASH_DIGITS[Number.parseInt(digit, 32)]).join('')}0`;
}

/** Moves 16 bits to the even places of a word. */
function spread(bits: number): number {
  let word = 0;
  for (let at = 0; at < 16; at += 1) word |= (bits & (1 << at)) << at;
  return word;
}

/** Takes the bits from the even places of the lowest word. */
function gather(word: number): number {
  let bits = 0;
  for (let at = 0; at < 16; at += 1) bits |= (word >>> at) & (1 << at);
  return bits;
}
