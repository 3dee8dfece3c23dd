/** The bar of an operation. Its shape shows the outcome, so that colours are not needed. */
import { type DrawnOperation, OUTCOMES } from '../../picture.js';
import type { Frame } from './track.js';

export const LANE_PX = 18;

/** Top and height of a bar within its lane. */
const SHAPES = {
  acknowledged: { top: 4, height: 11 },
  refused: { top: 12, height: 3 },
  unknown: { top: 1, height: 16 },
} as const;

/** A wider bar fades after its start, so that one long operation does not look like many short ones. */
const EDGE_PX = 2;
/** The least width of what a reader looks for. */
const CONTRADICTING_PX = 4;
const BODY_OPACITY = 0.4;
const PADDING_PX = 5;
/** No command is shorter. */
const LABEL_PX = 30;

/** A long bar contains the command, if there is room for it. */
export function drawBar(
  { colours, pen, scale }: Frame,
  operation: DrawnOperation,
  isContradicting: boolean,
): void {
  const [lane, , invokedMs, tookMs, outcome, command, response] = operation;
  const name = OUTCOMES[outcome] ?? 'unknown';
  const { height, top } = SHAPES[name];
  const x = scale.xOf(invokedMs);
  const width = Math.max(isContradicting ? CONTRADICTING_PX : 1, tookMs * scale.pixelsPerMs);
  const y = lane * LANE_PX + top;
  pen.fillStyle = colours[isContradicting ? 'violation' : name];
  const edge = isContradicting ? CONTRADICTING_PX : EDGE_PX;
  pen.fillRect(x, y, Math.min(width, edge), height);
  if (width <= edge) return;
  pen.globalAlpha = BODY_OPACITY;
  pen.fillRect(x + edge, y, width - edge, height);
  pen.globalAlpha = 1;
  const left = Math.max(x, scale.left) + PADDING_PX;
  const room = Math.min(x + width, scale.right) - left - PADDING_PX;
  if (room < LABEL_PX) return;
  const label = [`${command} → ${response}`, command].find((text) => pen.measureText(text).width <= room);
  if (label === undefined) return;
  pen.fillStyle = colours.ink;
  pen.fillText(label, left, (lane + 1) * LANE_PX - 5);
}

/** A frame around the bar. */
export function frameBar(
  { pen, scale }: Frame,
  [lane, , invokedMs, tookMs]: DrawnOperation,
  colour: string,
  lineWidth: number,
): void {
  const width = Math.max(tookMs * scale.pixelsPerMs, CONTRADICTING_PX);
  pen.strokeStyle = colour;
  pen.lineWidth = lineWidth;
  pen.strokeRect(scale.xOf(invokedMs) - 2, lane * LANE_PX + 1.5, width + 4, LANE_PX - 2);
}
