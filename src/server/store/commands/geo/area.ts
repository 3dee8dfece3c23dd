/** Distances on the Earth, in meters, and the area of a search. The order of the operations decides the last digit, and is that of Redis. */
import { type Cell, cellAt, type Edges, edgesOf, FINEST_LEVEL, neighborOf, type Position } from './grid.js';
import { arcsine, cosine, sine } from './trigonometry.js';

const EARTH_RADIUS = 6372797.560856;
const HALF_MAP_WIDTH = 20037726.37;
const DEGREE = Math.PI / 180;
/** Bounds of distances are widened by this factor, which is more than any error of rounding. */
const MARGIN = 1 + 1e-7;

/** Redis searches the cell of the center and its neighbors in this order, which unsorted results show. */
const NEIGHBORS = [
  { east: 0, north: 0 },
  { east: 0, north: 1 },
  { east: 0, north: -1 },
  { east: 1, north: 0 },
  { east: -1, north: 0 },
  { east: 1, north: 1 },
  { east: -1, north: 1 },
  { east: 1, north: -1 },
  { east: -1, north: -1 },
] as const;

/** A circle or a box. All lengths are in meters. */
export interface Shape {
  readonly isBox: boolean;
  readonly halfWidth: number;
  readonly halfHeight: number;
  /** For a box, this is half of its diagonal. */
  readonly radius: number;
}

export function distanceBetween(one: Position, other: Position): number {
  const cosines = cosine(one.latitude * DEGREE) * cosine(other.latitude * DEGREE);
  return arc(angle(one.longitude, other.longitude), angle(one.latitude, other.latitude), cosines);
}

export class Area {
  private readonly centerCosine: number;

  constructor(
    private readonly center: Position,
    private readonly shape: Shape,
  ) {
    this.centerCosine = cosine(center.latitude * DEGREE);
  }

  /** The distance from the center, or null if the position is outside the area. */
  distanceTo({ latitude, longitude }: Position): number | null {
    const { center } = this;
    return this.distanceWithin(
      angle(center.longitude, longitude),
      angle(center.latitude, latitude),
      latitude,
      1,
    );
  }

  /** No position within the edges is nearer than this. Null if all of them are outside the area. */
  nearestIn({ east, north, south, west }: Edges): number | null {
    const { latitude, longitude } = this.center;
    const across = longitudeGap(longitude, west, east);
    const along = Math.max(south - latitude, latitude - north, 0);
    return this.distanceWithin(across * DEGREE, along * DEGREE, Math.max(-south, north), MARGIN);
  }

  /** No position within the edges is farther than this. */
  farthestIn({ east, north, south, west }: Edges): number {
    const { latitude, longitude } = this.center;
    const across = 180 - longitudeGap(longitude + (longitude > 0 ? -180 : 180), west, east);
    const along = Math.max(north - latitude, latitude - south);
    const cosines = this.centerCosine * cosine(Math.max(south, -north, 0) * DEGREE);
    return MARGIN * arc(across * DEGREE, along * DEGREE, cosines);
  }

  /** The cells in which Redis looks for members, in its order. */
  cells(): readonly Cell[] {
    let middle = cellAt(this.center, this.estimateLevel());
    if (middle.level > 1 && !neighborsCover(middle, this.bounds()))
      middle = cellAt(this.center, middle.level - 1);
    // On a map of four cells, opposite neighbors are the same.
    const steps =
      middle.level === 1
        ? NEIGHBORS.filter(({ east, north }) => east >= 0 && north >= 0)
        : stepsInto(this.bounds(), edgesOf(middle));
    return steps.map(({ east, north }) => neighborOf(middle, east, north));
  }

  /** The width of a box is measured at `latitude`. Each distance is divided by `margin`. */
  private distanceWithin(across: number, along: number, latitude: number, margin: number): number | null {
    const { halfHeight, halfWidth, isBox, radius } = this.shape;
    if (arc(0, along, 1) / (isBox ? margin : MARGIN) > halfHeight) return null;
    const ownCosine = cosine(latitude * DEGREE);
    if (isBox && arc(across, 0, ownCosine * ownCosine) / margin > halfWidth) return null;
    const distance = arc(across, along, this.centerCosine * ownCosine) / margin;
    return isBox || distance <= radius ? distance : null;
  }

  /** Cells get narrower towards the poles, so a search needs coarser ones there. */
  private estimateLevel(): number {
    if (this.shape.radius === 0) return FINEST_LEVEL;
    const latitude = Math.abs(this.center.latitude);
    let level = -1 - Number(latitude > 66) - Number(latitude > 80);
    for (let reach = this.shape.radius; reach < HALF_MAP_WIDTH && level < FINEST_LEVEL; reach *= 2)
      level += 1;
    return Math.max(level, 1);
  }

  private bounds(): Edges {
    const { latitude, longitude } = this.center;
    const along = this.shape.halfHeight / EARTH_RADIUS / DEGREE;
    const across =
      this.shape.halfWidth / EARTH_RADIUS / cosine((Math.abs(latitude) + along) * DEGREE) / DEGREE;
    return {
      west: longitude - across,
      east: longitude + across,
      south: latitude - along,
      north: latitude + along,
    };
  }
}

function neighborsCover(middle: Cell, bounds: Edges): boolean {
  const { east, north } = edgesOf(neighborOf(middle, 1, 1));
  const { south, west } = edgesOf(neighborOf(middle, -1, -1));
  return east >= bounds.east && north >= bounds.north && south <= bounds.south && west <= bounds.west;
}

/** The steps from the middle cell that stay within the bounds. */
function stepsInto(bounds: Edges, middle: Edges): readonly (typeof NEIGHBORS)[number][] {
  const columns = [middle.west >= bounds.west, true, middle.east <= bounds.east];
  const rows = [middle.south >= bounds.south, true, middle.north <= bounds.north];
  return NEIGHBORS.filter(({ east, north }) => columns[east + 1] && rows[north + 1]);
}

/** The haversine formula. It takes the differences of longitude and latitude in radians, and the product of the cosines of both latitudes. */
function arc(across: number, along: number, cosines: number): number {
  if (across === 0) return EARTH_RADIUS * Math.abs(along);
  const acrossSine = sine(across / 2);
  const alongSine = sine(along / 2);
  return 2 * EARTH_RADIUS * arcsine(Math.sqrt(alongSine * alongSine + cosines * acrossSine * acrossSine));
}

function angle(fromDegrees: number, toDegrees: number): number {
  return toDegrees * DEGREE - fromDegrees * DEGREE;
}

/** The degrees from a longitude to a range of them, in the shorter direction around the Earth. */
function longitudeGap(longitude: number, west: number, east: number): number {
  const direct = Math.max(west - longitude, longitude - east, 0);
  return Math.min(direct, 360 - Math.max(east - longitude, longitude - west));
}
