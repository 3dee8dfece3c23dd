/** What a cluster did wrong, as an excerpt of the run: what was acknowledged, what was read then, under which fault. */

import { seconds } from '../../../base/text/figures.js';
import { toPrintable } from '../../../base/text/printable.js';
import { formatTable } from '../../../base/text/table.js';
import { indent } from '../../../base/text/text-width.js';
import type { FaultPeriod } from '../../../cluster/schedule/schedule.js';
import { clipped, formatCommand, formatResponse } from '../../../verify/check/operation-text.js';
import { faultsAround, formatFault } from '../../../verify/torture/fault-text.js';
import type { Finding, RunOperation, TortureRun } from '../../../verify/torture/run.js';
import { expectedText, incidentTitle } from '../../../verify/torture/timeline/incident-title.js';
import { incidentsOf } from '../../../verify/torture/timeline/incidents.js';

/** Before the wrong answer. */
const OPERATIONS_SHOWN_MAX = 5;
const VALUES_SHOWN_MAX = 5;

/** Between two blank lines; empty if there are no findings. */
export function formatFindings(run: TortureRun): string {
  const { findings } = run;
  const values = findings.filter((finding) => finding.type === 'wrong final value');
  const parts = [
    ...findings.flatMap((finding) => formatFinding(finding, run) ?? []),
    ...(values.length === 0 ? [] : [formatValues(values)]),
  ];
  return parts.length === 0 ? '' : `\n${parts.join('\n')}\n`;
}

/** Null for a wrong value: these are shown together. */
function formatFinding(finding: Finding, run: TortureRun): string | null {
  switch (finding.type) {
    case 'not linearizable':
      return formatViolation(finding, run);
    case 'wrong final value':
      return null;
    case 'replicas differ':
      return `The nodes have different data. ${finding.message}\n`;
    case 'no recovery':
      return `The cluster did not recover after the last fault had ended. ${finding.message}\n`;
    case 'wrong order':
    case 'wrong message':
    case 'token not growing':
    case 'two holders':
    case 'write not fenced':
    case 'wrong change':
    case 'two leaders':
    case 'request failed':
    case 'reply lost':
    case 'node lost':
      return `${finding.message}\n`;
  }
}

function formatValues(findings: readonly (Finding & { readonly type: 'wrong final value' })[]): string {
  const lines = findings
    .slice(0, VALUES_SHOWN_MAX)
    .map(({ key, message }) => `  ${clipped(toPrintable(key))}: ${message}\n`);
  const more = findings.length - lines.length;
  return `Keys with a wrong value at the end:\n${lines.join('')}${more > 0 ? `  and ${more} more\n` : ''}`;
}

function formatViolation(finding: Finding, run: TortureRun): string {
  const [incident] = incidentsOf(run, [finding]);
  if (incident === undefined) throw new Error('A violation has a place in the run.');
  const { atMs, contradicting, explanation, missed, related } = incident;
  const last = explanation?.last ?? null;
  const wrong = last === null ? undefined : incident.recorded(last.operation);
  const expected = last === null ? null : expectedText(last);
  const noteOn = (operation: RunOperation): string => {
    if (operation === missed) return '<- missing in the answer below';
    if (!contradicting.has(operation)) return '';
    return operation === wrong && expected !== null ? `<- expected ${expected}` : '<- contradicts the others';
  };
  const before = [...related].sort(inOrder).slice(-OPERATIONS_SHOWN_MAX);
  const shown = new Set([...(missed === null ? [] : [missed]), ...before, ...contradicting]);
  const rows = [...shown].sort(inOrder).map((operation) => [...cellsOf(operation), noteOn(operation)]);
  const fromMs = Math.min(...[...shown].map(({ invokedMs }) => invokedMs));
  return [
    `${incidentTitle(finding, last)}:\n`,
    indent(formatTable(COLUMNS, rows)),
    formatFaults(faultsAround(run, fromMs, atMs), run),
  ].join('');
}

function cellsOf({ client, command, endedMs, invokedMs, node, outcome, response }: RunOperation): string[] {
  const completed = outcome === 'acknowledged' ? endedMs : null;
  return [
    seconds(invokedMs, 3, ''),
    completed === null ? '-' : seconds(completed, 3, ''),
    ...[client, node, formatCommand(command), formatResponse({ completed, response })],
  ];
}

function inOrder(one: RunOperation, other: RunOperation): number {
  return one.invokedMs - other.invokedMs;
}

const COLUMNS = [
  { title: 'FROM', alignRight: true },
  { title: 'TO', alignRight: true },
  { title: 'CLIENT' },
  { title: 'NODE' },
  { title: 'COMMAND' },
  { title: 'ANSWER' },
  { title: '' },
] as const;

function formatFaults(faults: readonly FaultPeriod[], run: TortureRun): string {
  if (faults.length === 0) return 'There was no fault at that time.\n';
  const lines = faults.map(
    (fault) =>
      `  ${seconds(fault.fromMs, 3, '')} to ${seconds(fault.untilMs, 3)}  ${formatFault(fault, run)}\n`,
  );
  return `Faults at that time:\n${lines.join('')}`;
}
