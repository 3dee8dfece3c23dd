/**
 * Draws a torture run as one HTML file that needs no network: the verdict, what contradicts it, and a timeline of
 * operations, faults and leaders. The script and the style of the page are built from `page/`.
 */

import { htmlPage } from '../../../base/system/html-page.js';
import { Html, html } from '../../../base/text/html.js';
import { processName, senderName } from '../../../contracts/members/proxy-name.js';
import type { TortureRun } from '../run.js';
import { embeddedJson } from './embedded.js';
import { incidentSection } from './incident-section.js';
import { incidentsOf } from './incidents.js';
import { periodLists } from './period-lists.js';
import { pictureOf } from './picture-of-run.js';
import { describeCluster, figuresSection, verdictOf, verdictSection } from './summary.js';
import { remarkOnMore } from './table.js';
import { timelineSection } from './timeline-section.js';

const FINDINGS_MAX = 20;

/** The file stays below 5 MB, however long the run was. `npm run build` must have run before. */
export function timelineHtml(judged: TortureRun): string {
  const run = withShownNames(judged);
  const findings = run.findings.slice(0, FINDINGS_MAX);
  const incidents = incidentsOf(run, findings);
  const picture = pictureOf(run, incidents);
  const sections = findings.map((finding) => {
    const number = incidents.findIndex((incident) => incident.finding === finding);
    return incidentSection(finding, run, incidents[number] ?? null, number);
  });
  const body = html`${verdictSection(run)}
<main>
${sections}${remarkOnMore(run.findings.length, FINDINGS_MAX)}
${figuresSection(run)}
${timelineSection(run, picture)}
${periodLists(run)}
</main>
<script type="application/json" id="picture">${new Html(embeddedJson(picture))}</script>`;
  return htmlPage('timeline', `${verdictOf(run)}: ${describeCluster(run)}`, body);
}

/** Clients call the endpoint, and faults strike its proxy. */
function withShownNames(run: TortureRun): TortureRun {
  return {
    ...run,
    operations: run.operations.map((operation) => ({ ...operation, node: senderName(operation.node) })),
    faults: run.faults.map((fault) => ({ ...fault, nodes: fault.nodes.map(processName) })),
    findings: run.findings.map((one) => ('node' in one ? { ...one, node: senderName(one.node) } : one)),
  };
}
