/** One round in detail: throughput over time, latency, and what it cost the nodes. */

import { milliseconds, significant, sizeText, whole } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatTable } from '../../../base/text/table.js';
import type { Round } from '../../../verify/bench/measurement/result.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { columnPlot, tickLabels, timeLabel, withAxes } from '../../terminal/plot.js';

const ROWS = 5;
const INDENT = 12;
const TIME_STEP = 10;
/** Every fourth bucket has twice the latency. */
const LATENCY_STEP = 8;

export interface BenchView {
  readonly glyphs: Glyphs;
  readonly paint: Paint;
}

export function formatRound({ costs, load }: Round, view: BenchView): string {
  const { bucketMs, requestsPerSecond } = load.throughput;
  const counts = load.histogram.map(({ requests }) => requests);
  const [fastest, most] = [Math.max(...requestsPerSecond), Math.max(...counts)];
  const times = { ...view, indent: INDENT, width: requestsPerSecond.length, tickColumns: TIME_STEP };
  const latencies = { ...times, width: counts.length, tickColumns: LATENCY_STEP };
  const share = `${significant((100 * most) / load.requests)} %`;
  const title = (text: string): string => `${view.paint('dim', text)}\n`;
  return [
    [
      title('requests per second'),
      withAxes(columnPlot(requestsPerSecond, ROWS, fastest, view.glyphs), whole(fastest), 'green', times),
      tickLabels(times, (column) => timeLabel(column * bucketMs)),
      title('requests by latency in ms, logarithmic'),
      withAxes(columnPlot(counts, ROWS, most, view.glyphs), share, 'cyan', latencies),
      tickLabels(latencies, (column) => significant(load.histogram[column]?.fromMs ?? null)),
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
    `${significant(cpuSeconds)} s`,
    `${significant(cpuMicrosecondsPerRequest)} µs`,
    sizeText(rssBytes),
  ]);
  return formatTable(columns, rows);
}

function formatReplication({ bytesPerPut, fsyncsPerPut, messagesPerPut }: Round['costs']): string {
  if (fsyncsPerPut === null) return '';
  const figures = [
    `${significant(fsyncsPerPut)} fsyncs`,
    `${significant(messagesPerPut)} messages between nodes`,
    `${significant(bytesPerPut)} bytes between nodes`,
  ];
  return `Each put costs the cluster ${figures.join(', ')}.\n`;
}
