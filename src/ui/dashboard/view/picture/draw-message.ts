/** A message on its way: an arrow on the line between two nodes, with its label next to it and a trail behind it. */

import type { Colour } from '../../../../base/text/paint.js';
import type { Span } from '../../../../base/text/span.js';
import { type PeerMessage, peerMessageLabel } from '../../../../contracts/trace/peer-message.js';
import { type Canvas, DOTS_HIGH, DOTS_WIDE } from '../../../terminal/canvas.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Flight } from './flight.js';
import type { Point } from './places.js';

/** Each direction has a lane of its own, so that question and answer can pass each other. */
export const LANE_OFFSET = 3;
/** Between the outline of a node and the beginning of a line. */
const MARGIN = 2;
/** One dot in so many, where nothing is on its way. */
const SPARSE = 4;

export interface Lane {
  readonly start: Point;
  readonly end: Point;
}

/** From outline to outline; with an offset, so many dots to the right of the straight line. */
export function laneBetween(from: Point, to: Point, radius: number, offset = 0): Lane {
  const distance = Math.hypot(to.x - from.x, to.y - from.y);
  const [alongX, alongY] = [(to.x - from.x) / distance, (to.y - from.y) / distance];
  const at = (centre: Point, away: number): Point => ({
    x: centre.x + alongX * away - alongY * offset,
    y: centre.y + alongY * away + alongX * offset,
  });
  return { start: at(from, radius + MARGIN), end: at(to, -radius - MARGIN) };
}

export function drawLink(canvas: Canvas, { start, end }: Lane): void {
  drawDots(canvas, start, end, SPARSE, { dim: true });
}

/** In the middle of the lane. */
export function drawSign(canvas: Canvas, { start, end }: Lane, sign: Span): void {
  const [x, y] = [(start.x + end.x) / 2, (start.y + end.y) / 2];
  canvas.write(Math.floor(x / DOTS_WIDE), Math.floor(y / DOTS_HIGH), sign);
}

/** Where a message is drawn, for its label. */
export interface Arrow {
  readonly flight: Flight;
  readonly column: number;
  readonly row: number;
}

export function drawArrow(canvas: Canvas, flight: Flight, lane: Lane, glyphs: Glyphs): Arrow {
  const { start, end } = lane;
  const { isLost, progress } = flight;
  const at = { x: start.x + (end.x - start.x) * progress, y: start.y + (end.y - start.y) * progress };
  const look = lookOf(flight);
  drawDots(canvas, start, at, 2, look);
  const [column, row] = [Math.floor(at.x / DOTS_WIDE), Math.floor(at.y / DOTS_HIGH)];
  canvas.write(column, row, { ...look, text: isLost ? glyphs.crashed : arrowOf(lane, glyphs) });
  return { flight, column, row };
}

/** Left out if there is no room near the arrow. */
export function drawLabel(canvas: Canvas, { flight, column, row }: Arrow): void {
  const text = peerMessageLabel(flight.sent.message);
  const place = placeOfLabel(canvas, column, row, text.length);
  if (place !== null) canvas.write(place.column, place.row, { ...lookOf(flight), text });
}

/** The free place that is closest to the arrow, or null. */
function placeOfLabel(
  canvas: Canvas,
  arrowColumn: number,
  arrowRow: number,
  width: number,
): { readonly column: number; readonly row: number } | null {
  for (const rows of [0, -1, 1, -2, 2]) {
    for (const columns of [2, -1 - width, -Math.floor(width / 2)]) {
      const [column, row] = [arrowColumn + columns, arrowRow + rows];
      // With a blank on each side.
      if (canvas.isFree(column - 1, row, width + 2)) return { column, row };
    }
  }
  return null;
}

function drawDots(canvas: Canvas, start: Point, end: Point, pace: number, look: Omit<Span, 'text'>): void {
  const length = Math.hypot(end.x - start.x, end.y - start.y);
  for (let way = 0; way < length; way += pace) {
    const part = way / length;
    canvas.dot(start.x + (end.x - start.x) * part, start.y + (end.y - start.y) * part, look);
  }
}

export function arrowOf({ start, end }: Lane, { arrows }: Glyphs): string {
  const turn = Math.atan2(end.y - start.y, end.x - start.x) / (2 * Math.PI);
  return arrows[Math.round((turn + 1) * arrows.length) % arrows.length] ?? '';
}

const COLOURS: Readonly<Partial<Record<PeerMessage['type'], Colour>>> = {
  requestVote: 'magenta',
  appendEntries: 'cyan',
  appendEntriesResponse: 'cyan',
  installSnapshot: 'blue',
  installSnapshotResponse: 'blue',
  timeoutNow: 'magenta',
  prepare: 'magenta',
  promise: 'magenta',
  accept: 'cyan',
  accepted: 'green',
  rejected: 'red',
  chosen: 'green',
};

function lookOf({ isLost, sent: { isRepetition, message } }: Flight): Omit<Span, 'text'> {
  if (isLost) return { colour: 'red', bold: true };
  if (isRepetition) return { dim: true };
  if (message.type === 'requestVoteResponse')
    return { colour: message.granted ? 'green' : 'red', bold: true };
  return { colour: COLOURS[message.type], bold: message.type === 'requestVote' };
}
