/** Where the circles are drawn: the first one at the top, and the others clockwise. */
import { DOTS_HIGH, DOTS_WIDE } from '../../../terminal/canvas.js';

/** In dots. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Of the box around a circle, in characters. */
export interface Shape {
  readonly columns: number;
  readonly rows: number;
}

export interface Places {
  readonly centres: readonly Point[];
  readonly shape: Shape;
}

const SMALL_ROWS = 5;
const SHAPES: readonly Shape[] = [
  { columns: 21, rows: 9 },
  { columns: 17, rows: 7 },
  { columns: 13, rows: SMALL_ROWS },
];
/** The words of an acceptor are longer, so its circle gets as many of these columns more as there is room for. */
const WIDENINGS = [8, 6, 4, 2, 0];
/** An ellipse has 2. More makes the corners fuller, so that words fit into the first and last rows too. */
const FULLNESS = 3;
/** The ways between more nodes than these cross each other wherever the circles are. */
const NODES_MAX = 5;
/** In dots, between two outlines. The ways of more than three nodes cross, so their labels need more room. */
const GAP = { few: 20, many: 32 };
/** A larger circle is only worth it if the gaps grow too, by so many dots for each row. */
const GAP_PER_ROW = 6;
/** In dots, between the middle of a way and a node that it passes. */
const CLEARANCE = 6;

/**
 * `width` and `height` in characters. Null if the circles would leave too little room for messages. With `wordColumns`, the circles
 * are those of acceptors, and have at least so many columns for words.
 */
export function placesFor(
  nodes: number,
  width: number,
  height: number,
  wordColumns: number | null = null,
): Places | null {
  if (nodes > NODES_MAX) return null;
  const gap = nodes > 3 ? GAP.many : GAP.few;
  const fitting = SHAPES.flatMap(({ columns, rows }) =>
    (wordColumns === null ? [0] : WIDENINGS).map((more) => ({ columns: columns + more, rows })),
  )
    .filter(
      (shape) => shape.columns <= width && shape.rows <= height && innerColumns(shape) >= (wordColumns ?? 0),
    )
    .map((shape) => ({ shape, centres: centresOf(nodes, width, height, shape) }))
    .find((places) => hasFreeWays(places, gap + (places.shape.rows - SMALL_ROWS) * GAP_PER_ROW));
  return fitting ?? null;
}

/** The outline of a larger circle comes nearer to its first and last words. */
export function innerColumns({ columns, rows }: Shape): number {
  return columns - (rows > SMALL_ROWS ? 4 : 2);
}

/** Half the width and the height of a circle, in dots. */
function radiiOf({ columns, rows }: Shape): Point {
  return { x: (columns * DOTS_WIDE - 1) / 2, y: (rows * DOTS_HIGH - 3) / 2 };
}

/** Whether the point is within `margin` dots of the circle around `centre`. */
export function isNear(point: Point, centre: Point, shape: Shape, margin: number): boolean {
  const { x, y } = radiiOf(shape);
  const [across, down] = [(point.x - centre.x) / (x + margin), (point.y - centre.y) / (y + margin)];
  return Math.abs(across) ** FULLNESS + Math.abs(down) ** FULLNESS <= 1;
}

/** The dots of the outline around `centre`. */
export function outlineOf(centre: Point, shape: Shape): readonly Point[] {
  const { x, y } = radiiOf(shape);
  const steps = Math.ceil(3 * Math.PI * x);
  return Array.from({ length: steps }, (_, step) => {
    const angle = (2 * Math.PI * step) / steps;
    const [across, down] = [Math.cos(angle), Math.sin(angle)];
    const length = (Math.abs(across) ** FULLNESS + Math.abs(down) ** FULLNESS) ** (1 / FULLNESS);
    return { x: centre.x + (x * across) / length, y: centre.y + (y * down) / length };
  });
}

/** Dot by dot from outline to outline, `offset` dots to the right of the straight line. */
export function wayBetween(from: Point, to: Point, shape: Shape, offset = 0): readonly Point[] {
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  const [alongX, alongY] = [(to.x - from.x) / distance, (to.y - from.y) / distance];
  return Array.from({ length: Math.floor(distance) }, (_, step) => ({
    x: from.x + alongX * step - alongY * offset,
    y: from.y + alongY * step + alongX * offset,
  })).filter((point) => !isNear(point, from, shape, 0) && !isNear(point, to, shape, 0));
}

function hasFreeWays({ centres, shape }: Places, gap: number): boolean {
  return centres.every((from, place) =>
    centres.slice(place + 1).every((to) => {
      const way = wayBetween(from, to, shape);
      const others = centres.filter((centre) => centre !== from && centre !== to);
      const isInTheWay = (other: Point): boolean => way.some((dot) => isNear(dot, other, shape, CLEARANCE));
      return way.length >= gap && !others.some(isInTheWay);
    }),
  );
}

/** Each centre is the middle of a character, so that all circles look alike. */
function centresOf(nodes: number, width: number, height: number, { columns, rows }: Shape): readonly Point[] {
  const angles = Array.from({ length: nodes }, (_, place) => (2 * Math.PI * place) / nodes);
  // The outermost nodes touch the edges.
  const widest = Math.max(0.5, ...angles.map(Math.sin));
  const lowest = Math.max(1, ...angles.map((angle) => 1 - Math.cos(angle)));
  return angles.map((angle) => {
    const column = Math.round(((width - columns) * (1 + Math.sin(angle) / widest)) / 2);
    const row = Math.round(((height - rows) * (1 - Math.cos(angle))) / lowest);
    return { x: (column + columns / 2) * DOTS_WIDE, y: (row + rows / 2) * DOTS_HIGH };
  });
}
