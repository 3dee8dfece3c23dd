/** One round in detail: throughput over time, latency, and what it cost the nodes. */

import type { Paint } from '../../../base/text/paint.js';
import { formatTable } from '../../../base/text/table.js';
import type { Round } from '../../../verify/bench/measurement/result.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { mebibytes, milliseconds, short, whole } from './figures.js';
import { framedPlot } from './framed-plot.js';

const TIME_STEP = 10;
/** Every fourth bucket has twice the latency. */
const LATENCY_STEP = 8;

export interface BenchView {
  readonly glyphs: Glyphs;
  readonly paint: Paint;
}

export function formatRound({ costs, load }: Round, view: BenchView): string {
  const { bucketMs, requestsPerSecond } = load.throughput;
  const throughput = framedPlot(
    requestsPerSecond,
    { ...view, colour: 'green' },
    whole(Math.max(...requestsPerSecond)),
    TIME_STEP,
    (column) => `${Number(((column * bucketMs) / 1000).toFixed(1))}s`,
  );
  const most = Math.max(...load.histogram.map(({ requests }) => requests));
  const histogram = framedPlot(
    load.histogram.map(({ requests }) => requests),
    { ...view, colour: 'cyan' },
    `${short((100 * most) / load.requests)} %`,
    LATENCY_STEP,
    (column) => short(load.histogram[column]?.fromMs ?? null),
  );
  const title = (text: string): string => `${view.paint('dim', text)}\n`;
  return [
    [
      title('requests per second'),
      throughput,
      title('requests by latency in ms, logarithmic'),
      histogram,
    ].join(''),
    formatLatency(load),
    formatNodes(costs),
    formatReplication(costs),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function formatLatency({ latency, requestsPerSecond }: Round['load']): string {
  const columns = ['REQUESTS/S', 'P50', 'P90', 'P99', 'P99.9', 'MAX'].map((title) => ({
    title,
    alignRight: true,
  }));
  const figures = latency === null ? [] : Object.values(latency);
  return formatTable(columns, [[whole(requestsPerSecond), ...figures.map(milliseconds)]]);
}

function formatNodes({ nodes }: Round['costs']): string {
  if (nodes.length === 0) return 'What this costs the nodes is not known, because not all of them answer.\n';
  const columns = [
    { title: 'NODE' },
    ...['CPU', 'CPU/REQUEST', 'MEMORY'].map((title) => ({ title, alignRight: true })),
  ];
  const rows = nodes.map(({ cpuMicrosecondsPerRequest, cpuSeconds, id, rssBytes }) => [
    id,
    `${short(cpuSeconds)} s`,
    `${short(cpuMicrosecondsPerRequest)} µs`,
    mebibytes(rssBytes),
  ]);
  return formatTable(columns, rows);
}

function formatReplication({ bytesPerPut, fsyncsPerPut, messagesPerPut }: Round['costs']): string {
  if (fsyncsPerPut === null) return '';
  const figures = [
    `${short(fsyncsPerPut)} fsyncs`,
    `${short(messagesPerPut)} messages between nodes`,
    `${short(bytesPerPut)} bytes between nodes`,
  ];
  return `Each put costs the cluster ${figures.join(', ')}.\n`;
}
