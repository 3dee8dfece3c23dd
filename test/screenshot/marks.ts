/**
 * What a row of a terminal consists of: backgrounds, the dots of Braille characters, and text. Each mark has its own
 * position, so that it can be drawn alone, and equal marks are equal strings.
 */
import type { ScreenCell } from '../ui/terminal/screen-cell.js';
import { CELL_HEIGHT, CELL_WIDTH, COLOURS, escaped, INK, ORIGIN, rounded } from './window.js';

/** The distance from the top of a row to the baseline of its text. */
const BASELINE = 13.5;
/** The first Braille character, which has no dots. */
const BRAILLE = 0x2800;
/** Column and row of the dot for each bit of a Braille character. */
const DOTS = [
  [0, 0],
  [0, 1],
  [0, 2],
  [1, 0],
  [1, 1],
  [1, 2],
  [0, 3],
  [1, 3],
] as const;
/** The unit of the dots is the distance between two of them. */
const DOT_GRID = `translate(${ORIGIN.x + CELL_WIDTH / 4} ${ORIGIN.y + CELL_HEIGHT / 8}) scale(${CELL_WIDTH / 2} ${CELL_HEIGHT / 4})`;
/** Words with single blanks between them: SVG renderers may collapse repeated blanks. */
const WORDS = /\S+(?: \S+)*/g;

/** From back to front. */
const LAYERS = ['back', 'front'] as const;

export interface Mark {
  readonly layer: (typeof LAYERS)[number];
  /** Class names; empty for plain ones. */
  readonly style: string;
  /** An element; for a dot, its part of a path. */
  readonly svg: string;
  readonly isDot: boolean;
}

/** Marks that are shown at the same times. */
export interface Group {
  /** Of the element around them; empty if none is needed. */
  readonly attributes: string;
  readonly marks: readonly Mark[];
}

export function drawn(groups: readonly Group[]): readonly string[] {
  return LAYERS.flatMap((layer) =>
    groups.flatMap(({ attributes, marks }) => {
      const elements = elementsOf(marks.filter((mark) => mark.layer === layer));
      return elements.length === 0 || attributes === ''
        ? elements
        : [`<g ${attributes}>`, ...elements, '</g>'];
    }),
  );
}

/** Dots are shapes and not text: few fonts have Braille characters, and fewer in the width of a cell. */
function elementsOf(marks: readonly Mark[]): readonly string[] {
  const dots = marks.filter(({ isDot }) => isDot);
  const paths = [...new Set(dots.map(({ style }) => style))].map((style) => {
    const path = dots.flatMap((dot) => (dot.style === style ? [dot.svg] : [])).join('');
    return `<path${classes(style)} transform="${DOT_GRID}" d="${path}"/>`;
  });
  return [...marks.flatMap(({ isDot, svg }) => (isDot ? [] : [svg])), ...paths];
}

/** Without the blank ones at the end. */
export function usedRows(cells: readonly (readonly ScreenCell[])[]): number {
  return cells.findLastIndex((row) => row.some(({ text }) => text !== ' ')) + 1;
}

export function marksOf(row: readonly ScreenCell[], place: number): readonly Mark[] {
  return runsOf(row).flatMap((run) => [
    ...backgroundOf(run, place),
    ...(kindOf(run.look) === 'braille' ? dotsOf(run, place) : textOf(run, place)),
  ]);
}

interface Run {
  readonly cells: readonly ScreenCell[];
  readonly column: number;
  readonly look: ScreenCell;
}

/** Neighbours of the same style and kind. */
function runsOf(row: readonly ScreenCell[]): readonly Run[] {
  const runs: Run[] = [];
  for (const [column, cell] of row.entries()) {
    const last = runs.at(-1);
    if (last !== undefined && looksLike(last.look, cell))
      runs[runs.length - 1] = { ...last, cells: [...last.cells, cell] };
    else runs.push({ cells: [cell], column, look: cell });
  }
  return runs;
}

function looksLike(one: ScreenCell, other: ScreenCell): boolean {
  return (
    styleOf(one) === styleOf(other) &&
    backgroundColour(one) === backgroundColour(other) &&
    kindOf(one) === kindOf(other)
  );
}

/** Other characters than ASCII may have another width, since they may come from another font. */
function kindOf({ text }: ScreenCell): 'ascii' | 'braille' | 'other' {
  if (/^[ -~]+$/.test(text)) return 'ascii';
  return /^[\u2800-\u28ff]$/.test(text) ? 'braille' : 'other';
}

function backgroundOf({ cells, column, look }: Run, row: number): readonly Mark[] {
  const fill = backgroundColour(look);
  if (fill === null) return [];
  const opacity = look.isDim ? ' opacity=".6"' : '';
  const width = rounded(cells.length * CELL_WIDTH);
  const svg = `<rect x="${leftOf(column)}" y="${topOf(row)}" width="${width}" height="${CELL_HEIGHT}" fill="${fill}"${opacity}/>`;
  return [{ layer: 'back', style: '', svg, isDot: false }];
}

function backgroundColour({ background, colour, isInverse }: ScreenCell): string | null {
  if (isInverse) return colour === null ? INK : colourAt(colour);
  return background === null ? null : colourAt(background);
}

function dotsOf({ cells, column, look }: Run, row: number): readonly Mark[] {
  const style = styleOf(look);
  return cells.flatMap(({ text }, place) => {
    const bits = (text.codePointAt(0) ?? BRAILLE) - BRAILLE;
    return DOTS.flatMap(([right, down], bit) => {
      if ((bits & (1 << bit)) === 0) return [];
      const svg = `M${2 * (column + place) + right} ${4 * row + down}h0`;
      return [{ layer: 'front' as const, style, svg, isDot: true }];
    });
  });
}

function textOf({ cells, column, look }: Run, row: number): readonly Mark[] {
  const text = cells.map((cell) => cell.text).join('');
  const style = styleOf(look);
  const y = topOf(row) + BASELINE;
  if (kindOf(look) === 'other') {
    const places = cells.map((_, place) => leftOf(column + place)).join(' ');
    const svg = `<text${classes(style)} x="${places}" y="${y}">${escaped(text)}</text>`;
    return [{ layer: 'front', style, svg, isDot: false }];
  }
  return [...text.matchAll(WORDS)].map(({ 0: words, index }) => {
    const length = rounded(words.length * CELL_WIDTH);
    const svg = `<text${classes(style)} x="${leftOf(column + index)}" y="${y}" textLength="${length}">${escaped(words)}</text>`;
    return { layer: 'front', style, svg, isDot: false };
  });
}

function classes(style: string): string {
  return style === '' ? '' : ` class="${style}"`;
}

function styleOf({ colour, isBold, isDim, isInverse, isUnderlined }: ScreenCell): string {
  return [
    ...(isInverse ? ['p'] : colour === null ? [] : [`c${colour % COLOURS.length}`]),
    ...(isBold ? ['b'] : []),
    ...(isDim && !isInverse ? ['d'] : []),
    ...(isUnderlined ? ['u'] : []),
  ].join(' ');
}

function colourAt(index: number): string {
  return COLOURS[index % COLOURS.length] ?? INK;
}

function leftOf(column: number): number {
  return rounded(ORIGIN.x + column * CELL_WIDTH);
}

function topOf(row: number): number {
  return ORIGIN.y + row * CELL_HEIGHT;
}
