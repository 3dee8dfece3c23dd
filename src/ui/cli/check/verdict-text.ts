/** The result of checking a history, as text. */

import { formatCount, formatNumber } from '../../../base/text/count.js';
import { seconds } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatReply } from '../../../base/text/reply-text.js';
import { formatTable } from '../../../base/text/table.js';
import { indent } from '../../../base/text/text-width.js';
import type { Operation } from '../../../verify/check/history.js';
import type { ExactTimes } from '../../../verify/check/history-clock.js';
import { clipped, formatCommand, formatKeys, formatResponse } from '../../../verify/check/operation-text.js';
import type { ExceededBound, Violation } from '../../../verify/check/verdict.js';
import type { FileReport } from './history-file.js';

/** Only the end of longer lists is shown. */
const OPERATIONS_SHOWN_MAX = 10;

const ADVICE: Readonly<Record<ExceededBound, string>> = {
  time: 'Reached the time limit. Raise it with --time-limit.',
  memory: 'Reached the memory limit. Raise it with --memory.',
  steps: 'Reached the step limit.',
};

/** Ends with a line break. */
export function formatCheck(report: FileReport, paint: Paint): string {
  const { result } = report;
  if (result.verdict === 'Ok') {
    return `${paint('green', 'Ok')}: the history is linearizable.\n${formatTally(report)}`;
  }
  if (result.verdict === 'Unknown') {
    const { keyGroups, keyGroupsChecked } = result.tally;
    const checked =
      keyGroups === 0 ? '' : ` ${keyGroupsChecked} of ${keyGroups} key groups are linearizable.`;
    return `${paint('yellow', 'Unknown')}: ${ADVICE[result.exceeded]}${checked}\n${formatTally(report)}`;
  }
  return `${paint('red', 'Illegal')}: the history is not linearizable.\n${formatTally(report)}\n${formatViolation(result.violation, report.exactTimes)}`;
}

function formatTally({ result, failed, unanswered, timeMs }: FileReport): string {
  const { operations, unknownOutcomes, clients, keyGroups } = result.tally;
  const parts = [
    formatCount(operations, 'operation'),
    ...(unknownOutcomes === 0 ? [] : [`${formatNumber(unknownOutcomes)} with unknown outcome`]),
    ...(unanswered === 0 ? [] : [`${formatNumber(unanswered)} without a response`]),
    ...(failed === 0 ? [] : [`${formatNumber(failed)} failed and ignored`]),
    formatCount(clients, 'client'),
    ...(keyGroups === 0 ? [] : [formatCount(keyGroups, 'key group')]),
    seconds(timeMs, 2),
  ];
  return `${parts.join(', ')}\n`;
}

function formatViolation(
  { keys, prefix, prefixEnd, isShortest, placed, unplaced }: Violation,
  exact: ExactTimes = new Map(),
): string {
  const shortest = isShortest
    ? 'The shortest illegal prefix'
    : 'An illegal prefix (there may be a shorter one)';
  const rows = unplaced.map(({ operation, expected }) => [
    ...operationCells(operation, exact),
    `expected ${clipped(formatReply(expected))}`,
  ]);
  return [
    `${shortest} ends at time ${exact.get(prefixEnd) ?? prefixEnd}. Its ${formatCount(prefix.length, 'operation')} on ${formatKeys(keys)}${tailNote(prefix)}:\n`,
    formatOperations(prefix, exact),
    `\nAn order that explains ${placed.length} of them${tailNote(placed)}:\n`,
    formatOperations(placed, exact),
    `\nOperations that do not fit into this order:\n`,
    indent(
      formatTable(
        [...OPERATION_COLUMNS, { title: 'IF NEXT IN THIS ORDER' }],
        rows.slice(0, OPERATIONS_SHOWN_MAX),
      ),
    ),
    ...(rows.length > OPERATIONS_SHOWN_MAX ? [`  and ${rows.length - OPERATIONS_SHOWN_MAX} more\n`] : []),
  ].join('');
}

function tailNote(operations: readonly Operation[]): string {
  return operations.length > OPERATIONS_SHOWN_MAX ? `, the last ${OPERATIONS_SHOWN_MAX}` : '';
}

const OPERATION_COLUMNS = [
  { title: 'CLIENT' },
  { title: 'INVOKED', alignRight: true },
  { title: 'COMPLETED', alignRight: true },
  { title: 'COMMAND' },
  { title: 'RESPONSE' },
] as const;

function formatOperations(operations: readonly Operation[], exact: ExactTimes): string {
  if (operations.length === 0) return '  (none)\n';
  return indent(
    formatTable(
      OPERATION_COLUMNS,
      operations.slice(-OPERATIONS_SHOWN_MAX).map((one) => operationCells(one, exact)),
    ),
  );
}

function operationCells(operation: Operation, exact: ExactTimes): string[] {
  const { client, command, invoked, completed } = operation;
  return [
    clipped(toPrintableText(client)),
    String(exact.get(invoked) ?? invoked),
    completed === null ? '-' : String(exact.get(completed) ?? completed),
    formatCommand(command),
    formatResponse(operation),
  ];
}
