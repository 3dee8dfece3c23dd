/** The result of a torture run, as text. */

import { formatCount, formatNumber } from '../../../base/text/count.js';
import { durationText } from '../../../base/text/duration.js';
import { seconds } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatFault, metNoRequest } from '../../../verify/torture/fault-text.js';
import { type CoordinationFigures, figuresOf } from '../../../verify/torture/figures.js';
import { settingsText, type TortureRun } from '../../../verify/torture/run.js';
import type { TortureProgress } from '../../../verify/torture/torture-cluster.js';
import { formatFindings } from './finding-text.js';

/** Ends with a line break. */
export function formatRun(run: TortureRun, paint: Paint): string {
  return [`${formatVerdict(run, paint)}\n`, formatFindings(run), formatFigures(run)].join('');
}

/** For example `Ok  seed 7: 29,874 operations, 17 faults`. Ends with a line break. */
export function formatRunLine(run: TortureRun, paint: Paint): string {
  const { faults, faultsWithoutRequests, operations } = figuresOf(run);
  const unmet =
    faultsWithoutRequests === 0 ? '' : `, of which ${formatNumber(faultsWithoutRequests)} met no request`;
  return `${paint('green', run.verdict)}  seed ${run.seed}: ${formatCount(operations, 'operation')}, ${formatCount(faults, 'fault')}${unmet}\n`;
}

function formatVerdict({ reason, verdict }: TortureRun, paint: Paint): string {
  switch (verdict) {
    case 'Ok':
      return `${paint('green', 'Ok')}: the cluster kept every promise.`;
    case 'Unknown':
      return `${paint('yellow', 'Unknown')}: no violation was found, but not everything was checked. ${reason}`;
    case 'Illegal':
      return `${paint('red', 'Illegal')}: the cluster broke its promises.`;
  }
}

function formatFigures(run: TortureRun): string {
  const { coordination, faults, leadership, operations, outcomes } = figuresOf(run);
  const { acknowledged, refused, unknown } = outcomes;
  const lines = [
    `${run.nodes.length} nodes with ${run.engine}${settingsText(run)}, seed ${run.seed}, ${durationText(run.endedMs)}`,
    `${formatCount(operations, 'operation')}: ${formatNumber(acknowledged)} acknowledged, ${formatNumber(refused)} refused, ${formatNumber(unknown)} of unknown outcome`,
    ...(coordination === null ? [] : coordinationLines(coordination)),
    formatCount(faults, 'fault') +
      (leadership === null ? '' : `, ${formatCount(leadership.elections, 'election')}`),
    ...run.faults
      .filter(metNoRequest)
      .map((fault) => `${formatFault(fault, run)} at ${seconds(fault.fromMs)} met no request`),
    ...(leadership === null || leadership.gapsMs === 0
      ? []
      : [
          `${durationText(leadership.gapsMs)} without a leader${run.sharding === undefined ? '' : ' in the worst shard'}, ${durationText(leadership.longestGapMs)} at most at a time`,
        ]),
  ];
  return lines.map((line) => `${line}\n`).join('');
}

function coordinationLines(figures: CoordinationFigures): readonly string[] {
  const { compactedWatches, fencedWrites, grants, pausedHolders, revisions } = figures;
  const locks = `${formatCount(grants, 'lock')} granted: ${formatCount(pausedHolders, 'holder')} paused, ${formatCount(fencedWrites, 'write')} fenced off`;
  const watched = `${formatCount(revisions, 'revision')} watched, ${formatNumber(compactedWatches)} times COMPACTED`;
  return revisions === 0 ? [locks] : [locks, watched];
}

/** The progress line. */
export function progressText(
  { elapsedMs, faults, phase, tally }: TortureProgress,
  durationMs: number,
): string {
  const done = formatCount(tally.acknowledged + tally.refused + tally.unknown, 'operation');
  const now = phase === 'load' ? `${seconds(elapsedMs, 0, '')} of ${seconds(durationMs, 0)}` : `${phase} …`;
  return [now, done, ...faults].join(' · ');
}
