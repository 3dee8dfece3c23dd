/** Where nodes are drawn: in a circle, the first one at the top, clockwise. */
import { DOTS_HIGH, DOTS_WIDE } from '../../../terminal/canvas.js';

/** In dots. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Places {
  /** The middle of each node. */
  readonly centres: readonly Point[];
  /** Of the circle around a node, in dots; each circle is `2 * radius + 1` dots wide and high. */
  readonly radius: number;
}

/** Of circles of 9, 7 and 5 rows. */
const RADII = [17, 13, 9] as const;
/** Between two circles there is room for a message and its label. */
const GAP = 10;

/** `width` and `height` in characters. Null if the nodes do not fit. */
export function placesFor(nodes: number, width: number, height: number): Places | null {
  const fitting = RADII.flatMap((radius): readonly Places[] => {
    const centres = centresOf(nodes, width * DOTS_WIDE, height * DOTS_HIGH, radius);
    return centres !== null && nearest(centres) >= 2 * radius + GAP ? [{ centres, radius }] : [];
  });
  const hasFreeLinks = (places: Places): boolean =>
    places.centres.every((from) => places.centres.every((to) => !crossesNode(places, from, to)));
  return fitting.find(hasFreeLinks) ?? fitting[0] ?? null;
}

/** Whether the straight line between two of the centres touches a third node. */
export function crossesNode({ centres, radius }: Places, from: Point, to: Point): boolean {
  const [across, down] = [to.x - from.x, to.y - from.y];
  return centres.some(({ x, y }) => {
    const share = ((x - from.x) * across + (y - from.y) * down) / (across ** 2 + down ** 2);
    if (!(share > 0 && share < 1)) return false;
    return Math.hypot(from.x + share * across - x, from.y + share * down - y) <= radius + DOTS_HIGH / 2;
  });
}

function centresOf(nodes: number, width: number, height: number, radius: number): readonly Point[] | null {
  const across = (width - 1) / 2 - radius;
  const down = (height - 1) / 2 - radius;
  if (across < 0 || down < 0) return null;
  const angles = Array.from({ length: nodes }, (_, place) => (2 * Math.PI * place) / nodes - Math.PI / 2);
  // With an odd number of nodes the lowest are above the lowest point of the circle.
  const lowest = Math.max(...angles.map(Math.sin));
  const stretch = nodes === 1 ? 0 : (2 * down) / (1 + lowest);
  return angles.map((angle) => ({
    x: Math.round(across + radius + across * Math.cos(angle)),
    y: Math.round(radius + (Math.sin(angle) + 1) * stretch),
  }));
}

function nearest(centres: readonly Point[]): number {
  const distances = centres.flatMap((one, place) =>
    centres.slice(place + 1).map((other) => Math.hypot(one.x - other.x, one.y - other.y)),
  );
  return Math.min(...distances, Number.POSITIVE_INFINITY);
}
