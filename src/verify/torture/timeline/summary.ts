/** The verdict in plain words, and the key figures of the run. */

import { formatCount, formatNumber } from '../../../base/text/count.js';
import { durationText } from '../../../base/text/duration.js';
import { type Html, html } from '../../../base/text/html.js';
import { figuresOf, type Leadership } from '../figures.js';
import { settingsText, type TortureRun } from '../run.js';
import { OUTCOMES } from './picture.js';
import { latencyOf } from './slices.js';

const SIGNS = { Ok: '✓', Illegal: '✗', Unknown: '?' } as const;

/** For the title of the page, too. */
export function verdictOf({ findings, verdict }: TortureRun): string {
  if (verdict === 'Ok') return 'No violation found';
  return verdict === 'Unknown' ? 'No verdict' : `${formatCount(findings.length, 'violation')} found`;
}

export function describeCluster(run: TortureRun): string {
  const { engine, nodes, seed } = run;
  const name = `${engine[0]?.toUpperCase()}${engine.slice(1)}`;
  return `${name}, ${formatCount(nodes.length, 'node')}${settingsText(run)}, seed ${seed}`;
}

export function verdictSection(run: TortureRun): Html {
  const started = new Date(run.startedAt).toISOString().replace('T', ' ').slice(0, 19);
  return html`<header>
<p class="quiet">conclave torture</p>
<h1 class="${run.verdict}"><span aria-hidden="true">${SIGNS[run.verdict]}</span> ${verdictOf(run)}</h1>
<p>${explanationOf(run)}</p>
<p class="quiet">${describeCluster(run)}. Started ${started} UTC, took ${durationText(run.endedMs)}.</p>
</header>`;
}

export function figuresSection(run: TortureRun): Html {
  return html`<dl class="figures">${figuresIn(run).map(
    ([name, value, detail]) => html`
<div><dt>${name}</dt><dd>${value}</dd><dd class="quiet">${detail}</dd></div>`,
  )}
</dl>`;
}

function explanationOf({ reason, verdict }: TortureRun): string {
  if (verdict === 'Ok') {
    return 'The cluster kept every promise: one order of the operations explains every response, no acknowledged write is missing, and the replicas are equal.';
  }
  const meaning =
    verdict === 'Unknown'
      ? 'No violation was found, but not everything was checked.'
      : 'The cluster broke its promises.';
  return reason === null ? meaning : `${meaning} ${reason}`;
}

type Figure = readonly [name: string, value: string, detail: string];

function figuresIn(run: TortureRun): readonly Figure[] {
  const { faults, faultsWithoutRequests, leadership, operations, outcomes } = figuresOf(run);
  const [acknowledged, refused, unknown] = OUTCOMES.map((outcome) => formatNumber(outcomes[outcome]));
  const lastEndMs = Math.max(0, ...run.faults.map(({ untilMs }) => untilMs));
  const healed = `the last one ended after ${durationText(Math.round(lastEndMs))}`;
  const unmet = faultsWithoutRequests === 0 ? '' : `; ${formatNumber(faultsWithoutRequests)} met no request`;
  return [
    [
      'Operations',
      formatNumber(operations),
      `${acknowledged} acknowledged, ${refused} refused, ${unknown} of unknown outcome`,
    ],
    ...latencyFigure(run),
    ['Faults', formatNumber(faults), faults === 0 ? '' : healed + unmet],
    ...(leadership === null ? [] : [leaderFigure(leadership)]),
  ];
}

function leaderFigure({ elections, longestGapMs }: Leadership): Figure {
  const gap = longestGapMs === 0 ? '' : `at most ${durationText(longestGapMs)} without a leader`;
  return ['Elections', formatNumber(elections), gap];
}

function latencyFigure({ operations }: TortureRun): readonly Figure[] {
  const latenciesMs: number[] = [];
  for (const { endedMs, invokedMs, outcome } of operations) {
    if (outcome === 'acknowledged') latenciesMs.push(endedMs - invokedMs);
  }
  const latency = latencyOf(latenciesMs);
  if (latency === null) return [];
  const [median, high, max] = latency.map(latencyText);
  return [['Latency', `${median}`, `median; 99 % within ${high}, all within ${max}`]];
}

/** With three digits, since most are short. */
function latencyText(ms: number): string {
  return ms < 100 ? `${Number(ms.toPrecision(3))} ms` : durationText(ms);
}
