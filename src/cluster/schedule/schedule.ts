/**
 * A schedule of faults, as text: one step per line, with its time and then the fault as typed after `conclave fault`, or an
 * action on nodes. `#` begins a comment.
 *
 *     0s  partition n1,n2 --for 5s
 *     8s  kill leader --for 2s
 */

import { usageError } from '../../base/errors/user-error.js';
import { withSource } from '../../base/errors/wrong-value.js';
import { parseMoment } from '../../base/text/duration.js';
import { findKind } from '../../contracts/faults/catalogue.js';
import type { FaultCluster } from '../../contracts/faults/fault-kind.js';
import { faultLineOf, faultWordsOf, withoutComment } from '../../contracts/faults/fault-words.js';
import { planStep, type StepPlan } from '../../contracts/faults/plan-fault.js';
import { isSelectorWord, needsLeader, shardSelectorOf } from '../../contracts/report/node-names.js';
import { chooseShard } from '../../contracts/shards/shard-choice.js';
import type { Backend } from '../api/backend.js';
import { faultCluster } from '../api/faults/begin-fault.js';
import { realExecutorOf } from './real-executor.js';

const LINES_MAX = 200_000;

export interface ScheduledStep {
  /** Since the start of the schedule. */
  readonly atMs: number;
  /** Such as `['kill', 'leader', '--for', '2s']`. */
  readonly words: readonly string[];
}

export interface CheckedStep extends ScheduledStep {
  /** With placeholders for the nodes of selectors such as `leader`. */
  readonly plan: StepPlan;
}

/** For a running cluster. See `readSchedule`. */
export async function parseSchedule(
  text: string,
  backend: Backend,
  check?: (plan: StepPlan) => void,
): Promise<readonly ScheduledStep[]> {
  const steps = await readSchedule(text, faultCluster(backend, 0), backend.traits.hasLeader, (plan) => {
    if ('action' in plan) realExecutorOf(plan.action);
    check?.(plan);
  });
  return steps.map(({ atMs, words }) => ({ atMs, words }));
}

/** Throws a usage error that names the line, also if `check` throws one. Returns the steps in order of time. */
export async function readSchedule(
  text: string,
  cluster: FaultCluster,
  hasLeader: boolean,
  check?: (plan: StepPlan) => void,
): Promise<readonly CheckedStep[]> {
  const named = withPlaceholders(cluster, hasLeader);
  const steps: CheckedStep[] = [];
  const lines = text.split('\n', LINES_MAX + 1);
  if (lines.length > LINES_MAX)
    throw usageError('SCHEDULE_TOO_LONG', `The schedule has more than ${LINES_MAX} lines.`, 'Split it up.');
  for (const [place, line] of lines.entries()) {
    try {
      const [time, ...words] = faultWordsOf(withoutComment(line));
      if (time === undefined) continue;
      if (words.length === 0)
        throw usageError('NO_FAULT', 'The fault is missing.', 'For example: 5s kill leader');
      const plan = await planStep(words, named);
      check?.(plan);
      steps.push({ atMs: parseMoment(time), words, plan });
    } catch (error) {
      throw withSource(`Line ${place + 1}`, error);
    }
  }
  return steps.sort((one, other) => one.atMs - other.atMs);
}

/** For a check, which must not pass without the faults that it was asked to test. Throws a usage error. */
export function requireFault(
  steps: readonly ScheduledStep[],
  endMs: number = Number.POSITIVE_INFINITY,
): void {
  const first = steps.find(({ words }) => !findKind(words[0] ?? '')?.isRepair);
  if (first === undefined)
    throw usageError(
      'NO_FAULT',
      'The schedule has no fault.',
      'Add a line such as "5s kill leader". For a run without faults, use --faults none instead.',
    );
  if (first.atMs >= endMs)
    throw usageError(
      'NO_FAULT',
      `The run would end before the first fault of the schedule, at ${formatSeconds(first.atMs)}.`,
      'Leave out --time, or raise it.',
    );
}

export function formatSchedule(steps: readonly ScheduledStep[]): string {
  const times = steps.map(({ atMs }) => formatSeconds(atMs));
  const width = times.reduce((widest, { length }) => Math.max(widest, length), 0);
  return steps
    .map(({ words }, place) => `${times[place]?.padStart(width)}  ${faultLineOf(words)}\n`)
    .join('');
}

/** Shorter than `formatDuration` where it is not a whole number: `7.5s`. */
export function formatSeconds(ms: number): string {
  return `${ms / 1000}s`;
}

/** Checks names now. Who leads is only known when the step begins, but not every engine has a leader. */
function withPlaceholders(
  { members, resolve, sharding, shards, tls }: FaultCluster,
  hasLeader: boolean,
): FaultCluster {
  const isFound = (selector: string): boolean =>
    (isSelectorWord(selector) || shardSelectorOf(selector) !== null) && (hasLeader || !needsLeader(selector));
  return {
    members,
    sharding,
    tls,
    ...(shards !== undefined && { shards }),
    resolve: async (selector) => {
      if (!isFound(selector.toLowerCase())) return resolve(selector);
      const ofShard = shardSelectorOf(selector);
      if (ofShard !== null && shards !== undefined) chooseShard(ofShard.shard, shards);
      return [`(${selector.toLowerCase()})`];
    },
  };
}

export interface FaultPeriod {
  /** As in a schedule: `partition n1,n2`, `kill leader`. */
  readonly text: string;
  /** The nodes that it struck. */
  readonly nodes: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
}
