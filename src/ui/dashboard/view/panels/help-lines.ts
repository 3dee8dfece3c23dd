/** The help page: all keys by group, and a legend. */

import { BLANK, type Line } from '../../../../base/text/span.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { Binding, ViewBinding } from '../../control/binding.js';
import type { Abilities } from '../../control/controller.js';
import type { View } from '../../control/view-state.js';
import { VIEW_NAMES, VIEWS, viewsOf } from '../../control/views.js';
import { signsText } from '../shards/replica-signs.js';
import type { Theme } from '../theme.js';

const GROUPS = [
  ['look', 'VIEW'],
  ['time', 'HISTORY'],
  ['replay', 'PLAYBACK'],
  ['act', 'SELECTED NODE'],
  ['command', 'COMMANDS'],
  ['other', 'OTHER'],
] as const;
const LABEL_COLUMNS = 12;
const INFERRED_SIGN = '?       no message has told it; none tells of timers or applied entries';

export function helpLines(
  general: readonly Binding[],
  can: Abilities,
  shown: View,
  theme: Theme,
): readonly Line[] {
  const { engine, replay, shards } = can;
  const ofView = (view: View): readonly Line[] => {
    const { keys } = VIEWS[view];
    return keys === undefined || replay
      ? []
      : section(`${keys.heading} (${VIEW_NAMES.indexOf(view) + 1})`, keys.all(can));
  };
  const first = VIEWS[shown].keys?.active === undefined ? null : shown;
  const groups = [
    ...(first === null ? [] : ofView(first)),
    ...GROUPS.flatMap(([group, title]) =>
      section(
        title,
        general.filter((binding) => binding.group === group),
      ),
    ),
    ...viewsOf(can)
      .filter((view) => view !== first)
      .flatMap(ofView),
  ];
  const signs = ENGINES[engine].hasSharedLog ? logSigns(theme) : proposalSigns(theme);
  return [
    ...groups,
    ...legend([
      ...(shards === undefined ? [] : gridSigns(theme)),
      ...signs,
      ...(can.isInferred ? [INFERRED_SIGN] : []),
    ]),
  ];
}

function section(title: string, bindings: readonly ViewBinding[]): readonly Line[] {
  const labelled = bindings.filter(({ label }) => label !== '');
  return labelled.length === 0 ? [] : [[{ text: title, dim: true }], ...labelled.map(keyLine), BLANK];
}

function keyLine({ label, help }: ViewBinding): Line {
  return [{ text: `  ${label.padEnd(LABEL_COLUMNS)}`, bold: true }, { text: help }];
}

function legend(texts: readonly string[]): readonly Line[] {
  return [[{ text: 'LEGEND', dim: true }], ...texts.map((text): Line => [{ text: `  ${text}` }])];
}

function gridSigns({ glyphs }: Theme): readonly string[] {
  return [
    signsText(['leader', 'follower', 'pre-candidate', 'candidate', 'recovering', 'none'], glyphs),
    `${signsText(['arriving', 'leaving'], glyphs)}: the ring moves the replica; it arrives as a learner`,
    `${signsText(['down', 'paused', 'silent', 'cut off'], glyphs)} from a majority of the shard`,
  ];
}

function proposalSigns({ glyphs }: Theme): readonly string[] {
  const bars = [0, Math.floor(glyphs.levels.length / 2), glyphs.levels.length - 1];
  return [
    `${bars.map((height) => glyphs.levels[height]).join('')}     its proposals chosen per second; highlighted if rounds were lost`,
    `7.n2    ballot 7 of proposer n2; ballots skip ahead after a restart`,
  ];
}

function logSigns({ glyphs }: Theme): readonly string[] {
  return [
    `A B C   committed entries of terms 1, 2, 3; highlighted once applied`,
    `a b c   uncommitted entries; underlined if they replaced others`,
    `${glyphs.absent}       no entry     ${glyphs.compacted} in the snapshot     ${glyphs.overwritten} overwritten`,
    `${glyphs.barFull}${glyphs.barFull}${glyphs.barEmpty}     time left until the node starts an election`,
    `${glyphs.ownEntry}       the entry of your latest write`,
  ];
}
