/**
 * The logs as lanes. Each entry is the letter of its term: A for term 1, B for term 2 and so on. Uppercase
 * entries are committed, lowercase entries are not; applied entries are highlighted.
 */

import { formatNumber } from '../../../../base/text/count.js';
import type { Colour } from '../../../../base/text/paint.js';
import { BLANK, type Line, merged, type Span, spread, widthOf } from '../../../../base/text/span.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { type Cell, entryIn, type Lane, lacksEntry, logLanes, type OwnEntry } from '../../model/log-lanes.js';
import type { Theme } from '../theme.js';
import { figureText } from './figure-text.js';

const LETTERS = 26;
const TERM_COLOURS: readonly Colour[] = ['cyan', 'magenta', 'green', 'yellow', 'blue', 'red'];
const RULER_STEP = 10;

/** A ruler first, then one line per node; `withMarkers` adds a line with its commit and applied indexes. */
export function laneLines(
  state: ClusterState,
  selected: string,
  theme: Theme,
  width: number,
  withMarkers: boolean,
  written: OwnEntry | null = null,
): readonly Line[] {
  const own = entryIn(state, written);
  const noteColumns = laneNoteColumns(width);
  const { firstIndex, lanes } = logLanes(state, Math.max(1, width - LANE_NAME_COLUMNS - noteColumns));
  const columns = Math.max(...lanes.map((lane) => lane.cells.length), 0);
  const rows = lanes.flatMap((lane): readonly Line[] => {
    const line = laneLine(lane, selected, theme, noteColumns === 0 ? null : width, own);
    return withMarkers ? [line, markerLine(lane, firstIndex, theme, width)] : [line];
  });
  const labels =
    own === null
      ? [ruler(firstIndex, columns)]
      : markedRuler(own, firstIndex, theme, width - LANE_NAME_COLUMNS);
  const title: Line = [{ text: 'LOG'.padEnd(LANE_NAME_COLUMNS), dim: true }, ...labels];
  // The view that has room for markers has a whole legend.
  return [withMarkers ? title : withLegend(title, lanes, width), ...rows];
}

/** Explains the letters by the first and the last one in sight, in as many words as fit beside the ruler. */
function withLegend(title: Line, lanes: readonly Lane[], width: number): Line {
  const terms = lanes.flatMap(({ cells }) =>
    cells.flatMap((cell) => ('term' in cell ? (cell.term ?? []) : [])),
  );
  if (terms.length === 0) return title;
  const newest = Math.max(...terms);
  const examples = [...new Set([Math.min(...terms), newest])].map(
    (term) => `${letterOf(term)} = term ${term}`,
  );
  const text = [
    `one letter per entry: ${examples.join(', ')}`,
    `${letterOf(newest)} = entry of term ${newest}`,
    ...examples.slice(-1),
  ].find(({ length }) => widthOf(title) + length < width);
  return text === undefined ? title : spread(title, [{ text, dim: true }], width);
}

/** Points at the column of the user's write, or to the left once later entries have pushed it out of sight. */
function markedRuler({ index }: OwnEntry, firstIndex: number, { glyphs }: Theme, width: number): Line {
  const column = index - firstIndex;
  const name = `your write (${formatNumber(index)})`;
  const sign = column < 0 ? glyphs.arrows[4] : glyphs.ownEntry;
  const fitsOnTheRight = column + name.length + 2 <= width || column <= name.length;
  const start = Math.max(0, fitsOnTheRight ? column : column - name.length - 1);
  return [
    { text: ruler(firstIndex, start - 1).text.padEnd(start), dim: true },
    { text: fitsOnTheRight ? `${sign} ${name}` : `${name} ${sign}`, bold: true, colour: 'cyan' },
  ];
}

function laneLine(
  lane: Lane,
  selected: string,
  theme: Theme,
  width: number | null,
  own: OwnEntry | null,
): Line {
  const name = laneName(lane.node, selected, lane.isPast, theme);
  const line: Line = [name, ...merged(lane.cells.map((cell) => cellSpan(cell, lane, theme)))];
  return width === null ? line : spread(line, [noteOf(lane, own)], width);
}

