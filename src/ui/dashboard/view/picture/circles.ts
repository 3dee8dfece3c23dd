/** The picture of few nodes: a circle for each, a solid arrow for the messages on a link, and dots for a faulty link. */

import type { Line, Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { Canvas, DOTS_HIGH, DOTS_WIDE } from '../../../terminal/canvas.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { Arrow, PictureNode } from '../../model/picture.js';
import { type Cell, LabelRoom } from './label-room.js';
import { arrowLabels, arrowLook, isMutual, linkLabel, type Scene } from './looks.js';
import { type Face, type Fact, faceOf, LABELLED, outlineLook, spanOf, wordingFor } from './node-face.js';
import {
  innerColumns,
  isNear,
  outlineOf,
  type Places,
  type Point,
  type Shape,
  wayBetween,
} from './places.js';

/** Each direction has a way of its own, so that question and answer can pass each other. */
const WAY_OFFSET = 4;
/** A faulty link has one dot in so many. */
const SPARSE = 3;
/** An arrow that has just left covers this share of its way, so that its direction shows at once. */
const START_SHARE = 0.35;
/** A label stays at this share of the way while its arrow grows, since moving words cannot be read. */
const LABEL_SHARE = 0.5;

/** From top to bottom. */
const PARTS = ['name', 'problem', 'role', 'term', 'votes', 'timer', 'promised', 'accepted'] as const;

interface Sheet {
  readonly canvas: Canvas;
  readonly room: LabelRoom;
  readonly scene: Scene;
  /** The dots from one node to another that are clear of all nodes. */
  way(from: string, to: string, offset: number): readonly Point[];
}

export function circleLines(
  scene: Scene,
  { centres, shape }: Places,
  { height, width }: { readonly width: number; readonly height: number },
): readonly Line[] {
  const canvas = new Canvas(width, height);
  const room = new LabelRoom(canvas);
  const centreOf = (id: string): Point => centres[scene.nodes.findIndex((node) => node.id === id)] as Point;
  const way: Sheet['way'] = (from, to, offset) =>
    wayBetween(centreOf(from), centreOf(to), shape, offset).filter((dot) => !room.isClosed(cellOf(dot)));
  const sheet = { canvas, room, scene, way };
  for (const node of scene.nodes) drawOutline(sheet, node, centreOf(node.id), shape);
  drawFaces(sheet, centres, shape);
  if (scene.keyText !== null) room.writeAt({ column: 0, row: 0 }, { text: scene.keyText, dim: true });
  const linkLabels = drawLinks(sheet);
  const labels = scene.arrows.map((arrow) => drawArrow(sheet, arrow));
  for (const { near, spans } of [...labels, ...linkLabels]) room.writeNear(near, spans);
  return canvas.lines(scene.glyphs);
}

interface Label {
  readonly near: Point;
  readonly spans: readonly Span[];
}

function cellOf({ x, y }: Point): Cell {
  return { column: Math.floor(x / DOTS_WIDE), row: Math.floor(y / DOTS_HIGH) };
}

function dotAt(way: readonly Point[], share: number): Point {
  return way[Math.round((way.length - 1) * share)] as Point;
}

/** The place of a node stays free while it has no outline, too. */
function drawOutline({ canvas, room }: Sheet, node: PictureNode, centre: Point, shape: Shape): void {
  for (let down = -(shape.rows - 1) / 2; down < shape.rows / 2; down += 1)
    for (let across = -(shape.columns - 1) / 2; across < shape.columns / 2; across += 1) {
      const point = { x: centre.x + across * DOTS_WIDE, y: centre.y + down * DOTS_HIGH };
      if (isNear(point, centre, shape, 0)) room.close(cellOf(point));
    }
  const look = outlineLook(node);
  for (const dot of outlineOf(centre, shape)) {
    if (node.isAlive) canvas.dot(dot.x, dot.y, look);
    room.close(cellOf(dot));
  }
}

function drawFaces({ canvas, scene }: Sheet, centres: readonly Point[], shape: Shape): void {
  const faces = scene.nodes.map((node) => withinRows(faceOf(node, scene), shape.rows - 2));
  const width = innerColumns(shape);
  faces.forEach((face, place) => {
    const middle = cellOf(centres[place] as Point);
    const parts = PARTS.filter((part) => face[part] !== undefined);
    parts.forEach((part, row) => {
      const isRegister = part === 'promised' || part === 'accepted';
      const alike = isRegister ? faces : [face];
      const wording = wordingFor(
        alike.map((one) => one[part]),
        width,
      );
      const span = spanOf(
        face[part] as Fact,
        isRegister ? Math.min(wording, LABELLED) : wording,
        width,
        scene.glyphs,
      );
      const column = middle.column - Math.floor(textWidth(span.text) / 2);
      canvas.write(column, middle.row + row - Math.floor(parts.length / 2), span);
    });
  });
}

/** If there are too few rows, the term joins the name, and the last parts give way. A register matters more than a role. */
function withinRows(face: Face, rows: number): Face {
  if (Object.keys(face).length <= rows) return face;
  const { name, term, ...rest } = face;
  const texts = term === undefined ? name.texts : [`${name.texts[0]} ${term.texts.at(-1)}`, ...name.texts];
  const kept = Object.entries(rest).filter(([part]) => part !== 'role' || face.promised === undefined);
  return { name: { ...name, texts }, ...Object.fromEntries(kept.slice(0, rows - 1)) };
}

function drawLinks({ canvas, room, scene, way }: Sheet): readonly Label[] {
  const { glyphs, links, nodes } = scene;
  const placeOf = (id: string): number => nodes.findIndex((node) => node.id === id);
  return links.flatMap((link) => {
    const { from, to } = link;
    const isBothWays = isMutual(link, links);
    if (isBothWays && placeOf(from) > placeOf(to)) return [];
    const dots = way(from, to, 0);
    const label = linkLabel(link, glyphs);
    for (const { x, y } of dots.filter((_, step) => step % SPARSE === 0))
      canvas.dot(x, y, { colour: label.colour });
    for (const dot of dots) room.spare(cellOf(dot));
    const texts = isBothWays ? [label.text] : [`${label.text} ${from} to ${to}`, `${label.text} to ${to}`];
    return { near: dotAt(dots, 1 / 2), spans: texts.map((text) => ({ ...label, text })) };
  });
}

function drawArrow({ canvas, room, scene, way }: Sheet, arrow: Arrow): Label {
  const { first, from, to } = arrow;
  const dots = way(from, to, WAY_OFFSET);
  const share = START_SHARE + (1 - START_SHARE) * first.progress;
  const look = arrowLook(arrow);
  for (const { x, y } of dots.slice(0, Math.round((dots.length - 1) * share))) canvas.dot(x, y, look);
  for (const dot of dots) room.spare(cellOf(dot));
  const head = cellOf(dotAt(dots, share));
  const text = first.isLost ? scene.glyphs.crashed : headOf(dotAt(dots, 0), dotAt(dots, 1), scene.glyphs);
  canvas.write(head.column, head.row, { ...look, bold: true, text });
  room.spare(head, true);
  const [own, middle] = [dotAt(dots, LABEL_SHARE), dotAt(way(from, to, 0), LABEL_SHARE)];
  // The label keeps to the side of its own direction.
  return { near: { x: 2 * own.x - middle.x, y: 2 * own.y - middle.y }, spans: arrowLabels(arrow, scene) };
}

function headOf(start: Point, end: Point, { arrows }: Glyphs): string {
  const turn = 1 + Math.atan2(end.y - start.y, end.x - start.x) / (2 * Math.PI);
  return arrows[Math.round(turn * arrows.length) % arrows.length] ?? '';
}
