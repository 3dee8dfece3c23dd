/** The result of `conclave sim`, as text and as JSON. */

import { seconds } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import type { CampaignProgress, CampaignResult } from '../../../verify/sim/campaigns/campaign.js';
import type { ShardCounts } from '../../../verify/sim/checkers/shard-counts.js';
import { countText, nodesText, simulatedText, spanText } from './figures.js';
import { flagWords, type PlanRequest } from './plan-flags.js';

function replayCommand(seed: number, request: PlanRequest): string {
  return `conclave sim replay ${seed}${flagWords(request)}`;
}

function shrinkCommand(seed: number, request: PlanRequest): string {
  return `conclave sim shrink ${seed}${flagWords(request)}`;
}

/** The progress line. */
export function progressText(progress: CampaignProgress, runs: number, elapsedMs: number): string {
  const hoursPerMinute = progress.simulatedMs / 60 / Math.max(1, elapsedMs);
  const found = progress.hasViolation ? 'violation found, finishing current runs' : 'no violation';
  return `${progress.runs} of ${countText(runs, 'run')}, ${found}, ${hoursPerMinute.toFixed(1)} simulated hours per minute …`;
}

/**
 * For example `2000 runs, 11.2 simulated hours in 1.9 minutes (350x real time), no violation`; ends with a
 * line break.
 */
export function formatVerdict(result: CampaignResult, elapsedMs: number, paint: Paint): string {
  const { runs, simulatedMs, seed, digest, unchecked } = result;
  const ratio = Math.round(simulatedMs / Math.max(1, elapsedMs));
  const found = result.found === null ? paint('green', 'no violation') : paint('red', 'violation found');
  const seeds = runs === 1 ? `seed ${seed}` : `seeds ${seed} to ${seed + runs - 1}`;
  const lines = [
    `${countText(runs, 'run')}, ${simulatedText(simulatedMs)} in ${spanText(elapsedMs)} (${ratio}x real time), ${found}`,
    paint('dim', `${seeds}, digest ${digest}`),
  ];
  if (result.shardCounts !== undefined) lines.push(paint('dim', shardCountsText(result.shardCounts)));
  if (unchecked > 0) {
    lines.push(
      `${countText(unchecked, 'history', 'histories')} too hard to check for linearizability; all other checks were made`,
    );
  }
  return lines.map((line) => `${line}\n`).join('');
}

function shardCountsText({ checkpoints, drops, moves, rejoins, snapshots }: ShardCounts): string {
  return [
    countText(moves, 'move'),
    `${countText(drops, 'replica')} deleted`,
    `${rejoins} returned`,
    `${countText(snapshots, 'snapshot')} sent`,
    countText(checkpoints, 'checkpoint'),
  ].join(', ');
}

/** The violation, the last events before it, and how to replay it. Ends with a line break. */
export function formatViolation(
  found: NonNullable<CampaignResult['found']>,
  request: PlanRequest,
  lastLines: readonly string[],
  paint: Paint,
): string {
  const { plan, violation } = found;
  const lines = [
    paint('red', `Violated: ${violation.invariant}`),
    `  ${violation.message}`,
    `  seed ${plan.seed}, ${nodesText(plan)}, after ${seconds(violation.timeMs, 3)} of virtual time`,
    '',
    'Last events:',
    ...lastLines.map((line) => `  ${line}`),
    '',
    `Replay it: ${paint('cyan', replayCommand(plan.seed, request))}`,
    `Shrink it: ${paint('cyan', shrinkCommand(plan.seed, request))}`,
    '',
  ];
  return `${lines.join('\n')}\n`;
}

/** The output of `conclave sim --json`, described in docs/internals/simulator.md. */
export interface SimReport
  extends Pick<
    CampaignResult,
    'seed' | 'runs' | 'digest' | 'steps' | 'operations' | 'unchecked' | 'shardCounts'
  > {
  readonly simulatedSeconds: number;
  readonly elapsedSeconds: number;
  readonly violations: readonly ReportedViolation[];
}

interface ReportedViolation {
  readonly seed: number;
  readonly nodes: number;
  readonly invariant: string;
  readonly message: string;
  readonly timeMs: number;
  readonly replay: string;
  readonly shrink: string;
}

export function reportOf(result: CampaignResult, request: PlanRequest, elapsedMs: number): SimReport {
  const { seed, runs, simulatedMs, digest, steps, operations, unchecked, found } = result;
  return {
    seed,
    runs,
    simulatedSeconds: Math.round(simulatedMs) / 1000,
    elapsedSeconds: Math.round(elapsedMs) / 1000,
    digest,
    steps,
    operations,
    unchecked,
    ...(result.shardCounts && { shardCounts: result.shardCounts }),
    violations: found === null ? [] : [reportViolation(found, request)],
  };
}

function reportViolation(
  { plan, violation }: NonNullable<CampaignResult['found']>,
  request: PlanRequest,
): ReportedViolation {
  const { seed, nodes } = plan;
  return {
    seed,
    nodes: nodes.length,
    ...violation,
    replay: replayCommand(seed, request),
    shrink: shrinkCommand(seed, request),
  };
}
