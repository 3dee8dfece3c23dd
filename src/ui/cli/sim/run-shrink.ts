/**
 * Runs `conclave sim shrink`: finds the smallest plan that still violates the same invariant as the plan of a
 * seed.
 */

import { InterruptedError, isAbort } from '../../../base/errors/interrupted.js';
import { UserError } from '../../../base/errors/user-error.js';
import { checkWritable } from '../../../base/input/user-file.js';
import type { Progress } from '../../../base/system/progress.js';
import { seconds } from '../../../base/text/figures.js';
import type { Paint } from '../../../base/text/paint.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { withWorkers } from '../../../verify/sim/campaigns/simulation-worker.js';
import { type Shrunk, shrink, type TryPlan } from '../../../verify/sim/driver/shrink.js';
import type { Plan } from '../../../verify/sim/plan.js';
import { clientCountOf } from '../../../verify/sim/plan.js';
import { faultSentence } from '../../../verify/sim/transcript/fault-text.js';
import type { CommandContext } from '../command-context.js';
import type { ChooseOutput, Replaced } from '../output-file.js';
import { countText, nodesText } from './figures.js';
import { planFileText } from './plan-file.js';
import { flagWords, type PlanRequest, planOf } from './plan-flags.js';

const RUNS_MAX = 1_000;

export interface ShrinkRequest {
  readonly seed: number;
  readonly plan: PlanRequest;
  /** File to write the smallest plan to. */
  readonly output: string | null;
  readonly chooseOutput: ChooseOutput;
  readonly progress: Progress;
  readonly interruptible: CommandContext['interruptible'];
}

export interface ShrinkResult {
  readonly original: Plan;
  readonly shrunk: Shrunk;
  readonly replaced?: Replaced | undefined;
}

/** Throws `NO_VIOLATION` if there is nothing to shrink, `InterruptedError` on Ctrl-C. */
export async function runShrink(request: ShrinkRequest): Promise<ShrinkResult> {
  const { seed, plan: choices, output } = request;
  if (output !== null) checkWritable(output);
  const original = planOf(seed, choices);
  const file = output === null ? null : await request.chooseOutput(output, 'a simulation plan');
  const shrunk = await shrinkInWorker(original, request);
  if (shrunk === null) {
    throw new UserError(
      'NO_VIOLATION',
      `Seed ${seed} violates no invariant, so there is nothing to shrink.`,
      `Replay it: conclave sim replay ${seed}${flagWords(choices)}`,
    );
  }
  await file?.write(
    planFileText({ plan: shrunk.plan, bug: choices.bug, invariant: shrunk.violation.invariant }),
  );
  return { original, shrunk, replaced: file?.replaced };
}

async function shrinkInWorker(
  plan: Plan,
  { plan: { bug }, progress, interruptible }: ShrinkRequest,
): Promise<Shrunk | null> {
  let last = 'the plan has not become smaller yet';
  const onRun = (runs: number, smallest: Plan): void => {
    last = `${countText(runs, 'run')}, ${smallest.faults.length} of ${countText(plan.faults.length, 'fault')} left`;
    progress.update(`${last} …`);
  };
  try {
    return await interruptible((signal) =>
      withWorkers(1, signal, async ([worker]) => {
        if (worker === undefined) return null;
        let idle: readonly number[] = [];
        const tryPlan: TryPlan = async (candidate) => {
          const outcome = await worker.run({ plan: candidate, bug, transcript: null });
          idle = outcome.idleFaults;
          return outcome.violation;
        };
        return shrink(plan, tryPlan, { runsMax: RUNS_MAX, onRun, idleFaults: () => idle });
      }),
    );
  } catch (error) {
    if (!isAbort(error)) throw error;
    throw new InterruptedError(`Interrupted: ${last}.`);
  } finally {
    progress.clear();
  }
}

/** Ends with a line break. */
export function formatShrunk(
  { original, shrunk }: ShrinkResult,
  request: ShrinkRequest,
  paint: Paint,
): string {
  const { plan, violation, runs, isSmallest } = shrunk;
  const { faults, nodes } = plan;
  const { seed, output } = request;
  const before = `${countText(original.faults.length, 'fault')}, ${countText(clientCountOf(original), 'client')}, ${seconds(original.durationMs, 3)}`;
  const after = `${countText(faults.length, 'fault')}, ${countText(clientCountOf(plan), 'client')}, ${seconds(plan.durationMs, 3)}`;
  const next =
    output === null
      ? `Save it: ${paint('cyan', `conclave sim shrink ${seed}${flagWords(request.plan)} --output plan.json`)}`
      : `Replay it: ${paint('cyan', `conclave sim replay --plan ${shellWord(output)}`)}`;
  const lines = [
    paint('red', `Violated: ${violation.invariant}`),
    `  ${violation.message}`,
    `  after ${seconds(violation.timeMs, 3)} of virtual time, on ${nodesText(plan)}`,
    '',
    faults.length === 0 ? 'No faults needed.' : 'Faults needed:',
    ...faults.map((fault) => `  ${faultSentence(fault, nodes)}`),
    '',
    `Before: ${before}`,
    `After:  ${after} (${countText(runs, 'run')}${isSmallest ? '' : ', the limit; a smaller plan may exist'})`,
    '',
    next,
  ];
  return `${lines.join('\n')}\n`;
}

/** The output of `--json`, described in docs/internals/simulator.md. */
export function shrunkToJson({ original, replaced, shrunk }: ShrinkResult, request: ShrinkRequest): unknown {
  const { plan, violation, runs, isSmallest } = shrunk;
  return {
    seed: request.seed,
    bug: request.plan.bug,
    ...violation,
    runs,
    isSmallest,
    replaced,
    faultsBefore: original.faults.length,
    faults: plan.faults.map((fault) => faultSentence(fault, plan.nodes)),
    output: request.output,
    plan,
  };
}
