/** Runs `conclave sim replay`, as a transcript or for the dashboard. */

import { UserError, usageError } from '../../../base/errors/user-error.js';
import type { Paint } from '../../../base/text/paint.js';
import { formatJson, visible } from '../../../base/text/printable.js';
import type { TranscriptOptions } from '../../../verify/sim/transcript/transcript-writer.js';
import type { Violation } from '../../../verify/sim/violation.js';
import { hasUnicode } from '../../terminal/glyphs.js';
import type { CommandContext } from '../command-context.js';
import { type PlanInFile, readPlanFile } from './plan-file.js';
import { type PlanFlags, planOf, readPlanFlags } from './plan-flags.js';
import { replay } from './replay.js';
import { formatOutcome, formatPlan, outcomeToJson } from './replay-text.js';
import { atMidnight, WatchedRun } from './watched-run.js';

const WIDTH_IN_PIPE = 80;
const WIDTH_MIN = 40;
const SPEED_USUAL = 0.1;

export interface ReplayFlags extends PlanFlags {
  readonly plan?: string | undefined;
  /** In milliseconds. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly all: boolean;
  readonly follow: boolean;
  readonly speed?: number | undefined;
}

/** A run to replay in the dashboard, and the part to show. */
export interface ReplayView {
  readonly source: WatchedRun;
  /** On the clock of the source. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly speed: number;
  /** A line on how the run differs from the one in its plan file; empty if it does not. */
  readonly describeDifference: (violation: Violation | null) => string;
}

/** The same run, for a dashboard. Throws usage errors. */
export async function watchReplay(
  seed: number | undefined,
  flags: ReplayFlags,
  context: CommandContext,
): Promise<ReplayView> {
  const { plan, bug, ...saved } = await selectedPlan(seed, flags, context);
  const { fromMs, toMs } = parseWindow(flags);
  const speed = flags.speed ?? SPEED_USUAL;
  return {
    source: new WatchedRun(plan, bug),
    fromMs: atMidnight(fromMs),
    toMs: atMidnight(toMs),
    speed,
    describeDifference: (violation) => describeDifference(saved, violation),
  };
}

/** Returns the violation, or null. Throws usage errors. */
export async function runReplay(
  seed: number | undefined,
  flags: ReplayFlags,
  isJson: boolean,
  context: CommandContext,
): Promise<Violation | null> {
  const { paint } = context;
  const { plan, bug, ...saved } = await selectedPlan(seed, flags, context);
  const speed = flags.follow ? (flags.speed ?? SPEED_USUAL) : null;
  const transcript = transcriptOptionsOf(flags, isJson, paint);
  if (!isJson) context.write(formatPlan(plan, bug, paint));
  const write = (line: string): void => context.write(`${line}\n`);
  const outcome = await replay({ task: { plan, bug, transcript }, speed, write, context });
  if (outcome === null) return null;
  context.write(
    isJson ? `${formatJson(outcomeToJson(outcome))}\n` : formatOutcome(outcome, plan.engine, paint),
  );
  const difference = describeDifference(saved, outcome.violation);
  if (difference !== '') context.writeMessage(difference);
  return outcome.violation;
}

/** A plan fixes the faults. What the nodes do about them depends on the version of conclave. */
function describeDifference(
  { invariant, isConverted }: Partial<PlanInFile>,
  violation: Violation | null,
): string {
  if (invariant !== undefined && invariant !== violation?.invariant) {
    const found = violation === null ? 'no invariant' : `"${violation.invariant}"`;
    return `This run differs from the saved one: it violates ${found}, not "${visible(invariant)}". The plan was edited, or saved by another version of conclave. To find the violation again, run conclave sim.\n`;
  }
  return isConverted
    ? 'An earlier version of conclave saved this plan. The faults and the violated invariant are the same, but the steps may differ.\n'
    : '';
}

async function selectedPlan(
  seed: number | undefined,
  flags: ReplayFlags,
  context: CommandContext,
): Promise<Partial<PlanInFile> & Pick<PlanInFile, 'plan' | 'bug'>> {
  if (flags.plan !== undefined && seed === undefined) return readPlanFile(flags.plan);
  if (seed === undefined || flags.plan !== undefined) {
    throw usageError(
      'USAGE',
      flags.plan === undefined
        ? 'No run given.'
        : 'A seed cannot be combined with --plan, which has its own.',
      'Give either a seed or --plan FILE.',
    );
  }
  const request = await readPlanFlags(flags, context);
  return { plan: planOf(seed, request), bug: request.bug };
}

function parseWindow(flags: ReplayFlags): { readonly fromMs: number; readonly toMs: number } {
  const fromMs = flags.from ?? 0;
  const toMs = flags.to ?? Number.POSITIVE_INFINITY;
  if (toMs < fromMs) {
    throw new UserError(
      'BAD_DURATION',
      '--to is before --from.',
      'Give the earlier time as --from.',
      'usage',
    );
  }
  return { fromMs, toMs };
}

function transcriptOptionsOf(flags: ReplayFlags, isJson: boolean, paint: Paint): TranscriptOptions {
  return {
    ...parseWindow(flags),
    format: isJson ? 'json' : 'lanes',
    isVerbose: flags.all,
    width: Math.max(WIDTH_MIN, process.stdout.columns || WIDTH_IN_PIPE),
    isUnicode: hasUnicode(process.env),
    isColoured: paint('dim', 'x') !== 'x',
  };
}
