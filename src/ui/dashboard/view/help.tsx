/** The help, in place of the view. It scrolls if it does not fit. */
import { type ReactElement, useLayoutEffect } from 'react';
import type { Line } from '../../../base/text/span.js';
import { bindings } from '../control/bindings.js';
import { subjectOf } from '../control/view-state.js';
import { Lines } from './lines.js';
import { helpLines } from './panels/help-lines.js';
import { filteredEntries, timelineLines } from './panels/timeline-lines.js';
import { HEADER_WORDS, VIEW_WORDS, wordLines } from './panels/word-lines.js';
import { type Theme, useTheme } from './theme.js';
import type { ViewProps } from './view-props.js';
import type { Drawing } from './view-table.js';

const TO_WORDS = 'KEYS   Press Tab to see what the words on this view mean.';
const TO_KEYS = 'WORDS ON THIS VIEW   Press Tab to see the keys.';

export function Help({ around, controller: { can, helpRoom }, view }: Drawing): ReactElement {
  const { height, ui, width } = view;
  const theme = useTheme();
  const lines = ui.help.showsWords
    ? wordLines(wordsOn(view, around, theme), can, width)
    : helpLines(bindings(can), can, ui.view, theme);
  const rows = Math.max(1, height - 2);
  const topMax = lines.length < height ? 0 : lines.length - rows;
  useLayoutEffect(() => void Object.assign(helpRoom, { rows, topMax }), [helpRoom, rows, topMax]);
  const top = Math.min(ui.help.top, topMax);
  const title = [{ text: ui.help.showsWords ? TO_KEYS : TO_WORDS, bold: true }];
  const note = [{ text: top < topMax ? 'Down for more' : 'Up for more', bold: true }];
  const shown = topMax === 0 ? lines : [...lines.slice(top, top + rows), note];
  return <Lines lines={[title, ...shown]} width={width} height={height} />;
}

/** Warnings, captions and the timeline can say almost anything, so their words come from their present text. */
function wordsOn({ height, state, ui, width }: ViewProps, around: readonly Line[], theme: Theme): string {
  const view = ui.view === 'log' ? subjectOf(state.engine) : ui.view;
  const subject = ui.help.isAboutDetails ? 'details' : view;
  const rows = ['overview', 'timeline', 'messages'].includes(subject) ? height : 0;
  const timeline = timelineLines(filteredEntries(state, ui.filter), theme, { width, rows }, ui.scroll);
  const texts = [...timeline, ...around].map((line) => line.map(({ text }) => text).join(''));
  const members = subject === 'overview' && subjectOf(state.engine) === 'members' ? VIEW_WORDS.members : '';
  return [VIEW_WORDS[subject], members, ...texts, HEADER_WORDS].join(', ');
}
