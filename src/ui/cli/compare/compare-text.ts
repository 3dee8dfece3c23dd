/** A comparison as text: a plot of each engine on the same axes, then a table of their figures. */

import { factor, seconds, whole } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatTable } from '../../../base/text/table.js';
import { zoneNames } from '../../../contracts/zones/zones.js';
import type { WrongValue } from '../../../verify/check/final-values.js';
import type { EngineRun } from '../../../verify/compare/engine-run.js';
import type { CompareFault, ComparePlan } from '../../../verify/compare/plan.js';
import { chooseBucketMs, seriesOf } from '../../../verify/compare/series.js';
import type { Glyphs } from '../../terminal/glyphs.js';
import { formatEnginePlot, LABEL_CHARACTERS, scalesOf } from './engine-plot.js';

export interface CompareView {
  /** Characters per line. */
  readonly width: number;
  readonly glyphs: Glyphs;
  readonly cores: number;
  readonly paint: Paint;
}

const BROKEN_SHOWN_MAX = 10;

export function formatComparison(plan: ComparePlan, runs: readonly EngineRun[], view: CompareView): string {
  const { cores, glyphs, paint, width } = view;
  const bucketMs = chooseBucketMs(plan.durationMs, width - LABEL_CHARACTERS);
  const all = runs.map((run) => ({ run, series: seriesOf(run.completions, run.durationMs, bucketMs) }));
  const scales = scalesOf(all.map(({ series }) => series));
  const plots = all.map(
    ({ run, series }) =>
      `${paint('bold', run.engine)}  ${describeFault(plan.fault, run)}\n${formatEnginePlot(run, series, scales, glyphs, paint)}\n`,
  );
  return [
    `${describePlan(plan)}\nEngines are measured one after the other; nodes and clients share ${cores} cores.\n\n`,
    ...plots,
    formatFigures(plan, runs, paint),
    ...runs.map((run) => formatReadBack(run, paint)),
  ].join('');
}

function describePlan(plan: ComparePlan): string {
  const { clients, durationMs, nodes, readPercent, seed, zoneDelay, zones } = plan;
  const located =
    zones === undefined
      ? ''
      : `\nZones: ${zones}, with ${zoneDelay ? `a delay of ${zoneDelay} each way` : 'no delay'}.`;
  const load = readPercent === 0 ? 'writes' : `${100 - readPercent} % writes, ${readPercent} % reads`;
  const clientCount = clients === 1 ? '1 client' : `${clients} clients`;
  return `${nodes} nodes, ${clientCount}, ${load}, ${durationMs / 1000} s, seed ${seed}.${located}`;
}

function describeFault(kind: CompareFault | null, { fault }: EngineRun): string {
  if (fault === null || kind === null) return 'undisturbed';
  const { beganAtMs, clientsAtVictim, clientsElsewhere, liftedAtMs, victim, wasLeader } = fault;
  const node = `${victim} (${wasLeader ? 'the leader' : 'no leader'})`;
  const when =
    liftedAtMs === null ? `at ${seconds(beganAtMs)}` : `from ${seconds(beganAtMs)} to ${seconds(liftedAtMs)}`;
  return `${node} ${ACTIONS[kind]} ${when}, with ${clientsAtVictim} of ${clientsAtVictim + clientsElsewhere} clients`;
}

const ACTIONS: Readonly<Record<CompareFault, string>> = {
  'kill-leader': 'killed',
  pause: 'paused',
  isolate: 'isolated',
};

type Figure = readonly [name: string, value: (run: EngineRun) => string];

function formatFigures(plan: ComparePlan, runs: readonly EngineRun[], paint: Paint): string {
  const unit = plan.readPercent === 0 ? 'write' : 'operation';
  const groups: readonly (readonly [string, readonly Figure[]])[] = [
    ['one client', costs(unit, (run) => run.oneClient)],
    [
      plan.fault === null ? 'all clients' : 'all clients, before the fault',
      [
        ...costs(unit, (run) => run.steady),
        ['longest gap for a client', (run) => ms(worst(run.steadyGaps.othersMs, run.steadyGaps.victimsMs))],
      ],
    ],
    ...(plan.zones === undefined ? [] : [['median latency by zone', zoneFigures(plan)] as const]),
    ...(plan.fault === null ? [] : [['after the fault began', faultFigures(unit)] as const]),
    ['total', outcomeFigures(unit)],
  ];
  const rows = groups.flatMap(([title, figures]) => [
    [paint('bold', title), ...runs.map(() => '')],
    ...figures.map(([name, value]) => [`  ${name}`, ...runs.map((run) => value(run))]),
  ]);
  const columns = [
    { title: '' },
    ...runs.map((run) => ({ title: run.engine.toUpperCase(), alignRight: true })),
  ];
  return `${formatTable(columns, rows)}\n`;
}

