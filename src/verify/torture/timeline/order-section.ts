/** The order that explains most responses of a violation, and the operations that do not fit into it. */

import { formatCount, formatNumber } from '../../../base/text/count.js';
import { seconds } from '../../../base/text/figures.js';
import { type Html, html } from '../../../base/text/html.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatReply } from '../../../base/text/reply-text.js';
import type { Operation } from '../../check/history.js';
import { clipped, formatCommand, formatKeys, formatResponse } from '../../check/operation-text.js';
import type { Violation } from '../../check/verdict.js';
import type { Incident } from './incidents.js';
import { type Row, remarkOnMore, tableOf } from './table.js';
import { lengthText } from './time-text.js';

/** Of the operations that do not fit. */
const ROWS_MAX = 10;

export function orderSection({ keys, placed, prefix, unplaced }: Violation, incident: Incident): Html {
  const { explanation, recorded } = incident;
  const { keys: shownKeys = [], missed = null, order = [] } = explanation ?? {};
  const rowOf = (operation: Operation, remark: string, style = ''): Row => {
    const { client, command, completed, invoked } = operation;
    return {
      cells: [
        clipped(toPrintableText(client)),
        recorded(operation)?.node ?? '',
        formatCommand(command),
        `${formatResponse(operation)}${remark}`,
        seconds(invoked, 4),
        completed === null ? '' : lengthText(completed - invoked),
      ],
      style,
    };
  };
  return html`<details><summary>The last operations on ${formatKeys(shownKeys)}</summary>
<p>No order of the ${formatCount(prefix.length, 'operation')} on ${formatKeys(keys)} explains all responses. This is the end
of one that contains ${formatNumber(placed.length)} of them. Those with an expected response do not fit into it.</p>
${tableOf(
  'The last operations',
  ['Client', 'Node', 'Command', 'Response', 'Start', 'Took'],
  [
    ...order.map((operation) => rowOf(operation, '', operation === missed ? 'missed' : '')),
    ...unplaced
      .slice(0, ROWS_MAX)
      .map(({ expected, operation }) =>
        rowOf(operation, `, expected ${clipped(formatReply(expected))}`, 'contradicting'),
      ),
  ],
)}
${remarkOnMore(unplaced.length, ROWS_MAX)}
</details>`;
}
