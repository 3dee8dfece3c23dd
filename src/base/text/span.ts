/** Lines as plain data: pieces of text with their style. */
import { type Colour, type Paint, painter, type Style } from './paint.js';
import { CHARACTER_LENGTH_MAX, charactersOf, fittingStart, padText, textWidth } from './text-width.js';

export interface Span {
  readonly text: string;
  readonly colour?: Colour | undefined;
  readonly bold?: boolean | undefined;
  readonly dim?: boolean | undefined;
  readonly inverse?: boolean | undefined;
  readonly underline?: boolean | undefined;
  /** The cursor of the terminal stands at its start. */
  readonly hasCursor?: boolean;
}

/** One row of the screen. */
export type Line = readonly Span[];

/** The room for some lines, in columns and rows. */
export interface Size {
  readonly width: number;
  readonly height: number;
}

export const BLANK: Line = [{ text: ' ' }];

export function widthOf(line: Line): number {
  return line.reduce((width, span) => width + textWidth(span.text), 0);
}

/** Joins adjacent spans with the same style, since fewer spans draw faster. */
export function merged(spans: readonly Span[]): readonly Span[] {
  const longer: Span[] = [];
  for (const span of spans) {
    const last = longer.at(-1);
    if (last !== undefined && hasSameStyle(last, span))
      longer[longer.length - 1] = { ...last, text: last.text + span.text };
    else longer.push(span);
  }
  return longer;
}

function hasSameStyle(one: Span, other: Span): boolean {
  return (
    one.colour === other.colour &&
    one.bold === other.bold &&
    one.dim === other.dim &&
    one.inverse === other.inverse &&
    one.underline === other.underline
  );
}

/** Cuts or pads the span to exactly `width` columns. */
export function padded(span: Span, width: number, ellipsis: string, alignRight = false): Span {
  return { ...span, text: padText(cut(span.text, width, ellipsis), width, alignRight) };
}

/** Cuts the text to at most `width` columns, with an ellipsis at the end. */
export function cut(whole: string, width: number, ellipsis: string): string {
  const text = startInSight(whole, width);
  if (text === whole && textWidth(text) <= width) return text;
  return width <= ellipsis.length
    ? fittingStart(text, width)
    : fittingStart(text, width - ellipsis.length) + ellipsis;
}

/** Like `cut`, but keeps the end of the text. */
export function cutStart(text: string, width: number, ellipsis: string): string {
  const reversed = (forward: string): string => charactersOf(forward).toReversed().join('');
  return reversed(cut(reversed(text), Math.max(0, width), ellipsis));
}

/** Keeps more than fits into `width` columns, but spares measuring all of a long text. */
function startInSight(text: string, width: number): string {
  return text.slice(0, (Math.max(0, width) + 1) * CHARACTER_LENGTH_MAX);
}

/** Makes the line safe to show and cuts it to at most `width` columns, with an ellipsis at the end. */
export function fitted(line: Line, width: number, ellipsis: string): Line {
  const shown = line.map((span) =>
    ASCII.test(span.text) ? span : { ...span, text: startInSight(plainText(span.text), width) },
  );
  if (widthOf(shown) <= width) return shown;
  const kept: Span[] = [];
  let room = width - ellipsis.length;
  for (const span of shown) {
    const text = fittingStart(span.text, room);
    kept.push({ ...span, text });
    room -= textWidth(text);
    // Stop even if a column is left, because the next character is wide.
    if (text !== span.text) break;
  }
  return [...kept, { text: cut(ellipsis, width, '') }];
}

/** Aligns `left` to the left and `right` to the right, if there is room for both. */
export function spread(left: Line, right: Line, width: number): Line {
  const inSight = left.map(({ text }) => ({ text: startInSight(text, width) }));
  const gap = width - widthOf(inSight) - widthOf(right);
  return gap < 1 ? left : [...left, { text: ' '.repeat(gap) }, ...right];
}

/** Puts `right` next to `left`, starting at column `at`. */
export function beside(left: readonly Line[], right: readonly Line[], at: number): readonly Line[] {
  return Array.from({ length: Math.max(left.length, right.length) }, (_, row) => {
    const line = left[row] ?? [];
    return [...line, { text: ' '.repeat(Math.max(1, at - widthOf(line))) }, ...(right[row] ?? [])];
  });
}

/** The lines as the output of a command, without spaces at their ends. */
export function printedLines(lines: readonly Line[], paint: Paint): readonly string[] {
  const painted = (span: Span): string =>
    stylesOf(span, true).reduce((text, style) => paint(style, text), span.text);
  return lines.map((line) => line.map(painted).join('').trimEnd());
}

/** A style that nothing else uses (overline) carries the place of the cursor through the layout to the screen. */
export const CURSOR_MARK = { start: '\u001b[53m', end: '\u001b[55m' } as const;

const styled = painter(true);

/** The line with terminal escape codes. Without colours, other styles such as bold remain. */
export function paintLine(line: Line, hasColours: boolean): string {
  return line
    .map((span) =>
      span.hasCursor ? { ...span, text: CURSOR_MARK.start + span.text + CURSOR_MARK.end } : span,
    )
    .map((span) => stylesOf(span, hasColours).reduce((text, style) => styled(style, text), span.text))
    .join('');
}

function stylesOf({ colour, bold, dim, inverse, underline }: Span, hasColours: boolean): readonly Style[] {
  const styles: Style[] = colour !== undefined && hasColours ? [colour] : [];
  if (bold === true) styles.push('bold');
  if (dim === true) styles.push('dim');
  if (inverse === true) styles.push('inverse');
  if (underline === true) styles.push('underline');
  return styles;
}

const ASCII = /^[ -~]*$/;
/** More marks on one letter would overlap the lines above and below. */
const MARKS = /(\p{M}{4})\p{M}+/gu;
/**
 * Invisible characters, which may reverse the text after them. The zero-width joiner is allowed, since it
 * combines emoji.
 */
const INVISIBLE = /(?!\u200d)[\p{Cf}\p{Cs}]/gu;

/** Turns arbitrary text into one line without control characters, and makes invisible characters visible. */
export function plainText(text: string): string {
  if (ASCII.test(text)) return text;
  return text
    .replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ')
    .replaceAll(INVISIBLE, '\ufffd')
    .replaceAll(MARKS, '$1');
}
