/** The part of the page in which the script draws: controls, and one canvas for each track. */
import { formatCount, formatNumber } from '../../../base/text/count.js';
import { type Html, html } from '../../../base/text/html.js';
import type { TortureRun } from '../run.js';
import type { Picture } from './picture.js';
import { PERIODS_MAX } from './picture-of-run.js';

export function timelineSection(run: TortureRun, picture: Picture): Html {
  return html`<section id="timeline">
<h2>Timeline</h2>
${remarksOn(run, picture).map((remark) => html`<p class="remark">${remark}</p>`)}
<noscript><p class="remark">The timeline needs JavaScript. The lists below do not.</p></noscript>
<div class="toolbar">
<button type="button" data-action="zoomIn" aria-label="Zoom in">+</button>
<button type="button" data-action="zoomOut" aria-label="Zoom out">−</button>
<button type="button" data-action="earlier" aria-label="Earlier">←</button>
<button type="button" data-action="later" aria-label="Later">→</button>
<button type="button" data-action="showAll">Whole run</button>
${incidentButton(picture)}
<output id="range"></output>
</div>
<div id="chart" tabindex="0" role="group" aria-label="Timeline" aria-describedby="keys">
<canvas id="backdrop" aria-hidden="true"></canvas>
<div id="cursor" hidden></div>
${track('axis', html``)}
${run.faults.length === 0 ? [] : track('faults', html`<h3>Faults</h3>`)}
${run.leaders.length === 0 ? [] : track('leaders', html`<h3>${run.sharding === undefined ? 'Leader' : 'Leaders of all nodes and of each shard'}</h3>`)}
${track('throughput', html`<h3>Operations per second</h3>`)}
${track('latency', html`<h3>Latency</h3>${legend({ median: 'median', high: '99 %', max: 'maximum' })}`)}
${track('clients', html`<h3>Clients</h3>${legend({ acknowledged: 'acknowledged', refused: 'refused', unknown: 'unknown outcome', ...incidentMeanings(picture) })}`)}
</div>
<p id="keys" class="quiet">Drag to move. Zoom with two fingers<span class="desktop">, or with Ctrl and the wheel. Keys: ← → + −, 0 for the
whole run, n and p for the next and previous operation${picture.incidents.length === 0 ? '' : ', v for a violation'}</span>.</p>
<div id="tooltip" role="status" hidden></div>
</section>`;
}

function incidentButton({ incidents }: Picture): Html {
  if (incidents.length === 0) return html``;
  const text = incidents.length === 1 ? 'Violation' : 'Next violation';
  return html`<button type="button" data-action="nextIncident">${text}</button>`;
}

function track(name: string, heading: Html): Html {
  return html`<div class="track ${name}"><div class="heading">${heading}</div><canvas id="${name}" aria-hidden="true"></canvas></div>`;
}

function incidentMeanings({ incidents }: Picture): Readonly<Record<string, string>> {
  if (incidents.length === 0) return {};
  const hasMissed = incidents.some(({ missed }) => missed !== null);
  return {
    contradicting: 'contradicts the others',
    ...(hasMissed ? { missed: 'change that it misses' } : {}),
    related: 'same key',
  };
}

/** Samples by CSS class, with their meaning. */
function legend(meanings: Readonly<Record<string, string>>): readonly Html[] {
  return Object.entries(meanings).map(([name, text]) => html` <span><i class="${name}"></i> ${text}</span>`);
}

/** What the picture leaves out. */
function remarksOn({ faults, leaders, operations }: TortureRun, picture: Picture): readonly string[] {
  const drawn = picture.operations.length;
  const isComplete = drawn === operations.length;
  return [
    ...(isComplete
      ? []
      : [
          `${formatNumber(drawn)} of ${formatCount(operations.length, 'operation')} are drawn one by one: those near violations and unknown outcomes first, and a sample of the rest. The others are counted, and drawn as pale blocks.`,
        ]),
    ...(Math.max(faults.length, leaders.length) <= PERIODS_MAX
      ? []
      : [`Only the first ${formatNumber(PERIODS_MAX)} faults and leaders are drawn.`]),
  ];
}
