/**
 * Draws a trace as text: two columns of times, then one lane for the client and one for each node. If the
 * lanes do not fit, the trace is printed as a list.
 */

import { SequenceDiagram } from '../../../base/text/sequence-diagram.js';
import { wrapWords } from '../../../base/text/text-width.js';
import type { PaintTone } from '../../../base/text/tones.js';
import type { ArrowRow, Diagram, DiagramRow } from './diagram.js';

export interface TextStyle {
  /** Columns of the screen; null if the output is not a screen and lines may have any length. */
  readonly width: number | null;
  readonly isUnicode: boolean;
  readonly paint: PaintTone;
  /** Print one line per item, with all details, instead of lanes. */
  readonly isList: boolean;
}

const TIME_WIDTH = 9;
/** Column of the first lane. */
const LANES_FROM = 2 * TIME_WIDTH + 2;
/** Room for text next to the last lane. */
const MARGIN_WIDTH = 18;
const LANE_WIDTH_MIN = 13;
const DECIMALS = 3;
/** Width of lanes if the output is not a screen. */
const WIDTH_WITHOUT_SCREEN = 80;
/** Minimum width of the text next to times and nodes, even on a narrow screen. */
const LIST_TEXT_WIDTH_MIN = 20;

/** Ends with a line break. */
export function formatTrace({ caption, lanes, rows }: Diagram, style: TextStyle): string {
  const diagram = new SequenceDiagram(
    { lanes: lanes.map(({ id }) => id), indent: LANES_FROM, margin: MARGIN_WIDTH },
    { ...style, width: style.width ?? WIDTH_WITHOUT_SCREEN },
  );
  const titles = lanes.map(({ title }) => title);
  const lines =
    diagram.laneWidth >= LANE_WIDTH_MIN && !style.isList
      ? [
          diagram.header(' ms: sent received', titles),
          ...rows.flatMap((row) => [...diagram.draw(timesOf(row), row), ...carriedLines(row, diagram)]),
        ]
      : listLines(rows, style);
  const heading = caption === undefined ? [] : wrapWords(caption, style.width ?? WIDTH_WITHOUT_SCREEN);
  return [...heading, ...lines].map((line) => `${line}\n`).join('');
}

/** A value does not fit on an arrow, so it stands below. */
function carriedLines(row: DiagramRow, diagram: SequenceDiagram): readonly string[] {
  if (row.type === 'note' || row.carried === undefined) return [];
  const label = `(this promise says: ${row.from} has ${row.carried})`;
  return diagram.draw('', { type: 'divider', label, tone: 'change' });
}

function listLines(rows: readonly DiagramRow[], { isUnicode, paint, width }: TextStyle): readonly string[] {
  const to = isUnicode ? '→' : '->';
  const places = rows.map((row) => (row.type === 'note' ? row.lane : `${row.from} ${to} ${row.to}`));
  const placeWidth = Math.max(...places.map((place) => place.length));
  const from = LANES_FROM + placeWidth + 2;
  const room = width === null ? Number.POSITIVE_INFINITY : Math.max(LIST_TEXT_WIDTH_MIN, width - from);
  return rows.flatMap((row, position) => {
    const detail = row.detail === null ? '' : `: ${row.detail}`;
    const arrival = row.type === 'note' ? '' : arrivalText(row);
    const start = paint('quiet', `${timesOf(row).padEnd(LANES_FROM)}${places[position]}`.padEnd(from));
    return wrapWords(`${row.label}${arrival}${detail}`, room).map(
      (text, line) => (line === 0 ? start : ' '.repeat(from)) + paint(row.tone, text),
    );
  });
}

function arrivalText({ arrival }: ArrowRow): string {
  if (arrival === 'notSent') return ' (not sent: no connection)';
  if (arrival === 'lost') return ' (did not arrive)';
  return arrival === 'unknown' ? ' (unknown whether it arrived)' : '';
}

function timesOf(row: DiagramRow): string {
  if (row.type === 'note') return timeText(row.atMs);
  return timeText(row.isSentKnown ? row.atMs : null) + timeText(row.arrivedMs);
}

function timeText(ms: number | null): string {
  return (ms === null ? '-' : ms.toFixed(DECIMALS)).padStart(TIME_WIDTH);
}
