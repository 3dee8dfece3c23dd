/** The cluster as a picture: nodes in a circle, their election timers, and the messages between them. */

import { cut, type Line, plainText } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { Canvas } from '../../../terminal/canvas.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Selection } from '../../control/view-state.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { hasSlowTimer } from '../../model/election-timer.js';
import { type LinkState, linkMatrix } from '../../model/links.js';
import { signOf } from '../panels/link-lines.js';
import type { Theme } from '../theme.js';
import {
  arrowOf,
  drawArrow,
  drawLabel,
  drawLink,
  drawSign,
  LANE_OFFSET,
  type Lane,
  laneBetween,
} from './draw-message.js';
import { type Flight, flightAt } from './flight.js';
import { drawNode } from './node-face.js';
import { crossesNode, type Places, type Point, placesFor } from './places.js';

export interface Moment {
  /** By the clock of the observations. */
  readonly timeMs: number;
  /** Each message is shown for at least this long. */
  readonly visibleMs: number;
}

/** A node that does not answer shows that itself. */
const NO_PROBLEM: ReadonlySet<LinkState> = new Set<LinkState>(['ok', 'silent', 'unknown']);
/** The links of more nodes than this would hide the messages, so only those with a problem are drawn. */
const LINKED_NODES_MAX = 5;
const LEGEND_KEY_COLUMNS = 12;

/** Null if there is no room. `width` and `height` in characters. */
export function pictureLines(
  state: ClusterState,
  selection: Selection,
  moment: Moment,
  { glyphs }: Theme,
  { height, width }: { readonly width: number; readonly height: number },
): readonly Line[] | null {
  const { nodes } = state;
  const places = placesFor(nodes.length, width, height);
  if (places === null) return null;
  const canvas = new Canvas(width, height);
  drawLinks(canvas, state, places, glyphs);
  places.centres.forEach((centre, place) => {
    const node = nodes[place];
    if (node === undefined) return;
    const face = { state, node, selection, timeMs: moment.timeMs };
    drawNode(canvas, face, centre, places.radius, glyphs);
  });
  drawLegend(canvas, state, glyphs);
  drawMessages(canvas, state, places, flightsAt(state, moment), glyphs);
  return canvas.lines(glyphs);
}

/** The corners are the only places that no node takes. */
function drawLegend(canvas: Canvas, { nodes }: ClusterState, glyphs: Glyphs): void {
  const key = nodes.find(({ register }) => register !== undefined)?.register?.key;
  if (key === undefined) return;
  const rows = [
    `key ${cut(plainText(key), LEGEND_KEY_COLUMNS, glyphs.ellipsis)}`,
    `${glyphs.pointer}promised`,
    'accepted=value',
  ];
  rows.forEach((text, row) => {
    if (canvas.isFree(0, row, textWidth(text))) canvas.write(0, row, { text, dim: true });
  });
}

function drawMessages(
  canvas: Canvas,
  { nodes }: ClusterState,
  { centres, radius }: Places,
  flights: readonly Flight[],
  glyphs: Glyphs,
): void {
  const centreOf = (id: string): Point | undefined => centres[nodes.findIndex((node) => node.id === id)];
  const arrows = flights.flatMap((flight) => {
    const [from, to] = [centreOf(flight.sent.from), centreOf(flight.sent.to)];
    if (from === undefined || to === undefined) return [];
    return [drawArrow(canvas, flight, laneBetween(from, to, radius, LANE_OFFSET), glyphs)];
  });
  // In a fast cluster, the labels of heartbeats would hide all others.
  const isReadable = nodes.some((node) => hasSlowTimer(node));
  const labelled = arrows.filter(({ flight }) => isReadable || !flight.sent.isRepetition);
  for (const arrow of labelled) drawLabel(canvas, arrow);
}

/** A link that is not as it should be has a sign in the middle; one to a node that is down is not drawn. */
function drawLinks(canvas: Canvas, state: ClusterState, { centres, radius }: Places, glyphs: Glyphs): void {
  const matrix = linkMatrix(state);
  centres.forEach((from, row) => {
    for (const [column, to] of [...centres.entries()].slice(row + 1)) {
      const [there, back] = [matrix[row]?.[column]?.state ?? 'ok', matrix[column]?.[row]?.state ?? 'ok'];
      if (there === 'down' || back === 'down') continue;
      const isFine = NO_PROBLEM.has(there) && NO_PROBLEM.has(back);
      if (isFine && centres.length > LINKED_NODES_MAX) continue;
      const line = laneBetween(from, to, radius);
      if (!crossesNode({ centres, radius }, from, to)) drawLink(canvas, line);
      if (there === back) {
        if (!NO_PROBLEM.has(there)) drawSign(canvas, line, signOf(there, glyphs));
        continue;
      }
      drawDirection(canvas, laneBetween(from, to, radius, LANE_OFFSET), there, glyphs);
      drawDirection(canvas, laneBetween(to, from, radius, LANE_OFFSET), back, glyphs);
    }
  });
}

/** Shows a problem that concerns one direction, with an arrow. */
function drawDirection(canvas: Canvas, lane: Lane, state: LinkState, glyphs: Glyphs): void {
  if (NO_PROBLEM.has(state)) return;
  const sign = signOf(state, glyphs);
  drawSign(canvas, lane, { ...sign, text: sign.text + arrowOf(lane, glyphs) });
}

/** News comes first, so that its labels get the room. */
export function flightsAt(state: ClusterState, { timeMs, visibleMs }: Moment): readonly Flight[] {
  const flights = state.traffic.messages.flatMap((sent) => flightAt(sent, state, timeMs, visibleMs) ?? []);
  const rank = ({ sent }: Flight): number => (sent.isRepetition ? 1 : 0);
  return flights.sort((one, other) => rank(one) - rank(other));
}
