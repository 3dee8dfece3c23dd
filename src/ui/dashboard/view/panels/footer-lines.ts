/** The last line: key hints, the action in progress, and the position while the view is frozen. */

import { timeOfDay } from '../../../../base/system/date-time.js';
import { cut, type Line, type Span, widthOf } from '../../../../base/text/span.js';
import type { ViewBinding } from '../../control/binding.js';
import { PARTITION_BINDINGS } from '../../control/partition-bindings.js';
import type { ViewState } from '../../control/view-state.js';
import type { Theme } from '../theme.js';
import { editedLine } from './console-lines.js';

/** Most useful first. Hints that do not fit are left out; the help lists every key. */
const HINT_ORDER = [
  'help',
  'quit',
  'back',
  'show',
  'rewind key',
  'find',
  'select',
  'key',
  'freeze list',
  'calls',
  'edit',
  'delete',
  'revisions',
  'TTL',
  'copy',
  'database',
  'entry',
  'grid',
  'open',
  'node',
  'command',
  'play',
  'step',
  'violation',
  'event',
  'speed',
  'views',
  'clusters',
  'kill',
  'pause',
  'start/stop',
  'make leader',
  'write',
  'partition',
  'add node',
  'remove',
  'heal all',
  'freeze',
  'reset',
  'details',
  'filter',
  'isolate',
];

const COMMAND_HINTS: readonly Hint[] = [
  { label: 'Esc', hint: 'close the prompt' },
  { label: 'quit', hint: 'leave' },
  { label: 'help', hint: 'commands' },
  { label: 'Tab', hint: 'complete' },
  { label: 'Up', hint: 'history' },
  { label: 'PgUp', hint: 'scroll' },
];

const CLUSTER_HINTS: readonly Hint[] = [
  { label: 'Enter', hint: 'switch' },
  { label: 'Esc', hint: 'close' },
  { label: 'Up Down', hint: 'select' },
  { label: 'Type', hint: 'to find a name or folder' },
];

const READ_ONLY: Line = [{ text: ' READ-ONLY ', inverse: true, bold: true }, { text: ' ' }];

export function footerLine(
  ui: ViewState,
  { isReadOnly, isTypingCommand }: { readonly isReadOnly: boolean; readonly isTypingCommand: boolean },
  bindings: readonly ViewBinding[],
  theme: Theme,
  width: number,
): Line {
  if (ui.switchingTo !== null)
    return [
      { text: `opening ${ui.switchingTo} ${theme.glyphs.ellipsis}  `, bold: true, colour: 'yellow' },
      ...keyHints([{ label: 'Esc', hint: 'cancel' }], width),
    ];
  if (isTypingCommand) return keyHints(COMMAND_HINTS, width);
  if (ui.question !== null) return questionLine(ui.question);
  if (ui.clusterList !== null) return keyHints(CLUSTER_HINTS, width);
  if (ui.remark) return [{ text: ui.remark, colour: 'yellow' }];
  if (ui.group !== null) return keyHints(PARTITION_BINDINGS, width);
  if (ui.typedLine !== null)
    return editedLine(ui.linePrompt ?? '/', ui.typedLine.text, ui.typedLine.cursor, width);
  const left: Line = [...(isReadOnly ? READ_ONLY : []), ...frozenNote(ui), ...notes(ui, theme)];
  return [...left, ...hints(bindings, width - widthOf(left))];
}

function questionLine(question: string): Line {
  return [
    { text: `${question}  `, bold: true, colour: 'yellow' },
    { text: 'y', bold: true },
    { text: ' yes  ', dim: true },
    { text: 'Esc', bold: true },
    { text: ' no', dim: true },
  ];
}

function frozenNote({ frozen, playback }: ViewState): Line {
  if (frozen === null) return [];
  const count: Span = { text: ` ${frozen.position + 1} of ${frozen.frames.length}  `, dim: true };
  // The scrubber line above shows the time, and the key hints include its keys.
  if (playback !== null) return [count];
  const time = timeOfDay(frozen.frames[frozen.position]?.nowMs ?? 0);
  return [
    { text: ` FROZEN ${time} `, inverse: true, bold: true },
    count,
    { text: '< >', bold: true },
    { text: ' step  ', dim: true },
    { text: '[ ]', bold: true },
    { text: ' event  ', dim: true },
  ];
}

const FILTER_COLUMNS_MAX = 40;

function notes({ busy, queued, writingThrough, filter }: ViewState, { glyphs }: Theme): Line {
  const texts = [
    ...(busy === null ? [] : [`${busy} ${glyphs.ellipsis}`]),
    ...(queued.length === 0 ? [] : [`then ${queued.join(', ')}`]),
    ...(writingThrough === null ? [] : [`writing through ${writingThrough}`]),
    ...(filter === '' ? [] : [`filter "${cut(filter, FILTER_COLUMNS_MAX, glyphs.ellipsis)}"`]),
  ];
  return texts.flatMap((text): readonly Span[] => [{ text, bold: true, colour: 'yellow' }, { text: '  ' }]);
}

type Hint = Pick<ViewBinding, 'label' | 'hint'>;

function hints(bindings: readonly Hint[], width: number): Line {
  const ordered = HINT_ORDER.flatMap((hint) => bindings.find((one) => one.hint === hint) ?? []);
  return keyHints(ordered, width);
}

/** Leaves out hints that do not fit. */
function keyHints(bindings: readonly Hint[], width: number): Line {
  const line: Span[] = [];
  for (const { hint, label } of bindings) {
    const more: Line = [
      { text: label, bold: true },
      { text: ` ${hint}  `, dim: true },
    ];
    if (widthOf(line) + widthOf(more) <= width) line.push(...more);
  }
  return line;
}
