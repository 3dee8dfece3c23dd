/** Distances on the Earth, in meters, and the area of a search. The order of the operations decides the last digit, and is that of Redis. */
import type { Edges, Position } from './grid.js';
import { arcsine, cosine, sine } from './trigonometry.js';

export const EARTH_RADIUS = 6372797.560856;
export const DEGREE = Math.PI / 180;
/** Bounds of distances are widened by this factor, which is more than any error of rounding. */
const MARGIN = 1 + 1e-7;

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

  /** The width of a box is measured at `latitude`. Each distance is divided by `margin`. */
  private distanceWithin(across: number, along: number, latitude: number, margin: number): number | null {
    const { halfHeight, halfWidth, isBox, radius } = this.shape;
    if (arc(0, along, 1) / (isBox ? margin : MARGIN) > halfHeight) return null;
    const ownCosine = cosine(latitude * DEGREE);
    if (isBox && arc(across, 0, ownCosine * ownCosine) / margin > halfWidth) return null;
    const distance = arc(across, along, this.centerCosine * ownCosine) / margin;
    return isBox || distance <= radius ? distance : null;
  }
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