function costs(unit: string, of: (run: EngineRun) => EngineRun['steady']): readonly Figure[] {
  return [
    [`${unit}s per second`, (run) => String(Math.round(of(run).operationsPerSecond))],
    ['median latency', (run) => ms(of(run).medianMs)],
    ['p99 latency', (run) => ms(of(run).p99Ms)],
    [`messages per ${unit}, all nodes`, (run) => factor(of(run).messagesPerOperation)],
    [`bytes per ${unit}, between nodes`, (run) => whole(of(run).bytesPerOperation)],
    [`fsyncs per ${unit}, all nodes`, (run) => factor(of(run).fsyncsPerOperation)],
  ];
}

function zoneFigures({ readPercent, zones }: ComparePlan): readonly Figure[] {
  const kinds = [
    ...(readPercent < 100 ? ['writes' as const] : []),
    ...(readPercent > 0 ? ['reads' as const] : []),
  ];
  return [
    ['zone of the leader', (run) => run.zones?.find(({ hasLeader }) => hasLeader)?.name ?? '-'],
    ...kinds.flatMap((kind) =>
      zoneNames(zones).map(
        (name, at): Figure => [`${kind} in ${name}`, (run) => ms(run.zones?.[at]?.[kind].medianMs ?? null)],
      ),
    ),
  ];
}

function faultFigures(unit: string): readonly Figure[] {
  return [
    [`${unit}s per second`, ({ fault }) => whole(fault?.pace.operationsPerSecond ?? null)],
    ['median latency', ({ fault }) => ms(fault?.pace.medianMs ?? null)],
    ['longest gap for clients of other nodes', ({ fault }) => ms(fault?.gaps.othersMs ?? null)],
    ['longest gap for clients of that node', ({ fault }) => ms(fault?.gaps.victimsMs ?? null)],
    ['longest time without any acknowledgement', ({ fault }) => ms(fault?.gaps.anybodyMs ?? null)],
    ['all clients served again after', ({ fault }) => ms(fault?.allServedAfterMs ?? null)],
  ];
}

function outcomeFigures(unit: string): readonly Figure[] {
  return [
    [`${unit}s acknowledged`, ({ outcomes }) => String(outcomes.acknowledged)],
    ['rejected, without effect', ({ outcomes }) => String(outcomes.refused)],
    ['unknown outcome', ({ outcomes }) => String(outcomes.unknown)],
  ];
}

function formatReadBack({ engine, readBack }: EngineRun, paint: Paint): string {
  const { broken, keys } = readBack;
  if (broken.length === 0) {
    return `${paint('green', 'kept')} ${engine}: all ${keys} keys hold their last acknowledged value\n`;
  }
  const shown = broken.slice(0, BROKEN_SHOWN_MAX).map((one) => `  ${describeBroken(one)}\n`);
  const more = broken.length > shown.length ? `  and ${broken.length - shown.length} more\n` : '';
  return `${paint('red', 'broken')} ${engine}: ${broken.length} of ${keys} keys do not hold their last acknowledged value\n${shown.join('')}${more}`;
}

function describeBroken({ acknowledged, found, key }: WrongValue): string {
  return `${key}: expected ${acknowledged ?? 'no value'}, found ${found ?? 'no value'}`;
}

function worst(...gaps: readonly (number | null)[]): number | null {
  const known = gaps.filter((gap) => gap !== null);
  return known.length === 0 ? null : Math.max(...known);
}

function ms(value: number | null): string {
  return value === null ? '-' : `${value < 10 ? value.toFixed(1) : Math.round(value)} ms`;
}
