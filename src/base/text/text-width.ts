/**
 * Measures, cuts and pads text in terminal columns. A visible character may consist of several code points
 * (Unicode Standard Annex 29) and be two columns wide (Annex 11).
 */

const ASCII = /^[ -~]*$/;
const VISIBLE = /[^\p{Default_Ignorable_Code_Point}\p{Cc}\p{Cf}\p{Mn}\p{Me}\p{Cs}]/u;
/** Emoji, which take two columns: on their own, or because of a variation selector, a keycap or a joiner. */
const EMOJI = /\p{Emoji_Presentation}|\p{Emoji}\ufe0f|\u20e3|\p{Extended_Pictographic}\u200d/u;
/** Marks that take their own column although they belong to the character before them. */
const HALF_WIDTH_MARKS = /[\uff9e\uff9f]/g;

/** Created on first use: loading its tables takes longer than anything else at the start of a command. */
let segmenter: Intl.Segmenter | null = null;

/**
 * Ranges of code points that are two columns wide, in addition to emoji: Hangul, CJK, Kana, Yi, full-width
 * forms.
 */
const WIDE: readonly (readonly [first: number, last: number])[] = [
  [0x1100, 0x115f],
  [0x2329, 0x232a],
  [0x2e80, 0x303e],
  [0x3041, 0x33ff],
  [0x3400, 0x4dbf],
  [0x4e00, 0xa4cf],
  [0xa960, 0xa97f],
  [0xac00, 0xd7a3],
  [0xf900, 0xfaff],
  [0xfe10, 0xfe19],
  [0xfe30, 0xfe6f],
  [0xff01, 0xff60],
  [0xffe0, 0xffe6],
  [0x16fe0, 0x18dff],
  [0x1aff0, 0x1b2ff],
  [0x1d300, 0x1d376],
  [0x1f200, 0x1f265],
  [0x20000, 0x3fffd],
];

/** Splits the text into visible characters. */
export function charactersOf(text: string): readonly string[] {
  if (ASCII.test(text)) return [...text];
  segmenter ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' });
  return Array.from(segmenter.segment(text), ({ segment }) => segment);
}

/** The width in columns. Control characters have width 0. */
export function textWidth(text: string): number {
  if (ASCII.test(text)) return text.length;
  return charactersOf(text).reduce((width, character) => width + characterWidth(character), 0);
}

/** The longest prefix that fits into `columns`. */
export function fittingStart(text: string, columns: number): string {
  if (ASCII.test(text)) return text.slice(0, Math.max(0, columns));
  let room = columns;
  let kept = '';
  for (const character of charactersOf(text)) {
    room -= characterWidth(character);
    if (room < 0) break;
    kept += character;
  }
  return kept;
}

/**
 * Splits the text into pieces of at most `columns`. Returns at least one piece, and each has at least one
 * character unless the text is empty.
 */
export function wrapText(text: string, columns: number): readonly string[] {
  const pieces: string[] = [];
  for (let rest = text; rest !== '' || pieces.length === 0; ) {
    const piece = fittingStart(rest, columns) || (charactersOf(rest)[0] ?? '');
    pieces.push(piece);
    rest = rest.slice(piece.length);
  }
  return pieces;
}

/** Wraps the text into lines of at most `width` columns. A longer word gets its own line. */
export function wrapWords(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && textWidth(last) + 1 + textWidth(word) <= width) {
      lines[lines.length - 1] = `${last} ${word}`;
    } else lines.push(word);
  }
  return lines;
}

/** Pads the text with spaces to `columns`. Wider text stays unchanged. */
export function padText(text: string, columns: number, alignRight = false): string {
  const blanks = ' '.repeat(Math.max(0, columns - textWidth(text)));
  return alignRight ? blanks + text : text + blanks;
}

function characterWidth(character: string): number {
  const first = VISIBLE.exec(character)?.[0]?.codePointAt(0);
  if (first === undefined) return 0;
  if (EMOJI.test(character)) return 2;
  const isWide = WIDE.some(([from, to]) => first >= from && first <= to);
  const marks = character.match(HALF_WIDTH_MARKS)?.length ?? 0;
  return (isWide ? 2 : 1) + (character.length > 1 ? marks : 0);
}
