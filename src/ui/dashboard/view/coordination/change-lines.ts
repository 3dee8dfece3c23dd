/** The latest changes of keys, the newest last. */
import { dateTime } from '../../../../base/system/date-time.js';
import { type Line, padded, plainText, type Span } from '../../../../base/text/span.js';
import { textWidth } from '../../../../base/text/text-width.js';
import { revisionText } from '../../../../cluster/api/changes.js';
import { eventColour } from '../../../terminal/revision-text.js';
import { changeText } from '../../model/change-text.js';
import type { Coordination, RecentChange } from '../../model/coordination.js';
import { lineOf, shortName } from '../../model/keys/key-name.js';

/** The rest is for the command or the value. */
const KEY_SHARE_MAX = 0.45;
const GAP = '  ';

type Change = Exclude<RecentChange, { readonly type: 'gap' }>;

/** `changes` are those that pass the filter, and `position` is that of the selected one. */
export function changeLines(
  watch: Coordination['watch'],
  { changes, position }: { readonly changes: readonly RecentChange[]; readonly position: number | null },
  { height, width }: { readonly height: number; readonly width: number },
  ellipsis: string,
): readonly Line[] {
  const top = Math.min(position ?? changes.length, Math.max(0, changes.length - height + 1));
  const shown = changes.slice(top, top + Math.max(0, height - 1));
  const facts = shown.map(factsOf);
  const widths = (facts.find(({ length }) => length > 1) ?? facts[0] ?? []).map((_, at) =>
    Math.max(...facts.map((row) => row[at]?.text.length ?? 0)),
  );
  const rest = widths.reduce((left, columns) => left - columns - GAP.length, width);
  const keyColumnsMax = Math.max(8, Math.floor(KEY_SHARE_MAX * rest));
  const keys = shown.map((change) => (change.type === 'gap' ? { text: '' } : keyOf(change, keyColumnsMax)));
  const keyColumns = Math.max(0, ...keys.map(({ text }) => textWidth(text)));
  const rows = shown.map((change, row): Line => {
    const start = (facts[row] ?? []).flatMap((span, at) => [
      padded(span, widths[at] ?? 0, ellipsis),
      { text: GAP },
    ]);
    if (change.type === 'gap')
      return [...start, { text: `changes may be missing: ${change.reason}`, colour: 'yellow' }];
    const key = padded(keys[row] ?? { text: '' }, keyColumns, ellipsis);
    return [...start, key, { text: GAP + detailOf(change, rest - keyColumns - GAP.length) }];
  });
  const title: Span = { text: 'CHANGES  ', dim: true };
  if (position === null) return [[title, stateOf(watch, changes.length > 0)], ...rows];
  return [
    [title, { text: `FROZEN ${position + 1} of ${changes.length}; Esc lets the list move`, bold: true }],
    ...rows.map(
      (row, at): Line =>
        top + at === position
          ? [{ text: '> ' }, ...row].map(({ text }) => ({ text, inverse: true }))
          : [{ text: '  ' }, ...row],
    ),
  ];
}

function stateOf(watch: Coordination['watch'], hasChanges: boolean): Span {
  if (watch === null) return { text: 'asking the cluster', dim: true };
  if ('progress' in watch) return { text: watch.progress, dim: true };
  if ('failure' in watch) return { text: `interrupted: ${watch.failure}`, colour: 'yellow' };
  const origin =
    'node' in watch
      ? `database 0, watched on ${watch.node}`
      : `all databases, up to revision ${watch.revision}`;
  return { text: `${origin}${hasChanges ? '' : '; none yet'}`, dim: true };
}

/** The cells before the key. */
function factsOf(change: RecentChange): readonly Span[] {
  const time = { text: dateTime(change.timeMs), dim: true };
  if (change.type === 'gap') return [time];
  if (change.type !== 'revision')
    return [
      time,
      { text: revisionText(change), dim: true },
      { text: change.type, colour: change.type === 'put' ? 'green' : 'red' },
    ];
  const { database, event, revision } = change;
  return [
    time,
    { text: String(revision), dim: true },
    { text: `db${database}`, dim: true },
    { text: event, colour: eventColour(event) },
  ];
}

function keyOf({ key }: Change, columns: number): Span {
  return key === null ? { text: 'all keys', dim: true } : { text: plainText(shortName(key, columns)) };
}

function detailOf(change: Change, columns: number): string {
  if (change.type === 'revision') return changeText(change, columns);
  return change.value === undefined ? '' : lineOf(change.value);
}
