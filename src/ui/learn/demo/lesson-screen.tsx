/** Shows a lesson on the whole terminal, page by page. */

import { useWindowSize } from 'ink';
import { type ReactElement, useRef, useState } from 'react';
import { BLANK, type Line, type Size, spread } from '../../../base/text/span.js';
import { withTextJoined } from '../../dashboard/control/key-names.js';
import { type EditedLine, EMPTY_LINE, edit } from '../../dashboard/control/line-editor.js';
import { openScreen } from '../../dashboard/open-screen.js';
import { Lines } from '../../dashboard/view/lines.js';
import { editedLine } from '../../dashboard/view/panels/console-lines.js';
import { type Theme, useTheme } from '../../dashboard/view/theme.js';
import { useKeys } from '../../dashboard/view/use-keys.js';
import { hintsOf } from '../../ring/scene-lines.js';
import { UNCHANGED, WHAT_IF_KEYS, type WhatIf, whatIfAfter } from '../../ring/what-if.js';
import { pastedBy } from '../../terminal/key-input.js';
import { ANSWER_KEYS, answerLines, questionLines } from '../play/question-lines.js';
import { exactly } from '../play/screen-lines.js';
import { type Lesson, type Page, TEXT_ROWS, textLines } from './lesson.js';
import { LESSON_MEMBERS } from './stories/ring.js';

/** `next` if the tour is to continue, the signal that ended it, or null if the user quit. */
type End = NodeJS.Signals | 'next' | null;

/** Resolves once the terminal is restored. */
export async function openLesson(lesson: Lesson, signal: AbortSignal): Promise<End> {
  let end: End = null;
  const endedBy = await openScreen(signal, ({ leave, suspend }) => {
    const onEnd = (chosen: End): void => {
      end = chosen;
      leave();
    };
    return <LessonScreen lesson={lesson} onEnd={onEnd} suspend={suspend} />;
  });
  return endedBy ?? end;
}

export interface Reading {
  /** It equals the number of pages once the viewer has finished or skipped the lesson. */
  readonly page: number;
  /** The viewer's choice for the question of the page before. */
  readonly guess?: number;
  /** Left out until the viewer changes the picture. */
  readonly whatIf?: WhatIf | undefined;
  /** The key whose way on the ring is shown. */
  readonly line?: EditedLine;
  readonly isTyping?: boolean;
}

const STEP_KEYS: Readonly<Record<string, number>> = { return: 1, ' ': 1, right: 1, left: -1, backspace: -1 };
const TOO_SMALL: Line = [{ text: 'The rest needs a terminal of 80x24.', colour: 'yellow' }];
const TEXT_COLUMNS_MAX = 100;
/** A question with three choices has a row for each. */
const QUESTION_ROWS = 4;

function afterKey({ pages }: Lesson, state: Reading, key: string): Reading {
  const { line = EMPTY_LINE, page } = state;
  const { question, whatIf } = pages[page] as Page;
  if (state.isTyping) {
    if (key === 'escape') return { ...state, line: EMPTY_LINE, isTyping: false };
    return key === 'return' ? { ...state, isTyping: false } : { ...state, line: edit(line, key) };
  }
  if (whatIf !== undefined) {
    if (pastedBy(key) !== null) return { ...state, line: edit(EMPTY_LINE, key), isTyping: true };
    if (key === '/') return { ...state, line: EMPTY_LINE, isTyping: true };
    if (WHAT_IF_KEYS.includes(key))
      return { ...state, whatIf: whatIfAfter(state.whatIf ?? whatIf, key, LESSON_MEMBERS, '') };
  }
  if (key === 's') return { page: pages.length };
  if (key === 'escape') return { ...state, whatIf: undefined, line: EMPTY_LINE };
  const guess = ANSWER_KEYS.indexOf(key);
  if (question?.choices[guess] !== undefined) return { page: page + 1, guess };
  // A page speaks of its own example, so the viewer's key and changes stay behind.
  const next = Math.max(0, page + (STEP_KEYS[key] ?? 0));
  return next === page ? state : { page: next };
}

interface LessonProps {
  readonly lesson: Lesson;
  readonly onEnd: (end: End) => void;
  readonly suspend: () => void;
}

export function LessonScreen({ lesson, onEnd, suspend }: LessonProps): ReactElement {
  const { columns, rows } = useWindowSize();
  const [shown, show] = useState<Reading>({ page: 0 });
  // Keys can come faster than React draws.
  const newest = useRef(shown);
  useKeys((names) => {
    for (const name of withTextJoined(names, () => newest.current.isTyping === true)) {
      if (name === 'ctrl-c') return onEnd('SIGINT');
      if (name === 'q' && !newest.current.isTyping) return onEnd(null);
      if (name === 'ctrl-z') suspend();
      const next = afterKey(lesson, newest.current, name);
      if (next.page === lesson.pages.length) return onEnd('next');
      newest.current = next;
    }
    show(newest.current);
  });
  // One row less than the terminal: at full height, Ink clears the terminal for every frame.
  const lines = pageLines(lesson, shown, useTheme(), { width: columns, height: rows - 1 });
  return <Lines lines={lines} width={columns} />;
}

export function pageLines(
  lesson: Lesson,
  state: Reading,
  theme: Theme,
  { height, width }: Size,
): readonly Line[] {
  const { name, pages } = lesson;
  const { guess, line = EMPTY_LINE, page } = state;
  const { picture, question, text, title, whatIf = UNCHANGED } = pages[page] as Page;
  const textWidth = Math.min(width, TEXT_COLUMNS_MAX);
  const heading = spread(
    [
      { text: ` ${name} ${page + 1}/${pages.length} `, inverse: true, bold: true },
      { text: ` ${title}`, bold: true },
    ],
    [{ text: (state.whatIf ?? line.text) ? 'your change; Esc undoes it' : '', dim: true }],
    width,
  );
  const said = textLines(text, textWidth).map((row) =>
    row.map((span) => ({ ...span, colour: 'cyan' as const })),
  );
  const answered = pages[page - 1]?.question;
  const below = [
    ...(answered ? answerLines(answered, guess, textWidth) : []),
    ...(question ? questionLines(question, textWidth, QUESTION_ROWS) : []),
  ];
  const top = [heading, ...exactly(said, Math.max(TEXT_ROWS, said.length))];
  const room = Math.max(0, height - top.length - below.length - 1);
  const drawn = picture({ width, height: room, theme, whatIf: state.whatIf ?? whatIf, key: line.text });
  // On a tall screen, a question stays close to the picture that it is about.
  const shown =
    drawn.length > room
      ? [...drawn.slice(0, Math.max(0, room - 1)), TOO_SMALL]
      : [...drawn, BLANK].slice(0, room);
  const body = exactly([...top, ...shown, ...below], height - 1);
  return [...body, state.isTyping ? editedLine('/', line.text, line.cursor, width) : hintsLine(lesson, page)];
}

function hintsLine({ next, pages }: Lesson, page: number): Line {
  const { question, whatIf } = pages[page] as Page;
  const isLast = page === pages.length - 1;
  return hintsOf([
    ...(question ? [[ANSWER_KEYS.slice(0, question.choices.length).join(' '), 'answer'] as const] : []),
    ['Enter', isLast ? next : 'next'],
    ...(page > 0 ? [['Left', 'back'] as const] : []),
    ['q', 'quit'],
    ...(isLast ? [] : [['s', `skip to ${next}`] as const]),
    ...(whatIf && !question ? [['v + - /', 'experiment'] as const] : []),
  ]);
}
