/** A scenario's question and its answer, for the screen and for the transcript. */
import { type Line, plainText, type Span } from '../../../base/text/span.js';
import { textWidth, wrapWords } from '../../../base/text/text-width.js';
import type { Question } from '../../../verify/sim/scenario/language/scenario.js';

/** One for each choice. The digits select nodes, and `b` and `d` are steps. */
export const ANSWER_KEYS: readonly string[] = ['a', 'c', 'e', 'f'];
const CHOICE_GAP = '   ';

/** Each choice gets a row of its own if the whole then fits into `rows`. */
export function questionLines({ choices, prompt }: Question, width: number, rows: number): readonly Line[] {
  const heading = labelled({ text: ' PREDICT ', colour: 'yellow' }, prompt, width);
  const blocks = choices.map((choice, at) =>
    hanging({ text: `[${ANSWER_KEYS[at]}]`, bold: true }, choice, width),
  );
  if (heading.length + blocks.flat().length <= rows) return [...heading, ...blocks.flat()];
  const packed: Line[] = [];
  for (const line of blocks.flat()) {
    const longer = [...(packed.at(-1) ?? []), { text: CHOICE_GAP }, ...line];
    const fits = textWidth(longer.map(({ text }) => text).join('')) <= width;
    if (packed.length > 0 && line[0]?.bold && fits) packed[packed.length - 1] = longer;
    else packed.push(line);
  }
  return [...heading, ...packed];
}

/** `guess` is the viewer's choice; undefined if there was none. */
export function answerLines(question: Question, guess: number | undefined, width: number): readonly Line[] {
  const text = answerText(question);
  if (guess === undefined) return labelled({ text: ' ANSWER ', colour: 'yellow' }, text, width);
  if (guess === question.answer) return labelled({ text: ' RIGHT ', colour: 'green' }, text, width);
  return labelled({ text: ' WRONG ', colour: 'red' }, `The answer is: ${text}`, width);
}

/** The right choice, and why it is right. */
export function answerText({ answer, choices, reason }: Question): string {
  const choice = choices[answer] ?? '';
  return `${choice}${/[.!?]$/.test(choice) ? '' : '.'} ${reason}`;
}

function labelled(label: Span, text: string, width: number): readonly Line[] {
  // The label is wrapped with the text as one word of its width.
  const rows = wrapWords(
    `${'#'.repeat(label.text.length)} ${plainText(text)}`,
    Math.max(label.text.length, width),
  );
  return rows.map(
    (row, at): Line =>
      at === 0
        ? [{ ...label, inverse: true, bold: true }, { text: row.slice(label.text.length) }]
        : [{ text: row }],
  );
}

function hanging(mark: Span, text: string, width: number): readonly Line[] {
  const indent = { text: ' '.repeat(mark.text.length) };
  return wrapWords(plainText(text), Math.max(1, width - mark.text.length - 1)).map(
    (row, at): Line => [at === 0 ? mark : indent, { text: ` ${row}` }],
  );
}
