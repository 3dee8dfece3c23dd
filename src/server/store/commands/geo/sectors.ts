/**
 * The order in which a search finds members, which unsorted replies and COUNT ANY show. Redis's manual leaves it open, so the rules
 * here follow the replies of Redis 8, and the constants are Redis's. Logs are replayed with them: a change of any result needs a new cluster version.
 *
 * Members come sector by sector, and by score within each. The sectors are the cell of the center and those around it, on a level of the
 * grid where a cell is about as large as the area. `search.ts` finds out which of their members are in the area. In extreme cases,
 * a part of the area lies in no sector. Redis misses the members there too.
 *
 * That happens if the area includes a pole or nearly does, at the far ends of a wide and flat box, and if the center or a member is at exactly
 * longitude 180 or latitude 85.05112878.
 */
import { DEGREE, EARTH_RADIUS, type Shape } from './area.js';
import { type Cell, cellAt, type Edges, edgesOf, FINEST_LEVEL, type Position } from './grid.js';
import { cosine } from './trigonometry.js';

/** The order of the sectors, as steps to the east and to the north. */
const DIRECTIONS = [
  [0, 0],
  [0, 1],
  [0, -1],
  [1, 0],
  [-1, 0],
  [1, 1],
  [-1, 1],
  [1, -1],
  [-1, -1],
] as const;

/**
 * A level is for radii below this many meters, divided by its number of columns and by the factor for the latitude. The number is Redis's
 * `MERCATOR_MAX` from `geohash_helper.c`: about half of the equator.
 */
const RADIUS_LIMIT = 20_037_726.37;
const LATITUDE_FACTORS = [
  { above: 80, factor: 4 },
  { above: 66, factor: 2 },
] as const;
const LEVELS = Array.from({ length: FINEST_LEVEL }, (_, at) => at + 1);

/** No cell occurs twice. */
export function sectorsOf(center: Position, shape: Shape): readonly Cell[] {
  const factor = LATITUDE_FACTORS.find(({ above }) => Math.abs(center.latitude) > above)?.factor ?? 1;
  const level = LEVELS.findLast((each) => shape.radius * factor * (1 << each) < RADIUS_LIMIT) ?? 1;
  if (level === 1) return cellsAround(cellAt(center, 1));
  const span = spanOf(center, shape);
  const home = cellAt(center, isRoomy(cellAt(center, level), span) ? level : level - 1);
  if (home.level === 1) return cellsAround(home);
  const { east, west } = edgesOf(home);
  return cellsAround(home, span.west <= west, span.east >= east);
}

/**
 * The degrees that count as the size of an area. Its width is laid along the parallel at its end toward the pole. That is a little short
 * for a flat box, and negative beyond the pole, so that only the column of the center has sectors then.
 */
function spanOf({ latitude, longitude }: Position, { halfHeight, halfWidth }: Shape): Edges {
  const along = halfHeight / EARTH_RADIUS / DEGREE;
  const across = halfWidth / EARTH_RADIUS / cosine((Math.abs(latitude) + along) * DEGREE) / DEGREE;
  return {
    west: longitude - across,
    east: longitude + across,
    south: latitude - along,
    north: latitude + along,
  };
}

/** Whether the cell has others on all sides, and the span ends within them. If not, the sectors are one level coarser. */
function isRoomy({ column, level, row }: Cell, span: Edges): boolean {
  if (Math.min(column, row) < 1 || Math.max(column, row) + 1 >= 1 << level) return false;
  const { south, west } = edgesOf({ level, column: column - 1, row: row - 1 });
  const { east, north } = edgesOf({ level, column: column + 1, row: row + 1 });
  return west <= span.west && span.east <= east && south <= span.south && span.north <= north;
}

function cellsAround({ column, level, row }: Cell, hasWest = true, hasEast = true): readonly Cell[] {
  const side = 1 << level;
  // A step over an edge of the map arrives at the opposite edge, but a center beyond the map keeps its own column or row.
  const moved = (index: number, step: number): number => (step === 0 ? index : (index + step + side) % side);
  return DIRECTIONS.filter(([east]) => east === 0 || (east < 0 ? hasWest : hasEast))
    .map(([east, north]) => ({ level, column: moved(column, east), row: moved(row, north) }))
    .filter(
      (cell, at, all) => all.findIndex((one) => one.column === cell.column && one.row === cell.row) === at,
    );
}