/** The end of the log, or what the lane cannot show. */
function noteOf({ report, missing, isPast, cells }: Lane, own: OwnEntry | null): Span {
  if (report === null) return { text: 'no report yet', dim: true };
  if (report.unknown?.includes('lastLogIndex')) return { text: 'unknown', dim: true };
  if (missing > cells.length) return { text: `lag ${formatNumber(missing)}`, colour: 'yellow' };
  if (own !== null && lacksEntry(report, own))
    return { text: 'lacks your write', colour: 'yellow', bold: true };
  const uncommitted = report.lastLogIndex - report.commitIndex;
  if (uncommitted > 0 && !isPast && !report.unknown?.includes('commitIndex'))
    return { text: `${formatNumber(uncommitted)} uncommitted`, colour: 'yellow' };
  return { text: `ends at ${formatNumber(report.lastLogIndex)}`, dim: true };
}

function cellSpan(cell: Cell, { isPast }: Lane, { glyphs }: Theme): Span {
  switch (cell.kind) {
    case 'absent':
      return { text: glyphs.absent, dim: true };
    case 'snapshot':
      return { text: glyphs.compacted, dim: true };
    case 'overwritten':
      return { text: glyphs.overwritten, colour: 'red', bold: true };
    default: {
      const letter = letterOf(cell.term);
      const text = cell.kind === 'uncommitted' ? letter.toLowerCase() : letter;
      const colour = cell.term === null ? undefined : colourOfTerm(cell.term);
      const isFilled = cell.kind === 'applied' && !isPast;
      return { text, colour, inverse: isFilled, dim: isPast, underline: cell.isReplaced };
    }
  }
}

export function colourOfTerm(term: number): Colour | undefined {
  return TERM_COLOURS[(term - 1) % TERM_COLOURS.length];
}

/** Term 1 is A; after Z, the letters start again at A. */
export function letterOf(term: number | null): string {
  return term === null ? '?' : String.fromCharCode('A'.charCodeAt(0) + ((term - 1 + LETTERS) % LETTERS));
}

/** Points at the newest committed entry, and shows how far the node has applied the log. */
function markerLine({ report }: Lane, firstIndex: number, { glyphs }: Theme, width: number): Line {
  if (report === null) return BLANK;
  const column = LANE_NAME_COLUMNS + Math.max(0, report.commitIndex - firstIndex);
  const [commit, applied] = [figureText(report, 'commitIndex'), figureText(report, 'lastApplied')];
  const text =
    commit === applied
      ? `committed and applied through ${commit}`
      : `committed through ${commit}, applied through ${applied}`;
  const fitsOnTheRight = column + text.length + 2 <= width;
  const marker = fitsOnTheRight
    ? `${' '.repeat(column)}${glyphs.pointer} ${text}`
    : `${text.padStart(column - 1)} ${glyphs.pointer}`;
  return [{ text: marker, dim: true }];
}

/** Labels every tenth index. */
function ruler(firstIndex: number, columns: number): Span {
  let text = '';
  for (let column = 0; column < columns; column += 1) {
    const index = firstIndex + column;
    if (text.length > column || (index % RULER_STEP !== 0 && index !== 1)) {
      if (text.length <= column) text += ' ';
      continue;
    }
    const label = formatNumber(index);
    text += text.length + label.length <= columns ? label : ' ';
    if (text.length < columns) text += ' ';
  }
  return { text: text.trimEnd(), dim: true };
}

export const LANE_NAME_COLUMNS = 7;
const NOTE_COLUMNS = 20;
/** Narrower screens show no notes. */
const NOTES_WIDTH_MIN = 70;

export function laneNoteColumns(width: number): number {
  return width >= NOTES_WIDTH_MIN ? NOTE_COLUMNS : 0;
}

/** `isPast`: the node is down or does not answer. */
export function laneName(node: string, selected: string, isPast: boolean, { glyphs }: Theme): Span {
  const mark = node === selected ? glyphs.selected : ' ';
  return { text: `${mark} ${node}`.padEnd(LANE_NAME_COLUMNS), bold: node === selected, dim: isPast };
}
