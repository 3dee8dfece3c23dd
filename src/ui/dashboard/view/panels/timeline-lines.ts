/** The timeline, newest entry last. */

import { timeOfDay } from '../../../../base/system/date-time.js';
import type { Colour } from '../../../../base/text/paint.js';
import { cut, type Line, plainText, type Span } from '../../../../base/text/span.js';
import type { ClusterState } from '../../model/cluster-state.js';
import { passesFilter } from '../../model/filter.js';
import { sentenceOf } from '../../model/timeline/timeline.js';
import type { TimelineEntry, Tone } from '../../model/timeline/timeline-entry.js';
import { ROLE_COLOURS, type Theme } from '../theme.js';

const COLOURS: Readonly<Partial<Record<Tone, Colour>>> = {
  election: ROLE_COLOURS.candidate,
  leader: ROLE_COLOURS.leader,
  trouble: 'red',
  stop: 'yellow',
  good: 'green',
  action: 'cyan',
};

export function filteredEntries(state: ClusterState, filter: string): readonly TimelineEntry[] {
  const { entries } = state.timeline;
  return filter === '' ? entries : entries.filter((entry) => passesFilter(sentenceOf(entry), filter));
}

/** Up to `rows` lines, ending `scroll` entries before the newest. */
export function timelineLines(
  entries: readonly TimelineEntry[],
  theme: Theme,
  size: { readonly width: number; readonly rows: number },
  scroll: number,
): readonly Line[] {
  const end = Math.max(Math.min(size.rows, entries.length), entries.length - scroll);
  return entries.slice(Math.max(0, end - size.rows), end).map((entry) => entryLine(entry, theme, size.width));
}

function entryLine(entry: TimelineEntry, { glyphs }: Theme, width: number): Line {
  const time = `${timeOfDay(entry.timeMs)}  `;
  const sign = signOf(entry.tone, signsOf(glyphs));
  const text = cut(plainText(sentenceOf(entry)), width - time.length - 2, glyphs.ellipsis);
  const isQuiet = entry.tone === 'quiet';
  return [
    { text: time, dim: true },
    sign,
    { text: ` ${text}`, dim: isQuiet, bold: entry.tone === 'leader', colour: COLOURS[entry.tone] },
  ];
}

/** Each tone has its own symbol, so that the timeline is readable without colour. */
function signsOf(glyphs: Theme['glyphs']): Readonly<Record<Tone, string>> {
  return {
    election: glyphs.pointer,
    leader: glyphs.leader,
    trouble: glyphs.crashed,
    stop: glyphs.stopped,
    good: glyphs.running,
    action: glyphs.selected,
    quiet: glyphs.absent,
  };
}

function signOf(tone: Tone, signs: Readonly<Record<Tone, string>>): Span {
  return { text: signs[tone], colour: COLOURS[tone], dim: tone === 'quiet' };
}
