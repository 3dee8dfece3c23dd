/** The picture of many nodes, or in little room: a box for each node, one below the other, with its lane beside it. */

import { BLANK, type Line, padded, type Span, widthOf } from '../../../../base/text/span.js';
import { padText, textWidth } from '../../../../base/text/text-width.js';
import type { Glyphs } from '../../../terminal/glyphs.js';
import type { PictureNode } from '../../model/picture.js';
import { LANE_COLUMNS_MIN, lanesOf } from './lanes.js';
import type { Scene } from './looks.js';
import {
  type Face,
  type Fact,
  faceOf,
  outlineLook,
  SHORTEST,
  spanOf,
  textOf,
  wordingFor,
} from './node-face.js';

/** A box with lines above and below. With fewer rows for each node, brackets are its outline. */
const BOX_ROWS = 3;
/** The boxes give way until the lanes have this share of the width. */
const LANE_SHARE_MIN = 0.45;
const ROLE_COLUMNS = 'candidate'.length;

interface Column {
  /** Says what the column shows, where its words do not. */
  readonly title: string;
  readonly facts: readonly (Fact | undefined)[];
  readonly width: number;
}

/** Null if there is not even a row for each node. */
export function boxLines(
  scene: Scene,
  { height, width }: { readonly width: number; readonly height: number },
): readonly Line[] | null {
  const { glyphs, nodes } = scene;
  const rows = Math.min(BOX_ROWS, Math.floor(height / nodes.length));
  const faces = nodes.map((node) => faceOf(node, scene));
  const columns = columnsOf(faces, width - Math.max(LANE_COLUMNS_MIN, Math.floor(width * LANE_SHARE_MIN)));
  const laneWidth = width - boxWidthOf(columns);
  if (rows < 1 || laneWidth < LANE_COLUMNS_MIN) return null;
  const remarks = nodes.map((node, place) => remarksOn(node, faces[place] as Face, columns.length > 1));
  const lanes = lanesOf(scene, remarks, rows, laneWidth);
  const title = titleOf(columns, scene.keyText);
  const lines = nodes.flatMap((node, place) => {
    const face = columns.flatMap(({ facts, title: named, width: room }, at): Line => {
      const fact = facts[place];
      const wording = named === '' ? wordingFor([fact], room) : SHORTEST;
      const span = fact === undefined ? { text: '' } : spanOf(fact, wording, room, glyphs);
      return [{ text: at === 0 ? '' : ' ' }, padded(span, room, glyphs.ellipsis)];
    });
    const [first = [], second = [], third = []] = lanes[place] ?? [];
    const lane = rows === BOX_ROWS ? [third, first, second] : [first, second];
    // Without a row of its own, the title stands in the first outline.
    const inset = place === 0 && rows * nodes.length === height ? title : '';
    return outlined(node, face, inset, rows, glyphs).map((line, row) => [...line, ...(lane[row] ?? [])]);
  });
  const all = lines.length < height ? [[{ text: ` ${title}`, dim: true }], ...lines] : lines;
  return Array.from({ length: height }, (_, row) => all[row] ?? BLANK);
}

/** What has no column goes into the lane. Cut links already say there that a node is isolated. */
function remarksOn({ isAlive, problem }: PictureNode, face: Face, hasRoles: boolean): readonly Fact[] {
  const isTold = isAlive ? problem === 'isolated' : hasRoles;
  return [face.votes, isTold ? undefined : face.problem].filter((fact) => fact !== undefined);
}

function outlined(
  node: PictureNode,
  face: Line,
  title: string,
  rows: number,
  glyphs: Glyphs,
): readonly Line[] {
  const inner = widthOf(face);
  const drawn = (text: string): string => (node.isAlive ? text : ' '.repeat(text.length));
  const side = (text: string): Span => ({ ...outlineLook(node), text: drawn(text) });
  if (rows < BOX_ROWS)
    return [[side('['), ...face, side(']')], [{ text: ' '.repeat(inner + 2) }]].slice(0, rows);
  const [topLeft = '', topRight = '', bottomLeft = '', bottomRight = ''] = glyphs.box;
  const top = padText(title, inner).replaceAll(/ {2,}| $/g, (gap) => drawn(glyphs.rule.repeat(gap.length)));
  return [
    [side(topLeft), { ...outlineLook(node), text: top }, side(topRight)],
    [side(glyphs.stem), ...face, side(glyphs.stem)],
    [side(bottomLeft + glyphs.rule.repeat(inner) + bottomRight)],
  ];
}

/** As many as fit into `width` with an outline, the most important first. */
function columnsOf(faces: readonly Face[], width: number): readonly Column[] {
  const column = (
    title: string,
    factOf: (face: Face) => Fact | undefined,
    least = title.length,
  ): Column[] => {
    const facts = faces.map(factOf);
    const widths = facts.flatMap((fact) => (fact === undefined ? [] : textWidth(textOf(fact, SHORTEST))));
    return widths.length === 0 ? [] : [{ title, facts, width: Math.max(least, ...widths) }];
  };
  const columns = [
    ...column('', ({ name }) => name),
    ...column('', ({ problem, role }) => role ?? problem, ROLE_COLUMNS),
    ...column('', ({ term }) => term),
    ...column('timer', ({ timer }) => timer),
    ...column('promised', ({ promised }) => promised),
    ...column('accepted', ({ accepted }) => accepted),
  ];
  while (columns.length > 1 && boxWidthOf(columns) > width) {
    const last = columns.pop() as Column;
    const left = width - boxWidthOf(columns) - 1;
    // A value that is cut off still tells its ballot.
    if (last.title === 'accepted' && left >= last.title.length) columns.push({ ...last, width: left });
  }
  return columns;
}

function boxWidthOf(columns: readonly Column[]): number {
  return columns.reduce((sum, { width }) => sum + width + 1, 1);
}

/** The key stands above the names and roles, which need no title. */
function titleOf(columns: readonly Column[], keyText: string | null): string {
  const titles = columns.map(({ title, width }) => title.padEnd(width)).join(' ');
  const key = titles.includes('promised') ? (keyText ?? '') : '';
  return key + titles.slice(textWidth(key));
}
