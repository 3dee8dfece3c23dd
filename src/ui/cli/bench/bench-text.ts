/** A benchmark as text: the cluster in detail, then a table of medians if there are rivals. */

import { durationText } from '../../../base/text/duration.js';
import { milliseconds, significant, whole } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatTable } from '../../../base/text/table.js';
import {
  isLimitedByGenerator,
  mediansOf,
  type SystemResult,
  typicalRound,
} from '../../../verify/bench/measurement/result.js';
import type { Workload } from '../../../verify/bench/workload.js';
import type { BenchPlan } from './bench-flags.js';
import { type BenchView, formatRound } from './round-text.js';
import type { BenchRun } from './run-bench.js';

/** A cluster that falls behind this share of the requested rate cannot keep up. */
const KEEPS_UP_SHARE = 0.98;

export function formatBench(plan: BenchPlan, run: BenchRun, view: BenchView): string {
  const [cluster, ...rivals] = run.systems;
  const round = cluster === undefined ? undefined : typicalRound(cluster);
  if (cluster === undefined || round === undefined) return '';
  const which = plan.rounds === 1 ? '' : `, the median of ${plan.rounds} rounds`;
  return [
    `${view.paint('bold', cluster.name)}  ${cluster.description}${which}\n${describeWorkload(plan)}\n`,
    formatRound(round, view),
    ...(rivals.length === 0 ? [] : [formatComparison(cluster, rivals)]),
    formatNotes(plan, run, view.paint),
  ].join('\n');
}

function formatNotes(
  plan: BenchPlan,
  { keyPrefix, keysLeft, missing, systems }: BenchRun,
  paint: Paint,
): string {
  const left = `some keys: ${keysLeft} They start with ${keyPrefix}`;
  return [
    ...systems.map((system) => formatErrors(system, paint)),
    ...missing.map((name) => `${paint('yellow', 'left out')} ${name}: it is not installed\n`),
    ...(plan.keepsKeys ? [`The keys are kept. They start with ${keyPrefix}\n`] : []),
    ...(keysLeft === null ? [] : [`${paint('yellow', 'kept')} ${left}\n`]),
    ...systems.map((system) => formatRate(plan.workload, system, paint)),
    ...systems.map((system) => formatGenerator(system, paint)),
  ].join('');
}

function describeWorkload({ isSpread, workload }: BenchPlan): string {
  const { clients, durationMs, keys, pipeline, putShare, ratePerSecond, requests, valueBytes } = workload;
  const puts = `${significant(100 * putShare)} % puts`;
  return [
    `${clients} ${clients === 1 ? 'client' : 'clients'}${isSpread ? ' at all nodes' : ''}`,
    ...(pipeline === 1 ? [] : [`${pipeline} requests at once`]),
    putShare === 1 ? 'puts' : putShare === 0 ? 'gets' : puts,
    `values of ${valueBytes} bytes`,
    `${keys} keys`,
    ...(ratePerSecond === null ? [] : [`${ratePerSecond} requests a second`]),
    durationMs === null ? `${requests} requests` : durationText(durationMs),
  ].join(', ');
}

function formatComparison(cluster: SystemResult, rivals: readonly SystemResult[]): string {
  const figures = [
    ['requests per second', 'requestsPerSecond', whole],
    ['p50 latency', 'p50Ms', milliseconds],
    ['p90 latency', 'p90Ms', milliseconds],
    ['p99 latency', 'p99Ms', milliseconds],
    ['p99.9 latency', 'p999Ms', milliseconds],
    ['longest latency', 'maxMs', milliseconds],
    ['CPU µs per request', 'cpuMicrosecondsPerRequest', significant],
  ] as const;
  const own = mediansOf(cluster);
  const others = rivals.map(mediansOf);
  const rows = figures.map(([title, name, text]) => [
    title,
    text(own[name]),
    ...others.flatMap((other) => [text(other[name]), ratio(own[name], other[name])]),
  ]);
  const columns = [
    { title: 'MEDIANS' },
    ...[cluster.name.toUpperCase(), ...rivals.flatMap(({ name }) => [name.toUpperCase(), 'RATIO'])].map(
      (title) => ({ title, alignRight: true }),
    ),
  ];
  const names = rivals.map(({ description, name }) => `${name}: ${description}.\n`);
  return `${formatTable(columns, rows)}\nA ratio of 2 means: twice the figure of the other system.\n${names.join('')}`;
}

function ratio(own: number | null, other: number | null): string {
  return own === null || other === null || other === 0 ? '-' : (own / other).toFixed(2);
}

function formatErrors({ name, rounds }: SystemResult, paint: Paint): string {
  const totals = new Map<string, number>();
  for (const [kind, count] of rounds.flatMap(({ load }) => Object.entries(load.errors))) {
    totals.set(kind, (totals.get(kind) ?? 0) + count);
  }
  return [...totals]
    .map(([kind, count]) => `${paint('red', 'failed')} ${name}: ${count} times ${kind}\n`)
    .join('');
}

function formatRate({ ratePerSecond }: Workload, system: SystemResult, paint: Paint): string {
  const reached = mediansOf(system).requestsPerSecond ?? 0;
  if (ratePerSecond === null || reached >= KEEPS_UP_SHARE * ratePerSecond) return '';
  return `${paint('yellow', 'behind')} ${system.name} reached ${whole(reached)} of ${ratePerSecond} requests a second\n`;
}

function formatGenerator(system: SystemResult, paint: Paint): string {
  const alone = `the generator alone reaches ${whole(system.generatorPerSecond)}/s`;
  if (!isLimitedByGenerator(system)) return `${paint('green', 'ok')} ${system.name}: ${alone}\n`;
  return `${paint('yellow', 'limited')} ${system.name}: ${alone}, so it may be what limits this rate\n`;
}
