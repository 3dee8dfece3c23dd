/** The first part of a tour: pages that teach an idea before any process runs. `lesson-screen.tsx` shows them, and `printLesson` prints them. */
import type { Paint } from '../../../base/text/paint.js';
import { BLANK, beside, type Line, merged, printedLines } from '../../../base/text/span.js';
import { wrapWords } from '../../../base/text/text-width.js';
import type { Question } from '../../../verify/sim/scenario/language/scenario.js';
import type { Theme } from '../../dashboard/view/theme.js';
import { UNCHANGED, type WhatIf } from '../../ring/what-if.js';
import { answerLines, questionLines } from '../play/question-lines.js';
import { type Stage, TEXT_COLUMNS } from './stage.js';

export interface PictureContext {
  readonly width: number;
  readonly height: number;
  readonly theme: Theme;
  /** The page's own, or what the viewer has made of it. */
  readonly whatIf: WhatIf;
  /** The key that the viewer has typed; empty for the page's own example. */
  readonly key: string;
}

export interface Page {
  readonly title: string;
  /** At most `TEXT_ROWS` lines of 80 columns. A word stands between underscores where the text explains it. */
  readonly text: string;
  /** The next page answers it. */
  readonly question?: Question | undefined;
  /** Only for a picture of the ring, which the viewer may then change. */
  readonly whatIf?: WhatIf;
  /** The words that its picture explains. */
  readonly labels?: readonly string[];
  picture(context: PictureContext): readonly Line[];
}

export interface Lesson {
  readonly name: string;
  readonly pages: readonly Page[];
  /** Where Enter leads from the last page, such as `real processes`. */
  readonly next: string;
}

/** Every text gets this many rows, so that the picture stays in place. */
export const TEXT_ROWS = 4;
const PRINTED_ROWS = 17;

/** The words that a text explains. */
export function explainedIn(text: string): readonly string[] {
  return text.split('_').filter((_, at) => at % 2 === 1);
}

/** The text in lines, with the words that it explains in bold. */
export function textLines(text: string, width: number): readonly Line[] {
  const plain = text.replaceAll('_', '');
  const isMarked = text.split('_').flatMap((part, at) => Array<boolean>(part.length).fill(at % 2 === 1));
  let end = 0;
  return wrapWords(plain, width).map((row) => {
    const start = plain.indexOf(row, end);
    end = start + row.length;
    return merged([...row].map((letter, at) => ({ text: letter, bold: isMarked[start + at] })));
  });
}

/** A page that explains, in place of a picture, the labels of the screen that comes next. */
export function legendPage(
  title: string,
  text: string,
  legend: readonly (readonly [label: string, meaning: string])[],
): Page {
  const indent = Math.max(...legend.map(([label]) => label.length)) + 2;
  const picture = ({ width }: PictureContext): readonly Line[] =>
    legend.flatMap(([label, meaning]) =>
      beside([[{ text: label, bold: true }]], textLines(meaning, Math.max(1, width - indent)), indent),
    );
  return { title, text, picture, labels: legend.map(([label]) => label) };
}

/** Throws as `Stage.next` does. On a terminal, the viewer can skip the rest if a live part follows. */
export async function printLesson(
  { pages }: Lesson,
  stage: Stage,
  look: { readonly theme: Theme; readonly paint: Paint; readonly isSkippable: boolean },
): Promise<void> {
  const { isSkippable, paint, theme } = look;
  for (const [at, { picture, question, text, title, whatIf = UNCHANGED }] of pages.entries()) {
    if (at > 0 && (await stage.next(isSkippable)) === 'skip') return;
    const answered = pages[at - 1]?.question;
    const blocks = [
      answered ? answerLines(answered, undefined, TEXT_COLUMNS) : [],
      textLines(text, TEXT_COLUMNS),
      picture({ width: TEXT_COLUMNS, height: PRINTED_ROWS, theme, whatIf, key: '' }),
      question ? questionLines(question, TEXT_COLUMNS, Number.POSITIVE_INFINITY) : [],
    ];
    const lines = blocks.filter(({ length }) => length > 0).flatMap((block) => [BLANK, ...block]);
    stage.title(title);
    for (const line of printedLines(lines.slice(1), paint)) stage.say(line);
  }
  if (isSkippable) await stage.next();
}
