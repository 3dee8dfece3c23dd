/** The guided tour of the ring. It needs no cluster, and at every step the viewer can change the picture. */

import { useWindowSize } from 'ink';
import { type ReactElement, useReducer } from 'react';
import { BLANK, type Line, spread } from '../../../base/text/span.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { withTextJoined } from '../../dashboard/control/key-names.js';
import { type EditedLine, EMPTY_LINE, edit } from '../../dashboard/control/line-editor.js';
import { openScreen } from '../../dashboard/open-screen.js';
import type { FullScreen } from '../../dashboard/terminal/full-screen.js';
import { Lines } from '../../dashboard/view/lines.js';
import { editedLine } from '../../dashboard/view/panels/console-lines.js';
import { useTheme } from '../../dashboard/view/theme.js';
import { useKeys } from '../../dashboard/view/use-keys.js';
import { hintsOf, sceneLines, WHAT_IF_HINTS } from '../../ring/scene-lines.js';
import { sceneOf, WHAT_IF_KEYS, type WhatIf, whatIfAfter } from '../../ring/what-if.js';
import { pastedBy } from '../../terminal/key-input.js';
import { LESSON, LESSON_MEMBERS } from './stories/ring.js';

/** Resolves once the terminal is restored, with the signal that ended the tour or null if the user quit. */
export function openRingTour(signal: AbortSignal): Promise<NodeJS.Signals | null> {
  return openScreen(signal, (screen) => <RingTour leave={screen.leave} suspend={screen.suspend} />);
}

interface TourState {
  readonly step: number;
  readonly whatIf: WhatIf;
  /** The key whose way is shown. */
  readonly line: EditedLine;
  readonly isTyping: boolean;
}

const START: TourState = { step: 0, whatIf: LESSON[0].whatIf, line: EMPTY_LINE, isTyping: false };
const STEP_KEYS: Readonly<Record<string, number>> = { return: 1, ' ': 1, right: 1, left: -1, backspace: -1 };
const TEXT_COLUMNS_MAX = 100;
/** Every text gets this many rows, so that the picture stays in place. */
const TEXT_ROWS = 3;

function afterKey(state: TourState, key: string): TourState {
  if (state.isTyping) {
    if (key === 'escape') return { ...state, line: EMPTY_LINE, isTyping: false };
    return key === 'return' ? { ...state, isTyping: false } : { ...state, line: edit(state.line, key) };
  }
  if (pastedBy(key) !== null) return { ...state, line: edit(EMPTY_LINE, key), isTyping: true };
  if (key === '/') return { ...state, line: EMPTY_LINE, isTyping: true };
  if (WHAT_IF_KEYS.includes(key))
    return { ...state, whatIf: whatIfAfter(state.whatIf, key, LESSON_MEMBERS, '') };
  const step = state.step + (STEP_KEYS[key] ?? 0);
  const next = LESSON[step];
  return next === undefined || (step === state.step && key !== 'escape')
    ? state
    : { ...state, step, whatIf: next.whatIf };
}

export function RingTour({ leave, suspend }: Pick<FullScreen, 'leave' | 'suspend'>): ReactElement {
  const { glyphs } = useTheme();
  const { columns, rows } = useWindowSize();
  const [{ isTyping, line, step, whatIf }, press] = useReducer(afterKey, START);
  useKeys((names) => {
    // A paste can open the line and type into it at once.
    const isText = isTyping || names.includes('/');
    for (const name of withTextJoined(names, () => isTyping)) {
      if (name === 'ctrl-z') suspend();
      else if (name === 'ctrl-c' || (name === 'q' && !isText)) leave();
      else press(name);
    }
  });
  const { text, title, whatIf: planned } = LESSON[step] ?? LESSON[0];
  const wrapped = wrapWords(text, Math.min(columns, TEXT_COLUMNS_MAX));
  const note = whatIf === planned ? 'an example; no cluster runs' : 'your what-if; Esc undoes it';
  const top: readonly Line[] = [
    spread(
      [
        { text: ` RING ${step + 1}/${LESSON.length} `, inverse: true, bold: true },
        { text: ` ${title}`, bold: true },
      ],
      [{ text: note, dim: true }],
      columns,
    ),
    ...Array.from(
      { length: Math.max(TEXT_ROWS, wrapped.length) },
      (_, row): Line => [{ text: wrapped[row] ?? ' ' }],
    ),
    BLANK,
  ];
  const onward = step === LESSON.length - 1 ? (['Left', 'back'] as const) : (['Enter', 'next'] as const);
  const footer = isTyping
    ? editedLine('/', line.text, line.cursor, columns)
    : [...hintsOf([onward, ['q', 'quit']]), ...WHAT_IF_HINTS];
  // One row less than the terminal: at full height, Ink clears the terminal for every frame.
  const height = Math.max(0, rows - 2 - top.length);
  const view = { key: line.text, selected: '', glyphs, width: columns, height };
  const picture = sceneLines(sceneOf(LESSON_MEMBERS, whatIf), view);
  const body = Array.from({ length: height }, (_, row) => picture[row] ?? BLANK);
  return <Lines lines={[...top, ...body, footer]} width={columns} />;
}
