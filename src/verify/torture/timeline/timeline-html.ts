/**
 * Draws a torture run as one HTML file that needs no network: the verdict, what contradicts it, and a timeline of
 * operations, faults and leaders. The script and the style of the page are built from `page/`.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { builtFile } from '../../../base/system/built-file.js';
import type { TortureRun } from '../run.js';
import { embeddedJson } from './embedded.js';
import { Html, html } from './html.js';
import { incidentSection } from './incident-section.js';
import { incidentsOf } from './incidents.js';
import { periodLists } from './period-lists.js';
import { pictureOf } from './picture-of-run.js';
import { describeCluster, figuresSection, verdictOf, verdictSection } from './summary.js';
import { remarkOnMore } from './table.js';
import { timelineSection } from './timeline-section.js';

const FINDINGS_MAX = 20;

/** The file stays below 5 MB, however long the run was. `npm run build` must have run before. */
export function timelineHtml(run: TortureRun): string {
  const [style, script] = [pagePart('style.css'), pagePart('page.js')];
  const findings = run.findings.slice(0, FINDINGS_MAX);
  const incidents = incidentsOf(run, findings);
  const picture = pictureOf(run, incidents);
  const sections = findings.map((finding) => {
    const number = incidents.findIndex((incident) => incident.finding === finding);
    return incidentSection(finding, run, incidents[number] ?? null, number);
  });
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policyFor(style, script)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${verdictOf(run)}: ${describeCluster(run)}</title>
<style>${style}</style>
</head>
<body>
${verdictSection(run)}
<main>
${sections}${remarkOnMore(run.findings.length, FINDINGS_MAX)}
${figuresSection(run)}
${timelineSection(run, picture)}
${periodLists(run)}
</main>
<script type="application/json" id="picture">${new Html(embeddedJson(picture))}</script>
<script>${script}</script>
</body>
</html>
`.markup;
}

function pagePart(name: string): Html {
  return new Html(readFileSync(builtFile('timeline', name), 'utf8'));
}

/** Allows only this style and this script, and no connection. So not even a flaw in escaping could do harm. */
function policyFor(style: Html, script: Html): string {
  const hashOf = ({ markup }: Html): string =>
    `'sha256-${createHash('sha256').update(markup).digest('base64')}'`;
  return `default-src 'none'; style-src ${hashOf(style)}; script-src ${hashOf(script)}; base-uri 'none'; form-action 'none'`;
}
