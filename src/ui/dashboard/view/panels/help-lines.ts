/** The help page: all keys by group, and a legend. */

import { BLANK, type Line } from '../../../../base/text/span.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { Binding } from '../../control/binding.js';
import type { Abilities } from '../../control/controller.js';
import { signsText } from '../shards/replica-signs.js';
import type { Theme } from '../theme.js';

const GROUPS = [
  ['look', 'VIEW'],
  ['time', 'HISTORY'],
  ['replay', 'PLAYBACK'],
  ['act', 'SELECTED NODE'],
  ['command', 'COMMANDS'],
  ['other', 'OTHER'],
  ['log', 'IN THE LOG (2)'],
  ['ring', 'IN THE RING (5)'],
  ['keys', 'IN THE KEYS (8)'],
  ['application', 'IN THE APPLICATION (9)'],
] as const;
const LABEL_COLUMNS = 12;

export function helpLines(
  bindings: readonly Binding[],
  { engine, shards }: Abilities,
  theme: Theme,
  first?: Binding['group'],
): readonly Line[] {
  const ordered = GROUPS.toSorted(([one], [other]) => Number(other === first) - Number(one === first));
  const groups = ordered.flatMap(([group, title]) => {
    const members = bindings.filter((binding) => binding.group === group && binding.label !== '');
    return members.length === 0 ? [] : [[{ text: title, dim: true }], ...members.map(keyLine), BLANK];
  });
  const signs = ENGINES[engine].hasSharedLog ? logSigns(theme) : proposalSigns(theme);
  return [...groups, ...legend([...(shards === undefined ? [] : gridSigns(theme)), ...signs])];
}

function keyLine({ label, help }: Binding): Line {
  return [{ text: `  ${label.padEnd(LABEL_COLUMNS)}`, bold: true }, { text: help }];
}

function legend(texts: readonly string[]): readonly Line[] {
  return [[{ text: 'LEGEND', dim: true }], ...texts.map((text): Line => [{ text: `  ${text}` }])];
}

function gridSigns({ glyphs }: Theme): readonly string[] {
  return [
    signsText(['leader', 'follower', 'candidate', 'recovering', 'none'], glyphs),
    `${signsText(['arriving', 'leaving'], glyphs)}: the ring moves the replica; it arrives as a learner`,
    `${signsText(['down', 'paused', 'silent', 'cut off'], glyphs)} from a majority of the shard`,
  ];
}

function proposalSigns({ glyphs }: Theme): readonly string[] {
  const bars = [0, Math.floor(glyphs.levels.length / 2), glyphs.levels.length - 1];
  return [
    `${bars.map((height) => glyphs.levels[height]).join('')}     operations chosen per second; highlighted if rounds were lost`,
    `7.n2    ballot 7 of proposer n2; ballots skip ahead after a restart`,
  ];
}

function logSigns({ glyphs }: Theme): readonly string[] {
  return [
    `A B C   committed entries of terms 1, 2, 3; highlighted once applied`,
    `a b c   uncommitted entries; underlined if they replaced others`,
    `${glyphs.absent}       no entry     ${glyphs.compacted} in the snapshot     ${glyphs.overwritten} overwritten`,
    `${glyphs.barFull}${glyphs.barFull}${glyphs.barEmpty}     time left until the node starts an election`,
    `beats   the interval of the leader's heartbeats, in ms`,
  ];
}
