/** Explains a finding: what happened, what should have happened, and the operations that show it. */

import { seconds } from '../../../base/text/figures.js';
import { type Html, html } from '../../../base/text/html.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { formatReply } from '../../../base/text/reply-text.js';
import { clipped, formatCommand, formatResponse, formatValue } from '../../check/operation-text.js';
import type { LastOperation } from '../../check/possible-states.js';
import { faultsAround, formatFault } from '../fault-text.js';
import type { Finding, RunOperation, TortureRun } from '../run.js';
import type { Explanation } from './explanation.js';
import { incidentTitle } from './incident-title.js';
import type { Incident } from './incidents.js';
import { orderSection } from './order-section.js';
import { remarkOnMore, tableOf } from './table.js';
import { lengthText } from './time-text.js';

/** Only the end of longer lists is shown. */
const ROWS_MAX = 10;
const MESSAGE_WIDTH_MAX = 1000;

/** `number` is the position of the incident in the picture. The incident is null if the finding has no place in the run. */
export function incidentSection(
  finding: Finding,
  run: TortureRun,
  incident: Incident | null,
  number: number,
): Html {
  const explanation = incident?.explanation ?? null;
  return html`<section class="incident">
<h2>${incidentTitle(finding, explanation?.last ?? null)}</h2>
${finding.type === 'not linearizable' ? [] : html`<p>${clipped(finding.message, MESSAGE_WIDTH_MAX)}</p>`}
${incident === null || explanation === null ? [] : lastOperationText(incident, explanation, run)}
${incident === null ? [] : html`<p><button type="button" data-incident="${number}">Show in the timeline</button></p>`}
${incident === null || finding.type !== 'not linearizable' ? [] : orderSection(finding.violation, incident)}
</section>`;
}

/** What the last operation returned, under which faults, and what it should have returned. */
function lastOperationText(incident: Incident, { last }: Explanation, run: TortureRun): Html {
  if (last === null) return html``;
  const { atMs, missed, recorded } = incident;
  const { client, command, invoked } = last.operation;
  const node = recorded(last.operation)?.node;
  const faults = faultsAround(run, invoked, atMs)
    .map((fault) => formatFault(fault, run))
    .join('; ');
  return html`<p>At ${seconds(invoked, 4)}, client ${clipped(toPrintableText(client))} sent
<code>${formatCommand(command)}</code>${node === undefined ? '' : ` to ${node}`}
and got <code>${formatResponse(last.operation)}</code>. ${missed === null ? '' : missedText(missed)}</p>
<p>${faults === '' ? 'There was no fault at that time.' : `Faults at that time: ${faults}.`}</p>
${statesText(last.states)}`;
}

function statesText(states: LastOperation['states']): Html {
  const rows = states.map(({ expected, values }) => ({
    cells: [
      clipped([...values].map(([key, value]) => formatValue(key, value)).join(', ')),
      clipped(formatReply(expected)),
    ],
  }));
  const [only] = rows.length === 1 ? rows : [];
  if (only !== undefined)
    return html`<p>Just before, only one state was possible: ${only.cells[0] ?? ''}.</p>`;
  return html`<p>Just before, these states were possible:</p>
${tableOf('Possible states', ['State', 'Response in that state'], rows.slice(0, ROWS_MAX))}
${remarkOnMore(rows.length, ROWS_MAX)}`;
}

function missedText({ client, command, endedMs, invokedMs, node, outcome }: RunOperation): Html {
  const result =
    outcome === 'acknowledged'
      ? `and which was acknowledged ${lengthText(endedMs - invokedMs)} later`
      : 'and whose outcome was unknown';
  return html`The response misses <code>${formatCommand(command)}</code>, which client ${clipped(toPrintableText(client))}
had sent to ${node} at ${seconds(invokedMs, 4)} ${result}.`;
}
