/** The faults and leaders of a run as text, for those who cannot see the picture or want to search it. */

import { seconds } from '../../../base/text/figures.js';
import { type Html, html } from '../../../base/text/html.js';
import type { TortureRun } from '../run.js';
import { type Row, remarkOnMore, tableOf } from './table.js';
import { lengthText } from './time-text.js';

const ROWS_MAX = 1000;

export function periodLists({ faults, leaders, sharding }: TortureRun): readonly Html[] {
  const ifSharded = (cell: string): readonly string[] => (sharding === undefined ? [] : [cell]);
  return [
    listOf(
      'Faults',
      ['Fault', 'Nodes'],
      faults.map((fault) => ({ ...fault, cells: [fault.text, fault.nodes.join(', ')] })),
    ),
    listOf(
      'Leaders',
      [...ifSharded('Shard'), 'Leader', 'Term'],
      leaders.map((period) => ({
        ...period,
        cells: [...ifSharded(String(period.shard ?? 'all nodes')), period.leader, String(period.term)],
      })),
    ),
  ];
}

interface Entry extends Row {
  readonly fromMs: number;
  readonly untilMs: number;
}

function listOf(name: string, titles: readonly string[], entries: readonly Entry[]): Html {
  if (entries.length === 0) return html``;
  const rows = entries.slice(0, ROWS_MAX).map(({ cells, fromMs, untilMs }) => ({
    cells: [...cells, seconds(fromMs, 3), lengthText(untilMs - fromMs)],
  }));
  return html`<details><summary>${name} as a list</summary>
${tableOf(name, [...titles, 'Start', 'Lasted'], rows)}${remarkOnMore(entries.length, ROWS_MAX)}
</details>`;
}
