/** Decides which panels of the overview fit: nodes first, then logs, the timeline and links, or the picture. */
import { BALLOT_ROWS_MIN } from './ballot-lines.js';
import { compactLinksWidth } from './link-lines.js';

export interface OverviewLayout {
  /** Whether there is an empty line between panels. */
  readonly isSpaced: boolean;
  readonly hasLanes: boolean;
  readonly hasLinks: boolean;
  /** The size of the picture to the left of logs and timeline; null if it does not fit. It shows the links, too. */
  readonly picture: { readonly width: number; readonly height: number } | null;
}

const TIMELINE_ROWS_MIN = 3;
/** The timeline gives way to the logs of so many nodes. Those of more would always hide it on a screen of 24 rows. */
const LANES_FIRST_NODES_MAX = 5;
const TIMELINE_COLUMNS_MIN = 56;
/** Most sentences of the timeline fit, with their time. */
const SENTENCE_COLUMNS = 70;
const PICTURE_COLUMNS_MIN = 50;
const PICTURE_ROWS_MIN = 18;

/** `rows` and `columns` of the view, without header and footer. */
export function overviewLayout(rows: number, columns: number, nodes: number): OverviewLayout {
  const table = nodes + 1;
  const timeline = TIMELINE_ROWS_MIN + 1;
  const hasLanes = rows >= 2 * table + (nodes > LANES_FIRST_NODES_MAX ? timeline : 0);
  const panels = table * (hasLanes ? 2 : 1);
  const gaps = hasLanes ? 2 : 1;
  const hasMatrix = columns >= compactLinksWidth(nodes) + TIMELINE_COLUMNS_MIN && rows - panels >= table;
  const bottom = Math.max(timeline, hasMatrix ? table : 0);
  const isSpaced = rows >= panels + gaps + bottom;
  const picture = pictureSize(rows - table - 1, columns, nodes);
  return { isSpaced, hasLanes, hasLinks: hasMatrix && picture === null, picture };
}

/** The table of ballots needs so many columns for whole words and sentences. */
const BALLOT_COLUMNS_MIN = 80;
/** It takes up to so many rows before the timeline gets more than one, and then this share of the rest. */
export const BALLOT_ROWS = 11;
const BALLOT_SHARE = 0.45;

/** Under Paxos, the table of ballots takes the place of the logs. It tells which nodes are cut off, so the links stay out. */
export function ballotsLayout(rows: number, columns: number, nodes: number): OverviewLayout {
  const room = rows - nodes - 1;
  const picture = pictureSize(room - 1, columns, nodes, BALLOT_COLUMNS_MIN + 1);
  return { isSpaced: room >= PICTURE_ROWS_MIN, hasLanes: true, hasLinks: false, picture };
}

/** `room`: the rows that it shares with the timeline, in which the results of actions appear. */
export function ballotRowsIn(room: number): number {
  if (room <= BALLOT_ROWS_MIN) return 0;
  return Math.min(room - 1, BALLOT_ROWS + Math.max(0, Math.floor((room - BALLOT_ROWS) * BALLOT_SHARE)));
}

/** At most half of the width. `height`: below the table of nodes. */
function pictureSize(
  height: number,
  columns: number,
  nodes: number,
  textColumns = SENTENCE_COLUMNS,
): OverviewLayout['picture'] {
  const width = Math.min(Math.floor(columns / 2), columns - textColumns);
  const fits = height >= Math.max(PICTURE_ROWS_MIN, nodes) && width >= PICTURE_COLUMNS_MIN;
  return fits ? { width, height } : null;
}
