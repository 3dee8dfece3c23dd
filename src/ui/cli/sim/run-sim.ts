/**
 * Runs `conclave sim`: starts workers, shows progress, stops at once on Ctrl-C, and collects the last events
 * before a violation.
 */

import { availableParallelism } from 'node:os';
import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import type { Progress } from '../../../base/system/progress.js';
import {
  type CampaignProgress,
  type CampaignRequest,
  type CampaignResult,
  type FoundViolation,
  runCampaign,
} from '../../../verify/sim/campaigns/campaign.js';
import { type SimulationWorker, withWorkers } from '../../../verify/sim/campaigns/simulation-worker.js';
import type { TranscriptOptions } from '../../../verify/sim/transcript/transcript-writer.js';
import type { CommandContext } from '../command-context.js';
import { progressText } from './campaign-text.js';
import { countText, simulatedText } from './figures.js';
import { flagWords, type PlanRequest, planOf } from './plan-flags.js';

export interface SimRequest {
  readonly seed: number;
  readonly runs: number;
  /** Null: one per core. */
  readonly jobs: number | null;
  readonly plan: PlanRequest;
  readonly progress: Progress;
  readonly interruptible: CommandContext['interruptible'];
  /** Called before the first run, once the simulation can be interrupted. */
  readonly onStart: () => void;
}

export interface SimResult {
  readonly campaign: CampaignResult;
  readonly elapsedMs: number;
  /** The last events before the violation, if any. */
  readonly lastLines: readonly string[];
}

const LAST_LINES = 12;
const SENTENCES: TranscriptOptions = {
  format: 'sentences',
  isVerbose: false,
  fromMs: 0,
  toMs: Number.POSITIVE_INFINITY,
  width: 0,
  isUnicode: true,
  isColoured: false,
};

/** Throws `InterruptedError`, with the progress so far, on Ctrl-C. */
export async function runSim(request: SimRequest): Promise<SimResult> {
  const { seed, runs, plan } = request;
  const jobs = Math.min(request.jobs ?? availableParallelism(), runs);
  const campaign: CampaignRequest = { seed, runs, planOf: (each) => planOf(each, plan) };
  const { progress } = request;
  const startedMs = performance.now();
  let last: CampaignProgress = { runs: 0, simulatedMs: 0, hasViolation: false };
  const onProgress = (now: CampaignProgress): void => {
    last = now;
    progress.update(progressText(now, runs, performance.now() - startedMs));
  };
  try {
    return await request.interruptible((signal) =>
      withWorkers(jobs, signal, async (workers) => {
        request.onStart();
        const runners = workers.map((worker) => runnerOf(worker, plan.bug));
        const result = await runCampaign(campaign, runners, onProgress);
        const elapsedMs = performance.now() - startedMs;
        const lastLines = result.found === null ? [] : await lastEvents(workers, result.found, plan.bug);
        return { campaign: result, elapsedMs, lastLines };
      }),
    );
  } catch (error) {
    progress.clear();
    if (!isAbort(error)) throw error;
    throw new InterruptedError(interruptedText(request, last));
  } finally {
    progress.clear();
  }
}

function runnerOf(worker: SimulationWorker, bug: string | null): Parameters<typeof runCampaign>[1][number] {
  return (plan) => worker.run({ plan, bug, transcript: null });
}

/** Repeats the run, which is identical step by step, this time with a transcript. */
async function lastEvents(
  workers: readonly SimulationWorker[],
  { plan }: FoundViolation,
  bug: string | null,
): Promise<readonly string[]> {
  let lines: string[] = [];
  await workers[0]?.run(
    { plan, bug, transcript: SENTENCES },
    {
      onLines: (more) => {
        lines = [...lines, ...more.map((line) => line.text)].slice(-LAST_LINES);
      },
    },
  );
  return lines;
}

function interruptedText({ seed, runs, plan }: SimRequest, last: CampaignProgress): string {
  const found = last.hasViolation ? 'violation found' : 'no violation so far';
  const again = `conclave sim --seed ${seed} --runs ${runs}${flagWords(plan)}`;
  return `Interrupted after ${last.runs} of ${countText(runs, 'run')}, ${simulatedText(last.simulatedMs)}: ${found}. Run again: ${again}`;
}
